package jvm

import (
	"bufio"
	"context"
	"encoding/binary"
	"io"
	"sync"
)

// A frame is the number of a session and the length of the rest, both in four bytes, an operation, and values. All numbers are big-endian.
// Frames of session 0 concern the whole process, and have no response.
const headerSize = 8

// NewFrame returns a frame with arguments as for Append. More values may be appended.
func NewFrame(op byte, args ...any) (frame []byte, err error) {
	frame = append(make([]byte, headerSize), op)
	for _, arg := range args {
		if frame, err = Append(frame, arg); err != nil {
			return nil, err
		}
	}
	return frame, nil
}

// Session is a sequence of requests, of which one at a time awaits its response.
type Session struct {
	process   *Process
	id        uint32
	responses chan []byte
	sending   sync.WaitGroup
}

// NewSession returns a session. The program learns of it with its first request.
func (p *Process) NewSession() *Session {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.last++
	s := &Session{process: p, id: p.last, responses: make(chan []byte, 1)}
	p.sessions[s.id] = s
	return s
}

// Call sends a frame and returns the response. The error is that of ctx or an *Exit, and the session can then only be closed.
func (s *Session) Call(ctx context.Context, frame []byte) (op byte, values Values, err error) {
	s.sending.Go(func() { s.process.send(s.id, frame) }) // the pipe to a stopped JVM blocks
	select {
	case response := <-s.responses:
		return response[0], response[1:], nil
	case <-s.process.ended:
		return 0, nil, s.process.exit
	case <-ctx.Done():
		return 0, nil, ctx.Err()
	}
}

// Close ends the session with an operation that has no response. It does not wait.
func (s *Session) Close(op byte) {
	go func() {
		s.sending.Wait()
		s.process.send(s.id, append(make([]byte, headerSize), op))
	}()
	s.process.mu.Lock()
	defer s.process.mu.Unlock()
	delete(s.process.sessions, s.id)
}

// Notify sends a frame of session 0. It blocks while the pipe is full.
func (p *Process) Notify(frame []byte) { p.send(0, frame) }

// send fills in the header of a frame, and writes it.
func (p *Process) send(session uint32, frame []byte) {
	binary.BigEndian.PutUint32(frame, session)
	binary.BigEndian.PutUint32(frame[4:], uint32(len(frame)-headerSize))
	p.writing.Lock()
	defer p.writing.Unlock()
	_, _ = p.requests.Write(frame) // this fails only if the process ends
}

// dispatch passes responses to their sessions until the JVM ends.
func (p *Process) dispatch(pipe io.Reader) {
	in, header := bufio.NewReader(pipe), make([]byte, headerSize)
	for {
		if _, err := io.ReadFull(in, header); err != nil {
			return
		}
		body := make([]byte, binary.BigEndian.Uint32(header[4:]))
		if _, err := io.ReadFull(in, body); err != nil {
			return
		}
		id := binary.BigEndian.Uint32(header)
		if id == 0 {
			p.notice(body[0], body[1:])
			continue
		}
		p.mu.Lock()
		session := p.sessions[id]
		p.mu.Unlock()
		if session != nil {
			session.responses <- body
		}
	}
}
