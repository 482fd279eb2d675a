package sink

import (
	"context"
	"slices"
	"strings"

	"seikan/engine/connector/jdbc/ledger"
	"seikan/engine/plugin"
)

// findMasks sets SurveyedTable.Masks in a survey without findCutovers, which reads the same marks.
func (v *survey) findMasks(ctx context.Context) error {
	stored, _, err := ledger.ReadMarks(ctx, v.conn, v.first.Dialect, pathsOf(v.sinks))
	v.takeMasks(stored)
	return err
}

// takeMasks moves the marks of masks to SurveyedTable.Masks.
func (v *survey) takeMasks(stored map[ledger.Mark]ledger.Marking) {
	byTable := map[string][]plugin.MaskRecord{}
	for mark, by := range stored {
		if mark.Kind == ledger.Masked {
			byTable[mark.Target] = append(byTable[mark.Target], plugin.MaskRecord{Table: mark.Target, Text: mark.Origin, JobID: by.JobID})
			delete(stored, mark)
		}
	}
	for i, s := range v.sinks {
		v.Tables[i].Masks = byTable[s.key()]
		slices.SortFunc(v.Tables[i].Masks, func(a, b plugin.MaskRecord) int { return strings.Compare(a.Text, b.Text) })
	}
}
