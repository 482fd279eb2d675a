package endpoint

import (
	"net"
	"sync/atomic"
	"syscall"
	"time"

	"seikan/engine/foundation/tcp"
)

const (
	// coalescePause is how long packets collect in the kernel. It grows by as much for each pauseBytes of a reply, up to longestPause.
	coalescePause = time.Millisecond
	longestPause  = 4 * coalescePause
	pauseBytes    = 2 << 20
	// streamReads is the number of consecutive short reads that distinguishes a stream from a reply.
	streamReads = 16
	// quietBytes is how much may arrive during a pause before the kernel reports it. Linux also enlarges the socket's buffer to hold it.
	quietBytes = 1 << 20
)

// Coalesce returns a connection that reads a dense stream of packets in fewer, larger reads. A reader that is faster than its
// server otherwise sleeps and wakes for each packet, which costs both sides more CPU time than the data does. Short replies,
// sparse streams and readers that are behind are not delayed.
func Coalesce(conn net.Conn) net.Conn { return &coalescingConn{Conn: conn, opened: time.Now()} }

type coalescingConn struct {
	net.Conn
	opened     time.Time
	shortReads atomic.Int64 // since the last write or the last gap in the stream
	received   atomic.Int64 // bytes since the last write
	drainedAt  atomic.Int64 // the time since opened at which a read last left nothing in the kernel
}

func (c *coalescingConn) Read(p []byte) (int, error) {
	pause := min(time.Duration(1+c.received.Load()/pauseBytes)*coalescePause, longestPause)
	if c.shortReads.Load() >= streamReads {
		due := time.Duration(c.drainedAt.Load()) + pause
		if err := c.pause(due - time.Since(c.opened)); err != nil {
			return 0, err
		}
	}
	began := time.Since(c.opened)
	n, err := c.Conn.Read(p)
	ended := time.Since(c.opened)
	c.received.Add(int64(n))
	switch {
	case ended-began > pause:
		c.shortReads.Store(0)
	case n < len(p):
		c.shortReads.Add(1)
		c.drainedAt.Store(int64(ended))
	}
	return n, err
}

// pause sleeps with a raised low-water mark. Go's network poller would otherwise still wake a thread for each packet.
func (c *coalescingConn) pause(d time.Duration) error {
	if d <= 0 {
		return nil
	}
	socket, isSocket := c.Conn.(syscall.Conn)
	raised := isSocket && tcp.SetLowWaterMark(socket, quietBytes) == nil
	time.Sleep(d)
	if !raised {
		return nil
	}
	return tcp.SetLowWaterMark(socket, 1)
}

func (c *coalescingConn) Write(p []byte) (int, error) {
	c.shortReads.Store(0)
	c.received.Store(0)
	return c.Conn.Write(p)
}
