package dialect

import (
	"testing"

	"seikan/engine/record"
)

func TestAChangedColumnHoldsOldAndNewCharacters(t *testing.T) {
	known := Collations{"latin1_bin": true, "latin1_swedish_ci": true, "utf8mb4_0900_ai_ci": true, "utf8mb4_0900_bin": true}
	for _, c := range []struct {
		old, source string
		key         bool
		want        string
	}{
		{"koi8u_bin", "latin1_swedish_ci", false, "utf8mb4_general_ci"},
		{"koi8u_bin", "latin1_swedish_ci", true, "utf8mb4_0900_bin"},
		{"ascii_bin", "latin1_bin", false, "utf8mb4_0900_bin"},
		{"utf8mb3_bin", "utf16_bin", false, "utf8mb4_0900_bin"},
		{"latin1_bin", "utf8mb4_0900_ai_ci", false, "utf8mb4_0900_ai_ci"},
		{"latin1_bin", "latin1_swedish_ci", false, "latin1_swedish_ci"},
		{"latin1_bin", "latin1_german1_ci", false, "latin1_bin"},
		{"latin1_bin", "ascii_bin", false, "latin1_bin"},
		{"utf8mb4_unicode_ci", "utf8mb4_uca1400_nopad_ai_ci", false, "utf8mb4_unicode_ci"},
		{"utf8mb4_0900_ai_ci", "utf8mb4_uca1400_nopad_ai_ci", true, "utf8mb4_0900_ai_ci"},
		{"latin1_bin", "", false, "latin1_bin"},
		{"utf8mb3_bin", "latin1_bin", false, "utf8mb3_bin"},
		{"utf8mb4_bin", "latin1_bin", false, "utf8mb4_bin"},
	} {
		column := record.Column{Origin: record.Origin{Source: "varchar(9)", Collation: c.source}}
		if got := known.Change(c.old, column, c.key); got != c.want {
			t.Errorf("%s with a source in %q, key %v: got %q, want %q", c.old, c.source, c.key, got, c.want)
		}
	}
}

func TestTheNearestCollationComparesAlike(t *testing.T) {
	for _, c := range []struct{ source, known, want string }{
		{"utf8mb4_de_pb_0900_ai_ci", "uca1400_german2_nopad_ai_ci", "utf8mb4_uca1400_german2_nopad_ai_ci"},
		{"utf8mb4_uca1400_turkish_nopad_ai_ci", "utf8mb4_tr_0900_ai_ci", "utf8mb4_tr_0900_ai_ci"},
		{"utf8mb3_uca1400_as_ci", "utf8mb4_0900_as_ci", "utf8mb4_0900_as_ci"},
		{"utf8mb4_0900_ai_ci", "utf8mb4_unicode_520_nopad_ci", "utf8mb4_unicode_520_nopad_ci"},
		{"utf8_general_ci", "utf8mb3_general_ci", "utf8mb3_general_ci"},
		// Each of these would merge keys.
		{"utf8mb4_0900_ai_ci", "utf8mb4_unicode_520_ci", ""},
		{"utf8mb4_0900_as_ci", "uca1400_nopad_ai_ci", ""},
		{"utf8mb4_uca1400_turkish_as_ci", "utf8mb4_0900_as_ci", ""},
		{"utf8mb4_general_nopad_ci", "utf8mb4_0900_ai_ci", ""},
	} {
		if got := (Collations{c.known: true}).Nearest(c.source); got != c.want {
			t.Errorf("%s on a server with %s: got %q, want %q", c.source, c.known, got, c.want)
		}
	}
}
