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
