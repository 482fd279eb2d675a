package handover

import (
	"errors"
	"fmt"

	"seikan/engine/plugin"
)

// The reasons for a refusal, besides those that sources find.
var (
	errLayout      = errors.New("the file has an unknown layout")
	errNoSavepoint = errors.New("the newest checkpoint is not a savepoint, so SeaTunnel may have written rows after it")
	errSnapshot    = errors.New("the snapshot of the tables is unfinished")
	errTransaction = errors.New("it has state that may be uncommitted")
	errFiles       = errors.New("its files may be uncommitted")
	errUnsupported = errors.New("only MySQL-CDC, Postgres-CDC and Kafka can continue")
)

func unsupportedSource(name string) error {
	return fmt.Errorf("the source is %s, and %w", name, errUnsupported)
}

const (
	saveAgain = "stop it with a new savepoint (seatunnel.sh -s ID)"
	copyAgain = "submit the file as a new job with env.mirror = true, which copies the tables again and deletes the rows that they lack"
)

var remedies = []struct {
	reason error
	text   string
}{
	{errNoSavepoint, "Restore the job in SeaTunnel unless it is running, and " + saveAgain},
	{errSnapshot, "Restore the job in SeaTunnel, wait until it has delivered a change that was made after the snapshot, and " + saveAgain},
	{errTransaction, "SeaTunnel has committed it if the job is SAVEPOINT_DONE there. Then restore the job in SeaTunnel without the " +
		"sink's exactly-once option, and " + saveAgain},
	{errFiles, "Restore the job in SeaTunnel, which commits them, and " + saveAgain + " while no rows arrive"},
	{errUnsupported, "Let the job finish in SeaTunnel, or remove the rows that it has written and submit the file as a new job"},
	{errLayout, "Seikan knows the layout of SeaTunnel 2.3.8. For Kafka, submit the file as a new job with start_mode = group_offsets " +
		"and data_save_mode = APPEND_DATA. For a database, " + copyAgain},
	{plugin.ErrOtherSource, "Use the job file and the server that SeaTunnel has used; a later restore can change the tables and topics"},
	{plugin.ErrOtherSchema, "Alter the targets like the source, and " + copyAgain},
	{plugin.ErrPositionGone, "To repair the targets, " + copyAgain},
}

// remedyOf returns the sentences that follow the text of an error, or "".
func remedyOf(err error) string {
	for _, r := range remedies {
		if errors.Is(err, r.reason) {
			return ". " + r.text
		}
	}
	return ""
}
