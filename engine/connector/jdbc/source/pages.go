package source

import "context"

// byPages divides a table without a key. An update moves a row, so that is possible within a snapshot only.
func (p *planner) byPages(ctx context.Context) ([]bounds, int64, error) {
	whole := []bounds{{}}
	d := p.dialect.Abilities().Sampler
	if d == nil || !p.shared || p.table.hasOwnQuery {
		return whole, 0, nil
	}
	pages, err := d.Pages(ctx, p.conn, p.table.path)
	if err != nil || pages == 0 {
		return whole, 0, err
	}
	rows, err := p.count(ctx)
	if err != nil {
		return nil, 0, err
	}
	size, err := p.size(ctx, rows)
	if err != nil {
		return nil, 0, err
	}
	parts := min((rows+size-1)/size, pages)
	if parts < 2 {
		return whole, rows, nil
	}
	var out []bounds
	for i := range parts {
		out = append(out, bounds{Pages: &[2]int64{pages * i / parts, pages * (i + 1) / parts}})
	}
	out[parts-1].Pages[1] = 0
	return out, rows, nil
}

// size is the number of rows for a split.
func (p *planner) size(ctx context.Context, rows int64) (int64, error) {
	if p.options.sizeGiven || !p.dialect.Traits().Typed {
		return p.options.size, nil
	}
	readers := max(p.options.parallelism, 1)
	size := max(leastRange, rows/(rangesPerReader*readers))
	if s := p.dialect.Abilities().Sampler; s != nil && p.table.column != nil && !p.table.hasOwnQuery && rows > size {
		scattered, err := s.Scattered(ctx, p.conn, p.table.path, p.table.column.name)
		if err != nil {
			return 0, err
		}
		if scattered {
			size = max(size, (rows+readers-1)/readers)
		}
	}
	return size, nil
}
