package parts

import "testing"

// DidNotStart begins the message of a test whose server did not start. CI may run such a test again.
const DidNotStart = "the server did not start:"

// BriefJVM has options for a short-lived JVM, which would spend most of its time compiling and verifying classes.
const BriefJVM = "-XX:TieredStopAtLevel=1 -XX:+UnlockDiagnosticVMOptions -XX:-BytecodeVerificationRemote"

// Server is a real server that a test may kill.
type Server struct {
	Env map[string]string // variables that the start script exports

	t          testing.TB
	supervisor *Supervisor
}

// Own starts a separate instance of a part, and removes it at the end of the test. settings, "NAME=value", are for its script.
func Own(t testing.TB, part string, settings ...string) *Server {
	t.Helper()
	supervisor, err := NewSupervisor([]string{part}, settings...)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() {
		if err := supervisor.Close(); err != nil {
			t.Errorf("remove the server: %v", err)
		}
	})
	s := &Server{t: t, supervisor: supervisor}
	s.Start()
	return s
}

// Run runs the start script with another command.
func (s *Server) Run(command ...string) {
	s.t.Helper()
	if _, err := s.supervisor.Run(command...); err != nil {
		s.t.Fatal(err)
	}
}

// Start starts the server again with its data, and returns when it is usable.
func (s *Server) Start() {
	s.t.Helper()
	switch err := s.supervisor.Start(); {
	case err != nil && s.t.Failed(): // the earlier failure must not be hidden by a rerun
		s.t.Fatal(err)
	case err != nil:
		s.t.Fatal(DidNotStart, err)
	}
	s.Env = s.supervisor.Env
}

// Kill ends the server's processes with SIGKILL, and waits until they are gone.
func (s *Server) Kill() {
	s.t.Helper()
	if err := s.supervisor.Kill(); err != nil {
		s.t.Errorf("kill the server: %v", err)
	}
}
