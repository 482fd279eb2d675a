// Package wholedatabase tests copies of whole databases with the built program: their constraints, foreign keys in the target, and
// resuming. The databases' own clients read the results.
package wholedatabase
