package terminal

import (
	"bufio"
	"context"
	"fmt"
	"os"
	"strings"

	"golang.org/x/term"

	"seikan/appliance/cli/exit"
)

// ReadAssignments reads arguments of the form KEY=VALUE. The value - stands for a line of standard input, which keeps a secret
// out of the shell's history. An empty value becomes nil.
func (t *Terminal) ReadAssignments(ctx context.Context, args []string) (map[string]any, error) {
	out, lines := map[string]any{}, bufio.NewReader(t.In)
	for i, arg := range args {
		key, value, ok := strings.Cut(arg, "=")
		if !ok || strings.ContainsAny(key, ":/") {
			return nil, exit.Error{Code: exit.Usage, Err: fmt.Errorf("setting %d: expected KEY=VALUE", i+1)}
		} // it may be a secret
		if value == "-" {
			if f, ok := t.In.(*os.File); ok && term.IsTerminal(int(f.Fd())) {
				fmt.Fprintf(t.Err, "%s: ", key)
				value, _ = ReadHidden(ctx, int(f.Fd())) // empty after an error
				fmt.Fprintln(t.Err)
			} else {
				value, _ = lines.ReadString('\n')
			}
			value = strings.TrimRight(value, "\r\n")
			if value == "" {
				return nil, exit.Error{Code: exit.Usage, Err: fmt.Errorf("no value for %s on standard input", key)}
			}
		}
		out[key] = value
		if value == "" {
			out[key] = nil
		}
	}
	return out, nil
}
