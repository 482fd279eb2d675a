package bridge

import (
	_ "embed"
	"errors"
	"fmt"
	"os"
	"slices"
	"strings"
	"sync"
	"time"

	"seikan/engine/connector/framework/jvm"
	"seikan/engine/connector/jdbc/dialect"
	"seikan/engine/foundation/secret"
)

//go:embed bridge.jar
var jar []byte

const (
	// idleTime is how long a JVM outlives its last session, because a job connects anew for each of its phases.
	idleTime = 3 * time.Second
	// exitTime is how long a JVM may take to roll back before it is killed.
	exitTime = 5 * time.Second
)

var javaOptions = []string{"-Xms32m", "-Xmx128m", "-Xmn16m", "-Duser.timezone=UTC", "-Duser.language=en", "-Duser.country=US",
	"-Dderby.stream.error.field=java.lang.System.err"}

// sharedJVM is a child process that runs Bridge.java.
type sharedJVM struct {
	process   *jvm.Process
	classPath []string

	// The mutex of running guards the rest.
	job       string
	sessions  int
	idleTimer *time.Timer
	suspect   bool // a call was abandoned, and may still hang
}

// running has the JVMs that accept sessions.
var running struct {
	sync.Mutex
	all []*sharedJVM
}

// join returns a new session in the JVM of a job. A job without one takes an idle one, such as that which has checked it.
func join(c Config) (*Conn, error) {
	classPath := jvm.Jars(jvm.Home())
	if len(classPath) == 0 {
		return nil, missingDriver(c, "no JDBC driver is installed")
	}
	running.Lock()
	defer running.Unlock()
	running.all = slices.DeleteFunc(running.all, func(j *sharedJVM) bool { return j.process.HasEnded() })
	at := slices.IndexFunc(running.all, func(j *sharedJVM) bool { return slices.Equal(j.classPath, classPath) && j.job == c.Job })
	if at < 0 {
		at = slices.IndexFunc(running.all, func(j *sharedJVM) bool { return slices.Equal(j.classPath, classPath) && j.sessions == 0 })
	}
	if at < 0 {
		j, err := start(classPath)
		if err != nil {
			return nil, dialect.SetupError{Err: err}
		}
		at, running.all = len(running.all), append(running.all, j)
	}
	j := running.all[at]
	j.job = c.Job
	j.sessions++
	return &Conn{config: c, shared: j, session: j.process.NewSession()}, nil
}

func start(classPath []string) (*sharedJVM, error) {
	options := slices.Concat(javaOptions, strings.Fields(os.Getenv("SEIKAN_JAVA_OPTS")))
	process, err := jvm.Start(jvm.Program{Name: "bridge", Jar: jar, Main: []string{"Bridge"}, ClassPath: classPath, Options: options})
	if err != nil {
		return nil, err
	}
	j := &sharedJVM{process: process, classPath: classPath}
	j.idleTimer = time.AfterFunc(idleTime, j.stopIfIdle)
	return j, nil
}

// explainExit adds a remedy to the end of a JVM, and returns other errors unchanged.
func explainExit(err error) error {
	exit, ok := errors.AsType[*jvm.Exit](err)
	switch {
	case !ok:
		return err
	case exit.AtStart:
		return dialect.SetupError{Err: fmt.Errorf("the JVM for JDBC drivers does not start (%s); it needs Java 8 or later, and a systemd unit without MemoryDenyWriteExecute", exit.Output)}
	case exit.OutOfMemory():
		return dialect.SetupError{Err: errors.New("the JVM for JDBC drivers is out of memory; for very large values, set SEIKAN_JAVA_OPTS=-Xmx1g in the environment of every node")}
	}
	return fmt.Errorf("the JVM for JDBC drivers has ended: %v %s", exit.Status, exit.Output)
}

func oneLine(text string) string { return secret.Conceal(strings.Join(strings.Fields(text), " ")) }

// leave forgets a session.
func (j *sharedJVM) leave(abandoned bool) {
	running.Lock()
	defer running.Unlock()
	j.sessions--
	j.idleTimer.Reset(idleTime)
	j.suspect = j.suspect || abandoned
	if j.suspect && j.sessions == 0 {
		j.retire()
	}
}

func (j *sharedJVM) stopIfIdle() {
	running.Lock()
	defer running.Unlock()
	if j.sessions == 0 {
		j.retire()
	}
}

// retire ends the process. The caller holds the mutex of running.
func (j *sharedJVM) retire() {
	running.all = slices.DeleteFunc(running.all, func(other *sharedJVM) bool { return other == j })
	j.process.Stop(exitTime)
}
