package ftpfile

import (
	"cmp"
	"errors"
	"io"
	"net"
	"sync"
)

// errNoREST marks the refusal to start a transfer at an offset.
var errNoREST = errors.New("the server cannot resume transfers")

// retrieve starts to read a file at an offset. Without REST, it discards the bytes before it.
func (c *client) retrieve(name string, offset int64) (*dataConn, error) {
	data, err := c.start("RETR", c.at(name), offset)
	if !errors.Is(err, errNoREST) {
		return data, err
	}
	if data, err = c.start("RETR", c.at(name), 0); err != nil {
		return nil, err
	}
	if _, err = io.CopyN(io.Discard, data, offset); err != nil {
		_, outcome := data.finish()
		return nil, cmp.Or(outcome, err)
	}
	return data, nil
}

// download is a file that the server sends. An operation that needs its connection may close it between two reads.
type download struct {
	shared *sharedServer
	data   *dataConn
	mu     sync.Mutex
	conn   *conn // nil after Close
}

// Read fills p, so that every download makes progress before it is interrupted.
func (d *download) Read(p []byte) (int, error) {
	d.mu.Lock()
	defer d.mu.Unlock()
	if d.conn == nil {
		return 0, net.ErrClosed
	}
	d.shared.downloads.LoadOrStore(d, true)
	return io.ReadFull(d.data, p)
}

// Close ends the transfer. The server complains if it is not complete, which does not matter.
func (d *download) Close() error {
	d.mu.Lock()
	defer d.mu.Unlock()
	if d.conn == nil {
		return nil
	}
	d.shared.downloads.Delete(d)
	_, err := d.data.finish()
	if refuses(err) || codeOf(err) == codeTransferAborted || codeOf(err) == codeActionAborted {
		err = nil
	}
	d.conn.Release(err)
	d.conn = nil
	return err
}
