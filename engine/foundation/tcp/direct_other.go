//go:build !linux || race

package tcp

import "syscall"

// Only Linux has stable system calls, and the race detector learns from package net that a write precedes its read.

func (c *Conn) read(p []byte) (int, error)  { return c.socket.Read(p) }
func (c *Conn) write(p []byte) (int, error) { return c.socket.Write(p) }

func setOption(fd uintptr, name int, value int32) error {
	return syscall.SetsockoptInt(int(fd), syscall.SOL_SOCKET, name, int(value))
}
