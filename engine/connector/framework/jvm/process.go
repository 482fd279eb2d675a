// Package jvm starts child JVMs and exchanges frames with them, for the JDBC bridge and for hosted connectors.
//
// Start reading at [Start]; session.go describes the frames. A child never gets the node's environment, which may have secrets.
package jvm

import (
	"errors"
	"fmt"
	"io"
	"os"
	"os/exec"
	"slices"
	"strings"
	"sync"
	"syscall"
	"time"

	"seikan/engine/foundation/lazyregexp"
	"seikan/engine/foundation/secret"
)

var (
	baseOptions = []string{"-XX:+UseSerialGC", "-XX:-UsePerfData", "-XX:+ExitOnOutOfMemoryError", "-Dfile.encoding=UTF-8"}
	inherited   = lazyregexp.New(`^(PATH|HOME|LANG|LC_ALL|LD_LIBRARY_PATH|TNS_ADMIN|ORACLE_HOME|KRB5\w*)=`)
	// Java 24 and later warn of each library that uses native code or sun.misc.Unsafe, which would bury the cause of an exit.
	// Older ones refuse the options that turn this off.
	warnings = lazyregexp.New(`(?m)^WARNING: .*\n`)
)

// Program is a Java program that reads frames from its standard input, and exits at its end. It writes one byte to descriptor 3 when it
// has started, and then its own frames.
type Program struct {
	Name      string   // for the list of processes
	Jar       []byte   // its classes
	Main      []string // the main class and its arguments
	ClassPath []string // after Jar
	Options   []string // of the JVM
	Variables []string // further entries of the environment
	// Notice gets the frames of session 0, before any later response is delivered. It may be nil if there are none.
	Notice func(op byte, values Values)
}

// Process is a running Program. It is safe for concurrent use.
type Process struct {
	process *os.Process
	notice  func(op byte, values Values)
	ended   chan struct{}
	exit    *Exit // set before ended is closed

	writing  sync.Mutex
	requests io.WriteCloser

	mu       sync.Mutex
	sessions map[uint32]*Session
	last     uint32 // number of the newest session
}

// Exit is the error of a call whose JVM has ended.
type Exit struct {
	Status  error  // nil for exit code 0
	AtStart bool   // the JVM has exited before the program began
	Output  string // the end of what the process has printed, on one line
}

// Error returns the status.
func (e *Exit) Error() string { return fmt.Sprint("the JVM has ended: ", e.Status) }

// OutOfMemory reports whether the heap was exhausted.
func (e *Exit) OutOfMemory() bool { return strings.Contains(e.Output, "OutOfMemoryError") }

// Start starts a JVM, and does not wait for the program to begin.
func Start(program Program) (*Process, error) {
	java, err := Java()
	if err != nil {
		return nil, err
	}
	responses, child, err := os.Pipe()
	if err != nil {
		return nil, err
	}
	defer child.Close()
	file, err := os.CreateTemp("", "seikan-"+program.Name+"-*.jar")
	if err != nil {
		return nil, errors.Join(err, responses.Close())
	}
	_, unwritten := file.Write(program.Jar)
	classPath := strings.Join(slices.Concat([]string{file.Name()}, program.ClassPath), ":")
	cmd := exec.Command(java, slices.Concat(baseOptions, program.Options, []string{"-cp", classPath}, program.Main)...)
	output := &tail{}
	cmd.Env = slices.DeleteFunc(os.Environ(), func(entry string) bool { return !inherited.MatchString(entry) })
	cmd.Env = append(cmd.Env, program.Variables...)
	cmd.Stdout = output
	cmd.Stderr = output
	cmd.ExtraFiles = []*os.File{child}
	cmd.WaitDelay = time.Second
	cmd.SysProcAttr = &syscall.SysProcAttr{Setpgid: true} // after Ctrl-C, a job still commits
	p := &Process{notice: program.Notice, ended: make(chan struct{}), sessions: map[uint32]*Session{}}
	p.requests, err = cmd.StdinPipe()
	if err = errors.Join(err, unwritten, file.Close()); err == nil {
		err = cmd.Start()
	}
	if err != nil {
		return nil, errors.Join(fmt.Errorf("starting Java: %w", err), responses.Close(), os.Remove(file.Name()))
	}
	p.process = cmd.Process
	go func() {
		defer responses.Close()
		_, silent := responses.Read(make([]byte, 1))
		_ = os.Remove(file.Name()) // the JVM has opened it
		p.dispatch(responses)
		_ = syscall.Kill(-p.process.Pid, syscall.SIGKILL) // its own children; before Wait, no other group can have this number
		p.exit = &Exit{Status: cmd.Wait()}
		p.exit.AtStart = silent != nil && cmd.ProcessState.Exited()
		p.exit.Output = secret.Conceal(strings.Join(strings.Fields(string(*output)), " "))
		close(p.ended)
	}()
	return p, nil
}

// Ended returns a channel that is closed when the process is gone.
func (p *Process) Ended() <-chan struct{} { return p.ended }

// HasEnded reports whether the process is gone.
func (p *Process) HasEnded() bool {
	select {
	case <-p.ended:
		return true
	default:
		return false
	}
}

// Stop asks the program to exit, and kills it after some time. Stop does not wait.
func (p *Process) Stop(grace time.Duration) {
	_ = p.requests.Close()
	time.AfterFunc(grace, p.Kill)
}

// Kill ends the process at once, and does not wait.
func (p *Process) Kill() { _ = p.process.Kill() }

// tail keeps the end of a program's output, without the JVM's warnings.
type tail []byte

func (t *tail) Write(p []byte) (int, error) {
	*t = []byte(warnings.ReplaceAllString(string(*t)+string(p), ""))
	*t = (*t)[max(len(*t)-1000, 0):]
	return len(p), nil
}
