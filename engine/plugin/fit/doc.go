// Package fit decides whether a value fits a type, and converts it. Callers declare what their system can hold, and
// choose what follows from a value that does not fit: an error, a rejected row or a difference.
//
// There is an entry point for each place where a conversion happens:
//
//   - Column (column.go) converts a job's values for a target that would truncate, round or replace them silently. It
//     accepts a value only if the target can hold it. Table does the same for whole batches. Start reading here.
//   - NewConverter (converter.go) converts any Arrow array, such as a column of a file, to a declared type. It refuses
//     values that are out of range. Like a cast, it rounds to the nearest FLOAT or DOUBLE, and drops the parts of a
//     time that the type lacks.
//   - Precision (precision.go) converts nothing. It finds the values that a database would round when it converts them.
//
// Column and NewConverter share the loops in arrays.go and integers.go. Shift and Rezone (zone.go) correct local times
// that a source and a target interpret in different zones.
//
// The package never changes an input array, never drops a row with a value that does not fit without reporting it, and
// knows no connector.
package fit
