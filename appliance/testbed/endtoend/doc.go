// Package endtoend tests jobs and clusters of real processes from the outside: it starts the program, kills it or its servers,
// and compares the rows that arrive. Each file's build tag names the stage with the servers that it needs:
//
//	processes              local jobs and clusters on files and SQLite: bad input, kills, failpoints, recovery from backups
//	databases, kafka, cdc  copies and change streams under kills, pauses and outages
//	files                  checkpoints, backups and file sinks on remote storage
//
// Files without a tag hold the fixtures; start with run_test.go for local jobs and cluster_fixture_test.go for clusters. The
// tests are one package because the stages share these fixtures, and each package costs a stage one more link.
package endtoend
