package mysqlcdc

import (
	"bufio"
	"cmp"
	"context"
	"encoding/binary"
	"errors"
	"fmt"
	"io"
	"math"
	"net"
	"os"
	"strings"
	"time"

	"github.com/go-mysql-org/go-mysql/client"
	"github.com/go-mysql-org/go-mysql/mysql"

	jdbcmysql "seikan/engine/connector/jdbc/mysql"
	"seikan/engine/foundation/advice"
	"seikan/engine/foundation/retry"
)

const (
	heartbeat   = time.Second      // interval at which an idle server reports its position
	readTimeout = 30 * time.Second // without data or heartbeats, after which the connection is considered lost
)

// dump is the connection over which the server sends its binary log.
type dump struct {
	conn  *timedConn
	in    *bufio.Reader
	left  int  // bytes of the packet that have not been read
	more  bool // another packet continues it
	close func() bool
	idle  time.Duration // spent waiting since the last packet
}

func newDump(conn net.Conn) *dump {
	timed := &timedConn{Conn: conn, timeout: readTimeout}
	return &dump{conn: timed, in: bufio.NewReaderSize(timed, 1<<16)}
}

// timedConn gives each read its own deadline, so that the time that the job spends between two reads does not count.
type timedConn struct {
	net.Conn
	timeout time.Duration
}

// Read implements io.Reader.
func (c *timedConn) Read(p []byte) (int, error) {
	if err := c.SetReadDeadline(time.Now().Add(c.timeout)); err != nil {
		return 0, err
	}
	return c.Conn.Read(p)
}

func (db *database) openSocket(ctx context.Context, network, address string) (net.Conn, error) {
	ctx, cancel := context.WithTimeout(ctx, db.timeout)
	defer cancel()
	return db.conn.Dial(ctx, network, address)
}

// dial connects to the first server that answers.
func (db *database) dial(ctx context.Context) (*client.Conn, error) {
	t := db.conn.Target
	password, err := t.CurrentPassword(ctx)
	if err != nil {
		return nil, err
	}
	var failed error
	for _, host := range t.Hosts {
		encryption, err := jdbcmysql.TLS(db.conn.Target.TLS, host.Name)
		if err != nil {
			return nil, err
		}
		var options []client.Option
		if encryption != nil {
			options = append(options, func(c *client.Conn) error {
				c.SetTLSConfig(encryption)
				return nil
			})
		}
		conn, err := client.ConnectWithDialer(ctx, "tcp", host.String(), t.User, password, "", db.openSocket, options...)
		if err != nil && encryption != nil && t.TLS.Mode == "prefer" && strings.Contains(err.Error(), "does not support TLS") {
			conn, err = client.ConnectWithDialer(ctx, "tcp", host.String(), t.User, password, "", db.openSocket)
		}
		if err == nil {
			return conn, nil
		}
		failed = db.explain(err)
		if answer, ok := errors.AsType[*mysql.MyError](err); ok && answer.Code == mysql.ER_ACCESS_DENIED_ERROR {
			return nil, t.Rejected(failed)
		}
		if errors.As(err, new(*mysql.MyError)) {
			break
		}
	}
	return nil, failed
}

