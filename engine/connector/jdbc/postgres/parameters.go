package postgres

import (
	"context"
	"database/sql"
	"strings"

	"seikan/engine/connector/jdbc/dialect"
	"seikan/engine/record"
)

// TypeParameters implements dialect.ParameterTyper. A parameter without a type fits any column, so types are added only if the server needs
// them, and those of strings last.
func (d server) TypeParameters(ctx context.Context, conn *sql.Conn, types []record.Type, statement func(parameters []string) string) (string, error) {
	var uncast, castExceptText, allCast []string // the forms to try
	for i, t := range types {
		plain, typed := d.Parameter(i+1), d.Parameter(i+1)
		if t.Kind.Temporal() {
			t.Scale = 0 // the cast must not round
		}
		if name, err := d.Declare(record.Column{Type: t}, false); err == nil {
			typed = "CAST(" + plain + " AS " + name + ")"
		}
		some := typed
		if t.Kind == record.String || t.Kind == record.Null {
			some = plain
		}
		uncast = append(uncast, plain)
		castExceptText = append(castExceptText, some)
		allCast = append(allCast, typed)
	}
	if err := dialect.ExecAll(ctx, conn, d, "SAVEPOINT seikan_parse"); err != nil {
		return "", err
	}
	chosen := statement(uncast) // its error is the one to report if none is valid
	for _, form := range [][]string{uncast, castExceptText, allCast} {
		described, err := d.describeStatement(ctx, conn, statement(form))
		if err == nil {
			if err := d.convertBytes(ctx, conn, types, described.ParamOIDs, form); err != nil {
				return "", err
			}
			chosen = statement(form)
			break
		}
		if !strings.HasPrefix(pgCode(err), "42") {
			return "", err
		}
		if err := dialect.ExecAll(ctx, conn, d, "ROLLBACK TO SAVEPOINT seikan_parse"); err != nil {
			return "", err
		}
	}
	return chosen, dialect.ExecAll(ctx, conn, d, "RELEASE SAVEPOINT seikan_parse")
}

// convertBytes changes the parameters whose bytes the server would take for the binary format of an inferred type, so that it reads
// them as text.
func (d server) convertBytes(ctx context.Context, conn *sql.Conn, types []record.Type, inferred []uint32, parameters []string) error {
	for i, t := range types {
		if t.Kind != record.Bytes || i >= len(inferred) {
			continue
		}
		to, err := d.baseOf(ctx, conn, inferred[i])
		if err != nil {
			return err
		}
		if !takesBytes(to) && !textual.MatchString(to.Source) {
			parameters[i] = "CAST(convert_from(" + parameters[i] + ", 'UTF8') AS " + to.Source + ")"
		}
	}
	return nil
}
