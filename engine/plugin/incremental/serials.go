package incremental

import "context"

// This file writes the serials of a run to the records in its targets. feeds.go reads them.

// beginRecords writes the records that are missing, behind or marked as reloaded. The tracks must say by then what follows from that.
func (l *List) beginRecords(ctx context.Context) error {
	if l.evidence == nil {
		return nil
	}
	var serials []Serial
	for name, d := range l.decisions {
		for i, is := range d.table.Routes {
			r := d.track.find(is)
			if r == nil || r.Feed == "" {
				continue
			}
			record, found := recordOf(r.Feed, l.evidence.Target(name, i).Records)
			if !found || record.Serial < r.Serial || record.ReloadedBy != nil {
				serials = append(serials, Serial{Table: name, Route: i, Feed: r.Feed, Number: max(r.Serial, record.Serial)})
			}
		}
	}
	_, err := l.evidence.Write(ctx, serials)
	return err
}

// settleRecords counts a delivery in the records and then in the tracks, which are given by table.
func (l *List) settleRecords(ctx context.Context, tracks map[string]track, hasRead func(table string) bool) error {
	if l.evidence == nil {
		return nil
	}
	var serials []Serial
	for name, t := range tracks {
		for i, is := range l.decisions[name].table.Routes {
			r := t.find(is)
			if r != nil && hasRead(name) && l.evidence.Target(name, i).HasFileOf != nil {
				r.Last = l.JobID
			}
			if r == nil || r.Feed == "" {
				continue
			}
			record, _ := recordOf(r.Feed, l.evidence.Target(name, i).Records)
			isInherited := record.Owner != "" && record.Owner != ownerOf(l.folder)
			if l.progress.tried.Load() {
				record.Serial = max(r.Serial, record.Serial) + 1
			}
			if hasRead(name) || r.Serial == 0 || record.Serial > r.Serial || isInherited {
				r.Serial = max(r.Serial, record.Serial) + 1
				serials = append(serials, Serial{Table: name, Route: i, Feed: r.Feed, Number: r.Serial})
			}
		}
	}
	denied, err := l.evidence.Write(ctx, serials)
	for _, s := range denied { // no later run may expect the record
		tracks[s.Table].find(l.decisions[s.Table].table.Routes[s.Route]).Serial = 0
	}
	return err
}
