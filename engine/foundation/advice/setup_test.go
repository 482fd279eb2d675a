package advice

import (
	"errors"
	"fmt"
	"net"
	"testing"
)

type sqlError string

func (e sqlError) Error() string    { return "the server says no" }
func (e sqlError) SQLState() string { return string(e) }

func TestOnlyErrorsAboutTheSetupStayReadable(t *testing.T) {
	down := &net.OpError{Op: "dial", Err: errors.New("refused")}
	for err, readable := range map[error]bool{
		fmt.Errorf("write: %w", down):                true,
		AboutSetup(errors.New("wrong password")):     true,
		sqlError("42501"):                            true,
		sqlError("42601"):                            false,
		errors.New("PRIVATE"):                        false,
		errors.Join(down, errors.New("PRIVATE")):     false,
		Errorf("key %s: %w", Value("PRIVATE"), down): false,
	} {
		if got := Of(WhileHandlingRows(err)).WithoutRows().Error(); (got == err.Error()) != readable {
			t.Errorf("%#v: %s", err, got)
		}
	}
}
