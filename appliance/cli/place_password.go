package cli

import (
	"cmp"
	"fmt"

	"seikan/engine/draft"
)

// findPassword gives a place the password that the user keeps for the database's own client.
func findPassword(t *terminal, p *draft.Place) {
	if err := p.FindPassword(); err != nil {
		fmt.Fprintln(t.err, "warning:", err)
	}
}

// hidePassword replaces the password that findPassword has found by a reference to the environment, for a job file that is printed.
// variable is the name to use for a password from a file.
func hidePassword(t *terminal, p *draft.Place, variable string) {
	if p.Password.Text == "" {
		return
	}
	variable = cmp.Or(p.Password.Variable, variable)
	p.Password.Text = "${env:" + variable + "}"
	fmt.Fprintf(t.err, "note: the job file takes a password from the environment variable %s\n", variable)
}
