// Package verify compares what a job has written with what it would write now. It hashes the rows of both sides and
// reads them again where the hashes differ, so its memory does not depend on their number.
//
// Tables that both sides can read by ranges of a key are compared range by range. Other ones are given to a Table as a whole,
// several times: in the first round it adds up the hashes of the rows in each bucket of keys; in the next ones it keeps the hashes
// of single rows, for the buckets that differ, and finds the keys that differ; in the last one it gets the values of these rows.
//
// If the job copies a table unchanged between servers of one kind, they first compute a checksum of each range, or of the whole
// table, and only the rows behind different checksums are read. checksum.go decides when equal checksums prove equal rows.
//
// While a job runs, its target is always a little behind. So rows that differ are looked at again, until they are equal or the
// job has had enough time to write them.
//
// Start with Job in job.go, then Comparison.compare in read.go. table.go and rounds.go have the rounds, and hash.go
// and converted.go decide which values are equal. Only Comparison.Repair and Retry write to a target. They must never write a row
// that the source no longer has, and a row that cannot be read must never count as equal.
package verify
