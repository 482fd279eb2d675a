package kafka

import (
	"context"

	"seikan/engine/foundation/retry"
	"seikan/engine/record"
)

// ChangeSchema implements plugin.SchemaChanger. The next messages have the new columns.
func (w *transactionWriter) ChangeSchema(ctx context.Context, _ int, change *record.SchemaChange) error {
	s, err := w.s.changed(ctx, change.After)
	if err != nil {
		return retry.Permanent(err)
	}
	e, err := s.encoding(w.task)
	if err != nil {
		return err
	}
	e.client = w.client
	w.encoding = e
	return nil
}
