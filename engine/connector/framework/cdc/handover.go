package cdc

import (
	"cmp"
	"context"
	"crypto/sha256"
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"

	"seikan/engine/foundation/report"
	"seikan/engine/foundation/retry"
	"seikan/engine/plugin"
	"seikan/engine/record"
)

// SavepointLocator is a Database that can continue from a savepoint of SeaTunnel.
type SavepointLocator interface {
	// Locate finds plugin.Savepoint.Offset in the log. It has the contract of plugin.Successor.
	Locate(ctx context.Context, offset map[string]string, tables []*record.Schema) (Handover, error)
}

// Handover is where SeaTunnel has stopped. Its JSON is stored.
type Handover struct {
	// The log continues at Offset, and the first Skip rows there have been delivered. An update has two rows.
	Offset Offset `json:"at"`
	Skip   int64  `json:"skip,omitempty"`
	// MayRepeat indicates that further rows may have been delivered.
	MayRepeat bool `json:"may_repeat,omitempty"`
	// Tables has the digest of each table's columns. A SavepointLocator leaves it empty.
	Tables map[string]string `json:"tables"`
}

// TakeOver implements plugin.Successor.
func (s *source) TakeOver(ctx context.Context, from plugin.Savepoint) (json.RawMessage, error) {
	db, ok := s.db.(SavepointLocator)
	if !ok {
		return nil, errors.ErrUnsupported
	}
	tables := s.capture.Tables()
	if err := compareSaved(from.Tables, tables); err != nil {
		return nil, err
	}
	h, err := db.Locate(ctx, from.Offset, tables)
	if err != nil {
		return nil, err
	}
	h.Tables = map[string]string{}
	for _, t := range tables {
		h.Tables[t.Table()] = columnDigest(t)
	}
	return json.Marshal(h)
}

// compareSaved returns an error unless the job has the tables and columns of a savepoint.
func compareSaved(saved map[string][]plugin.SavedColumn, tables []*record.Schema) error {
	unmatched := maps.Clone(saved)
	for _, t := range tables {
		name := cmp.Or(t.Path.Schema, t.Path.Database) + "." + t.Path.Table
		columns, found := saved[name]
		if !found {
			return fmt.Errorf("%w: it lacks table %s, so list only the other tables in table-names", plugin.ErrOtherSource, name)
		}
		if columns != nil && !slices.EqualFunc(columns, t.Columns, isSameColumn) {
			return fmt.Errorf("%w: table %s had the columns (%.1000s)", plugin.ErrOtherSchema, name, describeSaved(columns))
		}
		delete(unmatched, name)
	}
	if len(unmatched) > 0 {
		return fmt.Errorf("%w: the job lacks table %.200q", plugin.ErrOtherSource, slices.Min(slices.Collect(maps.Keys(unmatched))))
	}
	return nil
}

// isSameColumn compares only those types that both systems always choose alike. The log shows the other changes.
func isSameColumn(saved plugin.SavedColumn, c record.Column) bool {
	isCertain := saved.Kind == record.Int.String() || saved.Kind == record.BigInt.String()
	return saved.Name == c.Name && (!isCertain || saved.Kind == c.Type.Kind.String())
}

func describeSaved(columns []plugin.SavedColumn) string {
	var texts []string
	for _, c := range columns {
		texts = append(texts, strings.TrimSpace(fmt.Sprintf("%.64s %.20s", c.Name, c.Kind)))
	}
	return strings.Join(texts, ", ")
}

func columnDigest(t *record.Schema) string {
	digest := sha256.New()
	for _, c := range t.Columns {
		fmt.Fprintf(digest, "%q %q\n", c.Name, c.Source)
	}
	return fmt.Sprintf("%.8x", digest.Sum(nil))
}

// startAtHandover begins the log where SeaTunnel has stopped. Tables that are new since join the job as after any restore.
func (e *enumerator) startAtHandover(ctx context.Context) error {
	var h Handover
	if err := decode(e.source.handed, &h, "position", "handover"); err != nil {
		return err
	}
	for _, name := range slices.Sorted(maps.Keys(h.Tables)) {
		t := e.source.planned[name]
		if t == nil || columnDigest(t) != h.Tables[name] {
			return retry.Permanent(fmt.Errorf("table %s was altered or removed after SeaTunnel's savepoint, and the job has no later "+
				"checkpoint; alter the targets like the source, and submit the file as a new job with env.mirror = true", name))
		}
		e.Tables = append(e.Tables, t)
	}
	if h.MayRepeat && !e.task.Overwrites {
		e.task.Report(report.Difference{
			Code:   report.RowsRepeated,
			Cause:  "SeaTunnel's position is not exact, so the last changes before its savepoint may be written twice",
			Remedy: "remove the repeated rows from the target, or use one that replaces rows by their key",
		})
	}
	e.From = positionToken{Offset: h.Offset, Skip: h.Skip}
	return e.prepareFollowing(ctx)
}

// Position is plugin.SourceFactory.Position for a database whose offsets begin with a word that users know.
func Position(split plugin.Split) string {
	if split.Table != "" {
		return ""
	}
	sec, err := sectionOf(split)
	if err != nil {
		return ""
	}
	place, _, _ := strings.Cut(string(sec.From.Offset), " ")
	if sec.From.Skip > 0 {
		return fmt.Sprintf("%s, and %d rows of the transaction there", place, sec.From.Skip)
	}
	return place
}