// start asks for the log from a place on, as the replica with an ID.
func (db *database) start(ctx context.Context, from offset, choose idChooser) (*dump, error) {
	set := resumePoint(from.gtids, db.mariadb)
	if set == nil && from.pos > math.MaxUint32 { // the request has 32 bits for the position
		return nil, retry.Permanent(fmt.Errorf("without GTIDs, the server cannot send its binary log from %s, which is more than 4 GiB into the file; "+
			"start the job again with a new snapshot, and turn on GTIDs to prevent this", from.place()))
	}
	conn, err := db.dial(ctx)
	if err != nil {
		return nil, err
	}
	period := cmp.Or(db.heartbeat, heartbeat)
	// The server closes the connection of a client that has no ID of its own when another one without it comes.
	settings := []string{fmt.Sprintf("SET @master_heartbeat_period = %d, @source_heartbeat_period = %d, @master_binlog_checksum = 'NONE', @source_binlog_checksum = 'NONE'", period, period),
		"SET @slave_uuid = UUID(), @replica_uuid = UUID(), net_write_timeout = 86400"} // each on its own: one SET does not see its earlier assignments
	if db.mariadb {
		settings = append(settings, "SET @mariadb_slave_capability = 4")
		if set != nil {
			settings = append(settings, "SET @slave_connect_state = '"+set.String()+"', @slave_gtid_strict_mode = 0, @slave_gtid_ignore_duplicates = 0")
		}
	}
	for _, s := range settings {
		if _, err := conn.Execute(s); err != nil {
			return nil, errors.Join(db.explain(err), conn.Close())
		}
	}
	id, err := choose(conn)
	if err != nil {
		return nil, errors.Join(err, conn.Close())
	}
	conn.ResetSequence()
	if err := conn.WritePacket(db.request(from, set, id)); err != nil {
		return nil, errors.Join(err, conn.Close())
	}
	d := newDump(conn.Conn.Conn)
	d.close = context.AfterFunc(ctx, func() { _ = d.conn.Close() })
	return d, nil
}

// request returns the command for the log, behind four bytes for the header of the packet.
func (db *database) request(from offset, set gtidSet, id uint32) []byte {
	out := make([]byte, 4)
	u32 := binary.LittleEndian.AppendUint32
	u16 := binary.LittleEndian.AppendUint16
	switch {
	case set != nil && !db.mariadb:
		gtids := set.Encode()
		out = u16(append(out, mysql.COM_BINLOG_DUMP_GTID), 4) // the set decides, not the file
		out = u32(u32(out, id), 0)
		out = binary.LittleEndian.AppendUint64(out, 4)
		return append(u32(out, uint32(len(gtids))), gtids...)
	case set != nil: // see @slave_connect_state
		return u32(u16(u32(append(out, mysql.COM_BINLOG_DUMP), 4), 0), id)
	}
	return append(u32(u16(u32(append(out, mysql.COM_BINLOG_DUMP), uint32(from.pos)), 0), id), from.file...)
}

func (d *dump) Close() error {
	d.close()
	return d.conn.Close()
}

// await reports whether a packet begins within wait. Missing heartbeats are an error, so that the caller reconnects.
func (d *dump) await(wait time.Duration) (bool, error) {
	d.conn.timeout = wait
	_, err := d.in.Peek(5)
	d.conn.timeout = readTimeout
	if !errors.Is(err, os.ErrDeadlineExceeded) {
		d.idle = 0
		return err == nil, err
	}
	d.idle += max(wait, 0)
	if d.idle > readTimeout {
		return false, advice.AboutSetup(fmt.Errorf("the server has sent no heartbeat for %v: %w", readTimeout, err))
	}
	return false, nil
}

// next skips the rest of the packet, and begins the next one.
func (d *dump) next() error {
	if _, err := io.Copy(io.Discard, d); err != nil {
		return err
	}
	if err := d.header(); err != nil {
		return err
	}
	if d.left == 0 {
		return errShort
	}
	status, err := d.in.ReadByte()
	d.left--
	switch {
	case err != nil:
		return err
	case status == 0xff:
		text, err := io.ReadAll(d)
		if err != nil || len(text) < 8 {
			return errors.Join(errors.New("the server ended the log"), err)
		}
		return &mysql.MyError{Code: binary.LittleEndian.Uint16(text), State: string(text[3:8]), Message: string(text[8:])}
	case status != 0:
		return advice.AboutSetup(errors.New("the server ended the log"))
	}
	return nil
}

func (d *dump) header() error {
	var h [4]byte
	if _, err := io.ReadFull(d.in, h[:]); err != nil {
		return err
	}
	d.left = int(h[0]) | int(h[1])<<8 | int(h[2])<<16
	d.more = d.left == 1<<24-1
	return nil
}

// Read implements io.Reader for the packet.
func (d *dump) Read(p []byte) (int, error) {
	for d.left == 0 {
		if !d.more {
			return 0, io.EOF
		}
		if err := d.header(); err != nil {
			return 0, err
		}
	}
	n, err := d.in.Read(p[:min(len(p), d.left)])
	d.left -= n
	return n, err
}
