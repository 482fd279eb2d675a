package hosted

import (
	_ "embed"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"sync"
	"time"

	"seikan/engine/connector/framework/jvm"
	"seikan/engine/foundation/advice"
	"seikan/engine/foundation/pause"
	"seikan/engine/foundation/retry"
)

//go:embed host.jar
var hostJar []byte

// leaseEvery is how often a JVM learns of the end of the node's lease.
const leaseEvery = 100 * time.Millisecond

// child is the JVM of a block.
type child struct {
	*jvm.Process
	log    *connectorLog
	gone   chan struct{} // closed when the process and its folder are gone
	leased sync.Once
	// committing is held during a commit, which a kill would leave in doubt.
	committing sync.Mutex

	// The mutex of the block guards the rest.
	sessions  int
	idleTimer *time.Timer
}

func (b *block) startChild() (*child, error) {
	if digest, err := b.connector.digest(); err != nil || digest != b.digest {
		return nil, retry.Permanent(advice.Errorf("%s has changed since the job was planned; restore the job", advice.Plain(b.jars[0])))
	}
	dir, err := os.MkdirTemp("", "seikan-hosted-")
	if err != nil {
		return nil, err
	}
	c := &child{log: newConnectorLog(b), gone: make(chan struct{})}
	program := jvm.Program{Name: "hosted", Jar: hostJar, Options: b.javaOptions(dir), Notice: c.log.add,
		Main: slices.Concat([]string{"seikan.Host", dir, b.kind, b.name}, b.ownJars()), ClassPath: b.glob(starterFile, "starter/logging/*.jar", "lib/*.jar")}
	for _, name := range []string{"HADOOP_USER_NAME", "HADOOP_CONF_DIR"} {
		if value, ok := os.LookupEnv(name); ok {
			program.Variables = append(program.Variables, name+"="+value)
		}
	}
	if c.Process, err = jvm.Start(program); err != nil {
		return nil, retry.Permanent(errors.Join(err, os.Remove(dir)))
	}
	go func() {
		<-c.Ended()
		_ = os.RemoveAll(dir) // the JVM does so itself if the node has ended
		close(c.gone)
	}()
	return c, nil
}

func (b *block) javaOptions(dir string) []string {
	s := settings()
	options := []string{"-XX:+IgnoreUnrecognizedVMOptions", // Java 8 lacks --add-opens
		fmt.Sprint("-Xmx", s.HeapBytes), "-Djava.io.tmpdir=" + dir, "-XX:ErrorFile=" + filepath.Join(dir, "crash.log"),
		"-XX:-CreateCoredumpOnCrash", "-Duser.timezone=UTC", "-DSEATUNNEL_HOME=" + b.home}
	options = append(options, s.JavaOptions...)
	switch {
	case b.job.SeaTunnelZone != nil:
		options = append(options, "-Duser.timezone="+b.job.SeaTunnelZone.String())
	case b.job.NativeTypes:
		options = append(options, "-Duser.timezone=UTC")
	}
	return options
}

// obey makes the JVM end with the lease, also if the node or the JVM is frozen then. (Invariant 7)
func (c *child) obey(lease pause.Lease) {
	c.leased.Do(func() {
		expiry := time.AfterFunc(lease(), c.Kill)
		go func() {
			defer expiry.Stop()
			for !c.HasEnded() {
				left := lease()
				expiry.Reset(left)
				c.Notify(request(opLease, left.Milliseconds()))
				time.Sleep(leaseEvery)
			}
		}()
	})
}

// join returns the JVM of the block for a new session, and starts one if necessary.
func (b *block) join() (_ *child, err error) {
	b.mu.Lock()
	defer b.mu.Unlock()
	if b.child == nil || b.child.HasEnded() {
		if b.child, err = b.startChild(); err != nil {
			return nil, err
		}
	}
	b.child.sessions++
	return b.child, nil
}

// leave ends a JVM once it has had no session for some time.
func (b *block) leave(c *child, idle time.Duration) {
	b.mu.Lock()
	defer b.mu.Unlock()
	c.sessions--
	if c.idleTimer != nil {
		c.idleTimer.Stop()
	}
	if idle == 0 {
		c.endIfIdle()
		return
	}
	c.idleTimer = time.AfterFunc(idle, func() {
		b.mu.Lock()
		defer b.mu.Unlock()
		c.endIfIdle()
	})
}

func (c *child) endIfIdle() {
	if c.sessions == 0 {
		c.end()
	}
}

// end kills the JVM and waits for it.
func (c *child) end() {
	c.Kill()
	<-c.gone
}
