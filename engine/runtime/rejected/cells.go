package rejected

import (
	"bytes"
	"cmp"

	"github.com/apache/arrow-go/v18/arrow/ipc"

	"seikan/engine/record"
)

// Cell is a column of a rejected row.
type Cell struct {
	Column string `json:"column"`
	Text   string `json:"text"`
	Null   bool   `json:"null,omitempty"`
}

// decodeValues sets Cells and Change from Values. A row whose Values are missing or damaged still has its Text.
func (r *Row) decodeValues() {
	if len(r.Values) == 0 {
		return
	}
	stream, err := ipc.NewReader(bytes.NewReader(r.Values[1:])) // see record.Batch.EncodeRow
	if err != nil {
		return
	}
	defer stream.Release()
	batch, err := stream.Read()
	if err != nil {
		return
	}
	r.Change = record.RowKind(r.Values[0]).String()
	r.Cells = nil
	for i, values := range batch.Columns() {
		sentinel := record.SentinelAt(values, 0).String()
		cell := Cell{Column: batch.ColumnName(i), Null: sentinel == "" && values.IsNull(0)}
		if !cell.Null {
			cell.Text = cmp.Or(sentinel, values.ValueStr(0))
		}
		r.Cells = append(r.Cells, cell)
	}
}
