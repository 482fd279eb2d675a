package redis

import "seikan/engine/foundation/report"

// system is the plugin.Job.TargetSystem of sources whose rows go to Redis.
const system = "Redis"

// omissions returns what the rows lack of some keys. Expiry times count only in a copy to Redis, because other targets have
// no place for them. A user who may not run these commands can still copy.
func (s *source) omissions(c conn, keys []string) (found []report.Difference, err error) {
	scores := report.Difference{Code: report.ColumnOmitted, Cause: "the scores of sorted sets are not read",
		Remedy: "export them with the command ZRANGE and its option WITHSCORES"}
	expiry := report.Difference{Code: report.MetadataOmitted, Cause: "the expiry times of keys are not copied",
		Remedy: "copy such keys with the command MIGRATE and its option COPY"}
	if s.kind == "zset" { // the sink gives each member the score 1
		for _, bounds := range [][]any{{"-inf", "(1"}, {"(1", "+inf"}} {
			counts, err := c.positive("ZCOUNT", keys, bounds...)
			if err != nil {
				return nil, err
			}
			for _, n := range counts {
				scores.Count += n
			}
		}
	}
	if s.copies {
		times, err := c.positive("PTTL", keys)
		if err != nil {
			return nil, err
		}
		expiry.Count = int64(len(times))
	}
	for _, d := range []report.Difference{scores, expiry} {
		if d.Count > 0 {
			found = append(found, d)
		}
	}
	return found, nil
}

// positive runs a command for each key, and returns the replies that are numbers above 0.
func (c conn) positive(command string, keys []string, args ...any) (numbers []int64, _ error) {
	replies, err := c.pipeline(command, keys, args...)
	for _, reply := range replies {
		if n, ok := reply.(int64); ok && n > 0 {
			numbers = append(numbers, n)
		}
	}
	return numbers, err
}
