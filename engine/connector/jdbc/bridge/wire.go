// Package bridge is a database/sql driver that runs JDBC drivers in a child JVM. It knows nothing of SQL dialects; see package generic.
package bridge

// The operations; package jvm describes the frames. A response is 'K', or opFailed with a message, an SQLSTATE and a vendor code.
const (
	opConnect     = 'O' // URL, class, two flags of Config, names and values of properties → Server
	opDisconnect  = 'D'
	opAbort       = 'A' // ends the session, even during a request, and has no response
	opPing        = 'P'
	opControl     = 'T' // verb of a transaction statement, savepoint
	opExecute     = 'X' // SQL, numbers of rows and of parameters, arguments → update counts
	opQuery       = 'Q' // SQL, row limit, number of parameters, arguments → Columns
	opMetadata    = 'M' // see Conn.Metadata
	opFetch       = 'F' // a Tag for each column → rows
	opCloseResult = 'C'
	opFailed      = 'E'
)
