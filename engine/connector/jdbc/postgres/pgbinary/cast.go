package pgbinary

import "seikan/engine/foundation/advice"

// castError is the error for a value that its column cannot hold, unless a query converts the value.
type castError struct{ problem, remedy *advice.Message }

var castColumn = advice.New("cast the column in a query")

// Error returns the problem and the remedy.
func (e castError) Error() string { return e.Parts().Error() }

// Parts implements advice.Structured.
func (e castError) Parts() *advice.Message { return advice.New("%s; %s", e.problem, e.remedy) }

// forLog gives a castError another remedy if the column is followed in the log, where no query applies.
func forLog(err error, logged bool) error {
	if e, ok := err.(castError); ok && logged {
		return advice.Errorf("%s; correct the value or the column's type in the source", e.problem)
	}
	return err
}
