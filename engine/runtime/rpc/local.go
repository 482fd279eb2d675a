package rpc

import (
	"cmp"
	"context"
	"io"
	"sync"
)

// LocalLink is OpenLink for a coordinator in this process. serve is its Handler.Link, which runs until it returns or ctx ends. As with
// gRPC, the subtask receives what serve has sent, and then its error or io.EOF.
//
// Messages are encoded, so that the two sides share no memory. Send never blocks: each side of a link receives without a break.
func LocalLink(
	ctx context.Context, serve func(Stream[CoordinatorMessage, SubtaskMessage]) error,
) Stream[SubtaskMessage, CoordinatorMessage] {
	up, down := newMailbox(), newMailbox()
	serving, cancel := context.WithCancel(ctx)
	go func() {
		defer cancel()
		err := serve(Stream[CoordinatorMessage, SubtaskMessage]{localEnd{ctx: serving, in: up, out: down}})
		up.close(io.EOF)
		down.close(cmp.Or(err, io.EOF))
	}()
	return Stream[SubtaskMessage, CoordinatorMessage]{localEnd{ctx: ctx, in: down, out: up}}
}

// localEnd is one side of a LocalLink.
type localEnd struct {
	ctx     context.Context
	in, out *mailbox
}

func (e localEnd) Context() context.Context { return e.ctx }

func (e localEnd) SendMsg(m any) error {
	if err := e.ctx.Err(); err != nil {
		return err
	}
	data, err := codec{}.Marshal(m)
	if err != nil {
		e.out.close(err) // the other side must not continue without the message
		return err
	}
	return e.out.put(data)
}

func (e localEnd) RecvMsg(m any) error {
	for e.ctx.Err() == nil {
		data, err := e.in.take()
		if err != nil {
			return err
		}
		if data != nil {
			return codec{}.Unmarshal(data, m)
		}
		select {
		case <-e.ctx.Done():
		case <-e.in.changed:
		}
	}
	return e.ctx.Err()
}

// mailbox holds the messages for one receiver.
type mailbox struct {
	changed chan struct{}

	mu       sync.Mutex
	messages [][]byte
	closed   error // follows the messages
}

func newMailbox() *mailbox { return &mailbox{changed: make(chan struct{}, 1)} }

func (b *mailbox) put(data []byte) error {
	b.mu.Lock()
	defer b.mu.Unlock()
	if b.closed != nil {
		return io.EOF
	}
	b.messages = append(b.messages, data)
	b.notify()
	return nil
}

// take returns the oldest message, or nil if there is none yet.
func (b *mailbox) take() ([]byte, error) {
	b.mu.Lock()
	defer b.mu.Unlock()
	if len(b.messages) == 0 {
		return nil, b.closed
	}
	data := b.messages[0]
	b.messages[0] = nil
	b.messages = b.messages[1:]
	return data, nil
}

func (b *mailbox) close(reason error) {
	b.mu.Lock()
	defer b.mu.Unlock()
	b.closed = cmp.Or(b.closed, reason)
	b.notify()
}

func (b *mailbox) notify() {
	select {
	case b.changed <- struct{}{}:
	default:
	}
}
