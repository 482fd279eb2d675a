package runcmd

import (
	"fmt"
	"strings"
	"time"

	"seikan/appliance/cli/terminal"
	"seikan/engine/runtime/master"
)

// throughput measures the progress and speed of a pipeline.
type throughput struct {
	rows            int64 // read so far
	total, done     int64 // in unit; total is 0 if unknown
	unit            string
	began           time.Time
	last            time.Time
	rate            float64 // rows/s, over the last seconds
	advance         float64 // of done, per second
	ended, finished bool    // ended: not running now; finished: everything was read
}

// smoothing is the weight of the newest measurement. With five per second, the last two seconds
// determine most of the average.
const smoothing = 0.15

func (p *throughput) add(now master.PipelineProgress, at time.Time) {
	if p.began.IsZero() {
		p.began = at
	}
	p.ended = !now.Running
	if p.ended {
		p.rows = now.Read
		return
	}
	total, done, unit := share(now)
	if s := at.Sub(p.last).Seconds(); !p.last.IsZero() && s > 0 {
		p.rate = follow(p.rate, float64(now.Read-p.rows)/s)
		if unit == p.unit {
			p.advance = follow(p.advance, float64(done-p.done)/s)
		}
	}
	p.rows = now.Read
	p.last = at
	p.total = total
	p.done = done
	p.unit = unit
}

func follow(average, value float64) float64 {
	switch {
	case value < 0: // a restart from a checkpoint
		return average
	case average == 0:
		return value
	}
	return average + smoothing*(value-average)
}

// left returns the time until everything is read; ok is false if it is unknown.
func (p *throughput) left() (d time.Duration, ok bool) {
	if p.total <= 0 || p.done <= 0 || p.done >= p.total {
		return 0, false
	}
	elapsed := p.last.Sub(p.began).Seconds()
	advance := p.advance
	if p.unit != "rows" && elapsed > 0 { // done grows split by split, so the average since the start is steadier
		advance = float64(p.done) / elapsed
	}
	if advance <= 0 {
		return 0, false
	}
	return time.Duration(float64(p.total-p.done) / advance * float64(time.Second)), true
}

func (p *throughput) String() string {
	var parts []string
	if p.total > 0 && (!p.ended || !p.finished) {
		parts = append(parts, fmt.Sprintf("%3d%%", min(100*p.done/p.total, 99)))
	} else if p.finished {
		parts = append(parts, "100%")
	}
	switch {
	case p.unit == "rows" && !p.ended && p.done < p.total:
		parts = append(parts, terminal.RoughCount(p.rows)+" of "+terminal.RoughCount(p.total)+" rows")
	case p.unit == "bytes":
		parts[0] += " of " + terminal.Size(p.total)
		fallthrough
	default:
		parts = append(parts, terminal.RoughCount(p.rows)+" rows")
	}
	switch left, ok := p.left(); {
	case p.ended:
		if s := p.last.Sub(p.began).Seconds(); s > 0 {
			parts = append(parts, terminal.RoughCount(int64(float64(p.rows)/s))+" rows/s")
		}
	default:
		parts = append(parts, terminal.RoughCount(int64(p.rate))+" rows/s")
		if ok {
			parts = append(parts, left.Round(time.Second).String()+" left")
		}
	}
	return strings.Join(parts, "  ")
}

// share returns how much there is to read and how much has been read: in rows if the source knows their
// number, otherwise in bytes or splits.
func share(p master.PipelineProgress) (total, done int64, unit string) {
	switch {
	case p.Total.Rows > 0:
		return p.Total.Rows, min(p.Read, p.Total.Rows), "rows"
	case p.Total.Bytes > 0:
		return p.Total.Bytes, min(p.Finished.Bytes, p.Total.Bytes), "bytes"
	case p.Total.Splits <= 1: // it would stay at 0%
		return 0, 0, ""
	}
	return int64(p.Total.Splits), int64(p.Finished.Splits), "splits"
}
