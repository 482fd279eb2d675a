// Package resync tests table states, resyncs, bulk changes and schema changes of change data capture with the built program. The
// databases' own clients read the results.
package resync
