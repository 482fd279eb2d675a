package dialect

import (
	"strings"

	"seikan/engine/foundation/lazyregexp"
)

// MySQL 8 and MariaDB lack each other's versions of the Unicode Collation Algorithm: 9.0.0 and 14.0.0. Both have 5.2.0.
var (
	// mysqlUCA captures the language and the sensitivity to accents and case. These collations do not pad.
	mysqlUCA = lazyregexp.New(`^utf8mb4_(\w+_)?0900_(a[is]_c[is])$`)
	// mariaDBUCA captures the character set, the language, the padding and the sensitivity.
	mariaDBUCA = lazyregexp.New(`^([a-z0-9]+)_uca1400_([a-z0-9]+_)??(nopad_)?(a[is]_c[is])$`)
)

// collationLanguages pairs the parts of names that stand for the same letters in MySQL and in MariaDB. The first match counts.
var collationLanguages = []struct{ mysql, mariaDB string }{
	{"", ""}, {"cs_", "czech_"}, {"da_", "danish_"}, {"de_pb_", "german2_"}, {"eo_", "esperanto_"}, {"es_", "spanish_"},
	{"es_trad_", "spanish2_"}, {"et_", "estonian_"}, {"hr_", "croatian_"}, {"hu_", "hungarian_"}, {"is_", "icelandic_"},
	{"la_", "roman_"}, {"lt_", "lithuanian_"}, {"lv_", "latvian_"}, {"pl_", "polish_"}, {"ro_", "romanian_"}, {"sk_", "slovak_"},
	{"sl_", "slovenian_"}, {"sv_", "swedish_"}, {"tr_", "turkish_"}, {"vi_", "vietnamese_"},
	{"bg_", ""}, {"mn_cyrl_", ""}, {"ru_", ""}, {"bs_", "croatian_"}, {"sr_latn_", "croatian_"}, {"gl_", "spanish_"},
	{"nb_", "danish_"}, {"nn_", "danish_"},
}

// Nearest returns a collation if the server has it, or else one that treats case, accents and the letters of its language alike, or
// "". The result ignores trailing spaces only if the given collation does.
func (k Collations) Nearest(collation string) string {
	if k.has(collation) {
		return collation
	}
	for _, other := range counterparts(collation) {
		if k.has(other) {
			return other
		}
	}
	return ""
}

// Similar returns a collation with the same rules for case and accents as one that ignores case and has no Nearest, or "".
// It equates other common letters, such as ß and ss, so it must not be used for a key by which rows replace each other.
func (k Collations) Similar(collation string) string {
	similar := ""
	if m := mariaDBUCA.FindStringSubmatch(collation); m != nil && m[2] != "turkish_" { // where I is not the capital of i
		similar = "utf8mb4_0900_" + m[4]
	} else if unicodePrefix.ReplaceAllString(collation, "") == "general_nopad_ci" {
		similar = "utf8mb4_0900_ai_ci"
	}
	if !strings.HasSuffix(similar, "_ci") || !k.has(similar) || k.Nearest(collation) != "" {
		return ""
	}
	return similar
}

// counterparts returns the candidates of Nearest, the best one first.
func counterparts(collation string) (out []string) {
	charset, rules, _ := strings.Cut(collation, "_")
	if rules == "uca1400_ai_ci" { // this one pads too
		out = append(out, charset+"_unicode_520_ci")
	}
	inMySQL, inMariaDB := mysqlUCA.FindStringSubmatch(collation), mariaDBUCA.FindStringSubmatch(collation)
	for _, language := range collationLanguages {
		if inMySQL != nil && inMySQL[1] == language.mysql {
			out = append(out, "utf8mb4_uca1400_"+language.mariaDB+"nopad_"+inMySQL[2])
		}
		if inMariaDB != nil && inMariaDB[2] == language.mariaDB {
			out = append(out, "utf8mb4_"+language.mysql+"0900_"+inMariaDB[4])
		}
	}
	switch rules {
	case "0900_ai_ci", "uca1400_nopad_ai_ci": // for MariaDB before 10.10
		out = append(out, "utf8mb4_unicode_520_nopad_ci")
	case "unicode_nopad_ci", "unicode_520_nopad_ci":
		out = append(out, "utf8mb4_0900_ai_ci")
	}
	switch charset { // newer servers have renamed it
	case "utf8":
		out = append(out, "utf8mb3_"+rules)
	case "utf8mb3":
		out = append(out, "utf8_"+rules)
	}
	return out
}
