package kafka

import (
	"context"
	"crypto/sha256"
	"encoding/json"
	"errors"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"unicode/utf8"

	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kerr"

	"seikan/engine/foundation/retry"
	"seikan/engine/plugin"
	"seikan/engine/record"
)

// positions stores how far each split has been written, as committed offsets of consumer groups that nobody joins. Each split has
// its own group: Kafka accepts offsets only for partitions that exist, and there may be more splits than partitions.
//
// One more group has the number of the newest attempt.
type positions struct {
	transactions
	admin   *kadm.Client
	name    string // with which all groups and transactional IDs of the job's table begin
	topic   string // to whose partition 0 the offsets seem to belong
	attempt int64
}

// offsetsTopic exists in every cluster.
const offsetsTopic = "__consumer_offsets"

func (s *sink) positions(ctx context.Context, task plugin.Task) (*positions, error) {
	t, err := newTransactions(ctx, s.c)
	if err != nil {
		return nil, err
	}
	hash := sha256.Sum256([]byte(task.Action + "\x00" + s.table))
	p := &positions{transactions: t, admin: kadm.NewClient(t.client), topic: s.topic, attempt: task.Attempt,
		name: fmt.Sprintf("%s-%s-%d-%x-", s.prefix, task.RunID, task.Pipeline, hash[:6])}
	if p.topic == "" {
		p.topic = offsetsTopic
	}
	return p, nil
}

func (p *positions) close() { p.client.Close() }

// splitProgress is how much of a split Kafka has.
type splitProgress struct {
	at   record.Position
	rows int64
}

// note is the metadata of a committed offset, which is limited to noteBytes.
type note struct {
	Split   string `json:"split"` // for people; may be shortened
	Attempt int64  `json:"attempt"`
	Rows    int64  `json:"rows"`
	Done    bool   `json:"done,omitempty"`
	Token   []byte `json:"token,omitempty"`
	Cut     bool   `json:"cut,omitempty"` // the token was too long
}

const noteBytes = 4096

func (p *positions) group(split string) string {
	hash := sha256.Sum256([]byte(split))
	return fmt.Sprintf("%s%x", p.name, hash[:12])
}

// move stores a position inside a transaction.
func (p *positions) move(ctx context.Context, in transaction, split string, w splitProgress) error {
	n := note{Split: split, Attempt: p.attempt, Rows: w.rows, Done: w.at.Done, Token: w.at.Token}
	text, err := json.Marshal(n)
	if len(text) > noteBytes && err == nil {
		n.Split = shortened(split, 200)
		text, err = json.Marshal(n)
	}
	if len(text) > noteBytes && err == nil {
		n.Token, n.Cut = nil, true
		text, err = json.Marshal(n)
	}
	if err != nil {
		return err
	}
	return p.store(ctx, in, offset{group: p.group(split), topic: p.topic, at: w.at.Rows, metadata: string(text)})
}

func shortened(text string, size int) string {
	if len(text) <= size {
		return text
	}
	for !utf8.RuneStart(text[size]) {
		size--
	}
	return text[:size] + "…"
}

// find returns the position of a split. found is false if there is none at which a source can resume: then it reads again what
// the caller must drop, up to the position.
func (p *positions) find(ctx context.Context, split string) (w splitProgress, found bool, err error) {
	at, metadata, err := p.committed(ctx, p.group(split))
	if err != nil || at < 0 {
		return w, false, err
	}
	var n note
	if err := json.Unmarshal([]byte(metadata), &n); err != nil {
		return w, false, retry.Permanent(fmt.Errorf("group %s does not have the position of a split, but %.100q: %w", p.group(split), metadata, err))
	}
	w = splitProgress{at: record.Position{Rows: at, Token: n.Token, Done: n.Done}, rows: n.Rows}
	return w, !n.Cut && (at > 0 || n.Done), nil
}

// committed returns the committed offset of a group, or -1. It waits for the end of a transaction that is changing it.
func (p *positions) committed(ctx context.Context, group string) (at int64, metadata string, err error) {
	at = -1
	err = repeated(ctx, func() error {
		found, err := p.admin.FetchOffsets(kadm.RequireStable(ctx), group)
		if errors.Is(err, kerr.GroupIDNotFound) { // some brokers answer so
			return nil
		}
		if err != nil {
			return err
		}
		if o, ok := found.Lookup(p.topic, 0); ok {
			at = o.At
			metadata = o.Metadata
			err = o.Err
		}
		return err
	})
	return at, metadata, p.c.failed(useGroup(group), err)
}

// ErrFenced means that a newer attempt of the task has taken over. Nothing more is written.
var ErrFenced = errors.New("a newer attempt of this task has taken over")

func (p *positions) newest() string { return p.name + "attempt" }

// writer returns the transactional ID of a writer.
func (p *positions) writer(subtask, replica int) string {
	return fmt.Sprintf("%s%d-%d", p.name, subtask, replica)
}

// ofPositions returns the transactional ID with which a writer stores positions without rows.
func ofPositions(writer string) string { return writer + "-positions" }

// check returns ErrFenced if there is a newer attempt, or else the largest number of writers that an attempt had.
func (p *positions) check(ctx context.Context) (writers int, err error) {
	newest, metadata, err := p.committed(ctx, p.newest())
	if err != nil {
		return 0, err
	}
	if newest > p.attempt {
		return 0, fmt.Errorf("%w: attempt %d, this is attempt %d", ErrFenced, newest, p.attempt)
	}
	writers, _ = strconv.Atoi(metadata) // there is none before the first attempt
	return writers, nil
}

// own returns the groups of the job's table.
func (p *positions) own(ctx context.Context) ([]string, error) {
	groups, err := p.admin.ListGroups(ctx)
	return slices.DeleteFunc(groups.Groups(), func(g string) bool { return !strings.HasPrefix(g, p.name) }), err
}

// remove deletes the groups.
func (p *positions) remove(ctx context.Context) error {
	own, err := p.own(ctx)
	if err != nil || len(own) == 0 {
		return err
	}
	deleted, err := p.admin.DeleteGroups(ctx, own...)
	return errors.Join(err, deleted.Error())
}
