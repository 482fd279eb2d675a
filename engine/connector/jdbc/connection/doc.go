// Package connection reads the connection options of the Jdbc source and sink, chooses the dialect, and opens and shares
// connections.
//
// Start with Parse, which returns a Config and its dialect. Open and Await return a Lease on a shared pool and one session,
// which the caller gives back with Release before it closes the lease.
//
// A session that has failed or has run the job's own SQL must never return to the pool, where another job would inherit its
// state. Messages name a database by Config.Shown, never by its URL, which may contain the password.
package connection
