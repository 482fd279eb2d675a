// Package sqlite is the Jdbc dialect of SQLite.
//
// Start with the type files in sqlite.go. A column of SQLite can hold values of any type: values.go converts them to the
// declared type, and verbatim.go and literal.go keep them as they are for a copy to another SQLite file.
//
// A connection for reading must never create the file or change its rows.
package sqlite
