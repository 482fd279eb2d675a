package postgres

import (
	"strings"

	"seikan/engine/foundation/advice"
)

// opengaussDialect is for openGauss and databases that are based on it.
type opengaussDialect struct{ variant }

func (d opengaussDialect) Upsert(_, others []string) string {
	sets := make([]string, len(others))
	for i, c := range others {
		sets[i] = d.Quote(c) + " = VALUES(" + d.Quote(c) + ")"
	}
	if len(sets) == 0 {
		sets = []string{"NOTHING"}
	}
	return " ON DUPLICATE KEY UPDATE " + strings.Join(sets, ", ")
}

// Hint says how to allow the login of PostgreSQL.
func (d opengaussDialect) Hint(err error, statement string) *advice.Message {
	if text := err.Error(); strings.Contains(text, "SASL") || strings.Contains(text, "SCRAM") || strings.Contains(text, "Invalid username/password") {
		return advice.New("openGauss uses its own authentication method; set password_encryption_type = 1 on the server, " +
			"set the user's password again, and allow md5 for the user in pg_hba.conf")
	}
	return d.variant.Hint(err, statement)
}
