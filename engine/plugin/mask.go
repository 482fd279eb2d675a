package plugin

// Masker is a Transform that hides the values of columns. The engine keeps the values from which they are computed out of
// errors, logs, reports and rejected rows. Its factory has Defines: change.Masks.
type Masker interface {
	Transform
	// Masks returns the masked columns. Each has the same name and position in the input and in Schema.
	Masks() []Mask
}

// Mask is a column that a Masker hides.
type Mask struct {
	Column string
	// Distinct indicates that different values stay different, so a key of the input identifies the rows of the output.
	Distinct bool
}
