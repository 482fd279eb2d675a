package dialect

// Survey is what a Server finds. Its maps have tables by the names that Dialect.Tables lists.
type Survey struct {
	User       string           // as GRANT names the user
	RowNumber  string           // the type of a new column that numbers the rows of a table
	Rows       map[string]int64 // estimates, for the tables that have statistics
	Unreadable map[string]bool  // the user may not read all columns
}
