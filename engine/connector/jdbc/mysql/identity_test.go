package mysql

import (
	"errors"
	"fmt"
	"testing"

	"seikan/engine/connector/jdbc/replaytest"
)

func TestOnlyAFullReplicaHasTheTablesOfItsPrimary(t *testing.T) {
	for _, test := range []struct {
		column, row string
		want        bool
	}{
		{"Replica_IO_Running", "1|u|Yes", true},
		{"Replica_IO_Running", "2|u|Yes", false},
		{"Replica_IO_Running", "1|other|Yes", false},
		{"Replica_IO_Running", "1|u|No", false},
		{"Replicate_Do_DB", "1|u|d", false},
		{"Replicate_Do_Table", "1|u|d.t", false},
		{"Replicate_Wild_Do_Table", "1|u|d.%", false},
		{"Replicate_Ignore_DB", "1|u|mysql,d", false},
		{"Replicate_Ignore_Table", "1|u|d.t", false},
		{"Replicate_Wild_Ignore_Table", "1|u|d.%", false},
		{"Replicate_Ignore_Table", "1|u|mysql.plugin,sys.t", true},
	} {
		replica := replaytest.Canned(t, "Source_Server_Id|Source_UUID|"+test.column+"; "+test.row)
		primary := replaytest.Canned(t, "name|value; server_id|1; server_uuid|u")
		if got, err := offline().isReplicaOf(t.Context(), replica, primary); got != test.want || err != nil {
			t.Errorf("the server with the channel %+v is a replica: %t, %v", test, got, err)
		}
	}
}

func TestAReplicaOfMariaDBMustReachTheEndOfTheLog(t *testing.T) {
	const end = "name|value; Binlog_snapshot_file|log.2; Binlog_snapshot_position|"
	for position, want := range map[string]bool{"log.2|9": true, "log.2|20": true, "log.2|8": false, "log.2|21": false, "log.1|10": false} {
		channel := "Master_Server_Id|Master_Log_File|Read_Master_Log_Pos; 1|" + position
		primary := replaytest.Canned(t, "name|value; server_id|1", end+"9", end+"20")
		got, _ := offline().isReplicaOf(t.Context(), replaytest.Canned(t, channel, channel), primary) // a second attempt gets no answer
		if got != want {
			t.Errorf("a server at %s is a replica of one between 9 and 20 of log.2: %t", position, got)
		}
	}
}

func TestNamesIgnoreCaseOnlyIfTheServerDoes(t *testing.T) {
	for setting, want := range map[string]string{"0": "[`D`.`T`] -1", "1": "[`d`.`t`] 0"} {
		conn := replaytest.Canned(t, "database|folds; D|"+setting, "folds; "+setting)
		ids, unknown := offline().TableIDs(t.Context(), conn, pathsOf("T"))
		find, err := offline().finder(t.Context(), conn, pathsOf("D.T"))
		if got := fmt.Sprint(ids, find("d", "t")); got != want || err != nil || unknown != nil {
			t.Errorf("with lower_case_table_names = %s, the ID and the position are %s, want %s: %v", setting, got, want, errors.Join(unknown, err))
		}
	}
}
