//go:build cdc

package mysqlcdc

import "testing"

// TestOnLiveServers repeats tests that have tapes, because the installed servers may be newer than these.
func TestOnLiveServers(t *testing.T) {
	t.Parallel()
	t.Run("DefinitionsAreThoseOfTheCatalog", TestDefinitionsAreThoseOfTheCatalog)
	t.Run("AlterTableSaysWhatHappensToRows", TestAlterTableSaysWhatHappensToRows)
	t.Run("AnAddedColumnHasTheDefaultOfItsTime", TestAnAddedColumnHasTheDefaultOfItsTime)
	t.Run("StatementsOnWholeTables", TestStatementsOnWholeTables)
	t.Run("TwoTablesExchangeTheirNames", TestTwoTablesExchangeTheirNames)
	t.Run("ChangesWithoutRowsBreakTheirTables", TestChangesWithoutRowsBreakTheirTables)
	t.Run("UndoneRowsAlterTheirTables", TestUndoneRowsAlterTheirTables)
}
