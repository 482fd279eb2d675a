//go:build linux && !race

package tcp

import (
	"errors"
	"io"
	"net"
	"os"
	"syscall"
	"unsafe"

	"golang.org/x/sys/unix"
)

// Package net tells the scheduler of each system call, in case that it blocks. In a process that often waits for its servers, each
// such call wakes the runtime's monitor, which then polls every 20 microseconds. That took a tenth of the CPU time of a load. A socket
// of package net never blocks, so this file makes the same calls without telling the scheduler.

// mostAtOnce limits the bytes of a call, because the garbage collector cannot interrupt it.
const mostAtOnce = 1 << 20

// read is socket.Read.
func (c *Conn) read(p []byte) (n int, err error) {
	if len(p) == 0 {
		return c.socket.Read(p)
	}
	var errno syscall.Errno
	err = c.raw.Read(func(fd uintptr) (done bool) {
		n, errno = transfer(syscall.SYS_READ, fd, p)
		return errno != syscall.EAGAIN
	})
	switch {
	case err != nil || errno != 0:
		return 0, c.failure("read", err, errno)
	case n == 0:
		return 0, io.EOF
	}
	return n, nil
}

// write is socket.Write.
func (c *Conn) write(p []byte) (written int, err error) {
	var errno syscall.Errno
	err = c.raw.Write(func(fd uintptr) (done bool) {
		for errno = 0; errno == 0 && written < len(p); {
			var n int
			n, errno = transfer(syscall.SYS_WRITE, fd, p[written:])
			written += n
		}
		return errno != syscall.EAGAIN
	})
	if err != nil || errno != 0 {
		return written, c.failure("write", err, errno)
	}
	return written, nil
}

// transfer reads or writes at least one byte of p, unless it fails or the stream has ended.
func transfer(call, fd uintptr, p []byte) (int, syscall.Errno) {
	for {
		n, _, errno := syscall.RawSyscall(call, fd, uintptr(unsafe.Pointer(&p[0])), uintptr(min(len(p), mostAtOnce)))
		if errno == 0 {
			return int(n), 0
		}
		if errno != syscall.EINTR {
			return 0, errno
		}
	}
}

// setOption is syscall.SetsockoptInt at the level of the socket.
func setOption(fd uintptr, name int, value int32) error {
	_, _, errno := syscall.RawSyscall6(unix.SYS_SETSOCKOPT, fd, syscall.SOL_SOCKET, uintptr(name), uintptr(unsafe.Pointer(&value)), unsafe.Sizeof(value), 0)
	if errno != 0 {
		return errno
	}
	return nil
}

// failure returns the error that package net would: that of waiting for the socket if there is one, and otherwise that of the call.
func (c *Conn) failure(op string, waiting error, errno syscall.Errno) error {
	cause := errors.Unwrap(waiting)
	if cause == nil {
		cause = os.NewSyscallError(op, errno)
	}
	return &net.OpError{Op: op, Net: c.network, Source: c.LocalAddr(), Addr: c.RemoteAddr(), Err: cause}
}
