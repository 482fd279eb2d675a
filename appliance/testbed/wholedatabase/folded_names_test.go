//go:build databases

package wholedatabase

import (
	"testing"
)

const (
	installChannels = "CREATE TABLE Channels (Id int PRIMARY KEY, DisplayName varchar(9));"
	channelTables   = `SELECT tablename FROM pg_tables WHERE tablename ILIKE 'channels' ORDER BY tablename COLLATE "C"`
)

func TestACopyFillsTheTableWithTheFoldedName(t *testing.T) {
	t.Parallel()
	source := newDatabase(t, "mariadb", installChannels+"INSERT INTO Channels VALUES (1, 'General')")
	target := newDatabase(t, "postgres", installChannels)
	contains(t, seikan(t, t.TempDir(), 0, "copy", source.url, target.url, "--verify", "--strict"), "1 row in 1 table")
	source.run("INSERT INTO Channels VALUES (2, 'Random')")
	seikan(t, t.TempDir(), 0, "copy", source.url, target.url, "--replace") // the rows are those of the first copy
	target.expect("SELECT DisplayName FROM Channels ORDER BY Id;"+channelTables, "General, Random, channels")
}

func TestP15AFoldedNameNeverTakesAnotherTable(t *testing.T) {
	t.Parallel()
	const ownRow = "INSERT INTO channels VALUES (9, 'Own');"
	source := newDatabase(t, "mariadb", installChannels+"INSERT INTO Channels VALUES (1, 'General')")
	copyTo := func(target database, code int, flags ...string) string {
		t.Helper()
		return seikan(t, t.TempDir(), code, append([]string{"copy", source.url, target.url}, flags...)...)
	}

	target := newDatabase(t, "postgres", installChannels+ownRow)
	contains(t, copyTo(target, 1, "--replace"), "no table Channels", "table channels", "field_ide=LOWERCASE", "field_ide=ORIGINAL")
	copyTo(target, 0, "--set", "field_ide=LOWERCASE")
	target.expect("SELECT id FROM channels ORDER BY id;"+channelTables, "1, 9, channels")
	copyTo(target, 0, "--set", "field_ide=ORIGINAL")
	target.run("DELETE FROM channels")
	copyTo(target, 0, "--replace") // the exact name wins
	target.expect(`SELECT count(*) FROM channels; SELECT "Id" FROM "Channels"`, "0, 1")

	source.run("CREATE TABLE CHANNELS LIKE Channels")
	target = newDatabase(t, "postgres", installChannels)
	contains(t, copyTo(target, 1), "Channels", "CHANNELS", "also matches")
	target.expect("SELECT count(*) FROM channels;"+channelTables, "0, channels")
}
