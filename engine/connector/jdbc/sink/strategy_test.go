package sink

import "testing"

func uses(adopted ...strategy) (u strategyUses) {
	for _, s := range adopted {
		u.add(s)
	}
	return u
}

func TestNextStrategy(t *testing.T) {
	t.Parallel()
	var (
		plain    = tableFacts{transactional: true}
		aborting = tableFacts{transactional: true, abortsOnError: true}
		holding  = tableFacts{mayHold: true, abortsOnError: true}
		untied   = tableFacts{transactional: true, abortsOnError: true, changes: true, folded: true}
		tied     = tableFacts{transactional: true, abortsOnError: true, changes: true, folded: true, tied: true}
		held     = tableFacts{transactional: true, abortsOnError: true, changes: true, tied: true, hasHolder: true}
	)
	for _, c := range []struct {
		name    string
		used    strategyUses
		failure failure
		table   tableFacts
		want    strategy
	}{
		{"an invalid row is rejected at once", uses(), invalidRow, plain, noStrategy},
		{"an aborted transaction needs savepoints", uses(), invalidRow, aborting, savepointPerStatement},
		{"with savepoints, the row is rejected", uses(savepointPerStatement), invalidRow, aborting, noStrategy},
		{"no order helps an invalid row", uses(), invalidRow, tied, savepointPerStatement},

		{"an orphan is held", uses(), orphanRow, holding, holdRows},
		{"holding is tried once", uses(holdRows), orphanRow, holding, savepointPerStatement},
		{"holding precedes ordering", uses(), orphanRow, tableFacts{mayHold: true, changes: true, tied: true}, holdRows},
		{"a deferred key holds rows", uses(), orphanTransaction, holding, holdRows},
		{"nothing else helps a deferred key", uses(), orphanTransaction, tied, noStrategy},
		{"an orphan shows a new foreign key", uses(), orphanRow, untied, reloadForeignKeys},
		{"foreign keys are reloaded once", uses(reloadForeignKeys), orphanRow, untied, savepointPerStatement},
		{"a new foreign key orders the rows", uses(reloadForeignKeys), orphanRow, tied, sourceOrder},
		{"an orphan in order", uses(sourceOrder), orphanRow, tied, savepointPerStatement},
		{"inserts have no order", uses(), orphanRow, tableFacts{tied: true}, noStrategy},
		{"an older version of a held row", uses(savepointPerStatement), orphanRow, held, noStrategy},

		{"a duplicate may be an exchange", uses(), duplicateRow, tied, refill},
		{"ordering follows a refill", uses(refill), duplicateRow, tied, sourceOrder},
		{"a duplicate shows no foreign key", uses(refill), duplicateRow, untied, savepointPerStatement},
		{"the last resort", uses(refill, sourceOrder, savepointPerStatement), duplicateRow, tied, noStrategy},
		{"only folded rows are refilled", uses(), duplicateRow, plain, noStrategy},
		{"a refill needs a transaction", uses(), duplicateRow, tableFacts{folded: true}, noStrategy},
		{"a refill without DELETE", uses(refill), refillForbidden, untied, upsertInPlace},
		{"a refill loses a row", uses(refill), refillLostRows, tableFacts{keysApart: 1}, refillOthers},
		{"it loses another", uses(refill, refillOthers), refillLostRows, tableFacts{keysApart: 2}, refillOthers},
		{"it makes no progress", uses(refill, refillOthers), refillLostRows, tableFacts{keysApart: 1}, noStrategy},

		{"keys that the target takes for equal", uses(), keysConflated, untied, unfold},
		{"a bulk delete needs savepoints", uses(), bulkDeleteRefused, tied, savepointPerStatement},
		{"a bulk delete falls back to statements", uses(), bulkDeleteRefused, plain, noStrategy},
	} {
		if got := nextStrategy(c.used, c.failure, c.table); got != c.want {
			t.Errorf("%s: strategy %d, want %d", c.name, got, c.want)
		}
	}
}

// allFacts returns every combination of facts with a number of keys that are set apart.
func allFacts(keysApart int) []tableFacts {
	var all []tableFacts
	for bits := range 1 << 8 {
		bit := func(n int) bool { return bits&(1<<n) != 0 }
		all = append(all, tableFacts{mayHold: bit(0), hasHolder: bit(1), folded: bit(2), changes: bit(3), tied: bit(4),
			transactional: bit(5), abortsOnError: bit(6), unordered: bit(7), keysApart: keysApart})
	}
	return all
}

// TestEveryPathThroughTheStrategiesEnds follows all sequences of failures, between which the facts may change freely.
func TestEveryPathThroughTheStrategiesEnds(t *testing.T) {
	t.Parallel()
	const keys = 2
	const strategies = int(strategyCount) - 1
	const longest = strategies - 1 + keys // refillOthers once for each key, and the others once
	facts := append(allFacts(0), allFacts(keys)...)
	reached := map[strategyUses]bool{{}: true}
	for length := 0; ; length++ {
		next := map[strategyUses]bool{}
		for used := range reached {
			for f := range failureCount {
				for _, table := range facts {
					if s := nextStrategy(used, f, table); s != noStrategy {
						after := used
						after.add(s)
						next[after] = true
					}
				}
			}
		}
		switch {
		case len(next) == 0 && length < longest:
			t.Fatalf("the longest path has %d strategies, want %d: one is never chosen", length, longest)
		case len(next) == 0:
			return
		case length == longest:
			t.Fatalf("paths continue after %d strategies: %v", longest, next)
		}
		reached = next
	}
}
