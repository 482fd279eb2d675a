package hosted

import "seikan/engine/connector/framework/jvm"

// The requests; package jvm describes the frames. A job is its ID and whether it streams and takes checkpoints.
const (
	opLease   = 'L' // of session 0: milliseconds after which the JVM halts
	opOptions = 'D' // → key, type, description, default, whether required, and choices of each option
	opClose   = 'X' // closes what the session has opened
	opForget  = 'Z' // ends the session, and has no response

	opSource   = 'S' // block, job, name of an unnamed table → whether unbounded, whether without a position, tables
	opRead     = 'O' // parallelism, whether to round, rows of a page, and the values of an entryPosition, or only 0
	opFetch    = 'F' // whether to take a snapshot → entries
	opComplete = 'N' // number of a snapshot

	opCheckSink   = 'V' // block, table
	opPrepareSink = 'M' // block, job, whether to keep data, table → sink, whether it has save modes
	opWriter      = 'T' // sink, subtask, parallelism, whether to close at checkpoints, table, states
	opWrite       = 'W' // number of the writer, kind and values of each row → whether the writer was opened again
	opPrepare     = 'P' // number of the writer, checkpoint, whether final → commit or null, states
	opCommitter   = 'I' // sink
	opCommit      = 'C' // whether in doubt, commits
)

// The responses. Session 0 has log records instead: whether it is an error, the logger, and the message.
const (
	opDone         = 'K'
	opRefused      = 'R' // message without values
	opSchemaChange = 'Y' // what has changed
	opFailed       = 'E' // class of the cause, message, whether a class is missing or incompatible
)

// The entries of a page. A row is 4 × table + kind, and its values. The last two have a page of their own.
const (
	entryRejected = -1 // table, column, whether rounding would help, class of the value, texts of the row
	entryRounded  = -2 // table, column
	entryPosition = -3 // number of the snapshot, state of the enumerator, reader and state of each split
	entryEnd      = -4 // the same
)

func request(op byte, args ...any) []byte {
	frame, _ := jvm.NewFrame(op) // without arguments, it cannot fail
	return appendAll(frame, args...)
}

// appendAll encodes texts, bytes, integers and booleans.
func appendAll(frame []byte, args ...any) []byte {
	for _, arg := range args {
		var err error
		if frame, err = jvm.Append(frame, arg); err != nil {
			panic(err)
		}
	}
	return frame
}

func appendTexts(frame []byte, texts []string) []byte {
	frame = appendAll(frame, len(texts))
	for _, text := range texts {
		frame = appendAll(frame, text)
	}
	return frame
}

func readTexts(values *jvm.Values) (texts []string) {
	for range values.Number() {
		texts = append(texts, values.Text())
	}
	return texts
}
