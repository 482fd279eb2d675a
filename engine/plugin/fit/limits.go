package fit

// Limits describes the values that a column of a target keeps unchanged. The zero value keeps all finite values.
type Limits struct {
	Declared string // the target's name for the type
	// Min and Max, unless "", are the least and the greatest value: a decimal number, a date, a time of day, or a date
	// and time such as 2038-01-19 03:14:07.999999. Instants are in UTC.
	Min, Max string
	// Precision says which digits the column keeps.
	Precision Precision
	// Infinite indicates that the column has the infinities, and NaN if it is numeric.
	Infinite bool
	NoNaN    bool // the column lacks NaN although it is Infinite
	NotNull  bool
}
