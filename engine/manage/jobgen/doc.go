// Package jobgen writes job files for people who only say where the data is and where it should go: seikan copy, look
// and init, and the console's New job.
//
// Start with ParseEndpoint in endpoint.go, then Copy.draft in copy.go for one table and Database.Text in database.go
// for many. jobfile.go writes the text of a Copy, and run.go runs it.
//
// The package must never write rows to a target itself. It generates an ordinary job file, and the caller's Runner
// runs that, so a copy has the guarantees of any other job.
package jobgen
