package api

import (
	"cmp"
	"context"
	"encoding/base64"
	"encoding/json"
	"fmt"
	"net/http"
	"regexp"
	"slices"
	"strconv"
	"sync"
	"time"

	"seikan/db"
	"seikan/engine/foundation/clock"
)

// LogSearch says which entries of the logs to read. From has the positions at which to start, by node ID: 0 is the newest
// entry with Back, else the oldest. Nodes without a position start there, too.
type LogSearch struct {
	Job     string           `json:"job"` // whose entries; "": those of the nodes themselves
	From    map[string]int64 `json:"from,omitempty"`
	Back    bool             `json:"back,omitempty"`  // read the entries before From instead of those after it
	AtMS    int64            `json:"at_ms,omitempty"` // start at this time instead of From
	Limit   int              `json:"limit"`
	Level   string           `json:"level,omitempty"`   // the lowest one
	Pattern string           `json:"pattern,omitempty"` // a regular expression that messages match
	// WithoutRows asks for the entries as viewers get them.
	WithoutRows bool `json:"without_rows,omitempty"`
}

// LogPart is a part of a node's log, in the order of time.
type LogPart struct {
	NodeID  string     `json:"node_id"`
	Node    string     `json:"node"` // its address
	Entries []LogEntry `json:"entries"`
	Begin   int64      `json:"begin"` // of what was searched
	End     int64      `json:"end"`
	More    bool       `json:"more"`  // there is more in the direction of the search
	First   bool       `json:"first"` // the log begins with Begin
	Silent  bool       `json:"-"`     // the node did not respond
}

// LogEntry is an entry of a log and where it is.
type LogEntry struct {
	LogLine
	Begin int64 `json:"begin"`
	End   int64 `json:"end"`
}

// linesAtOnce is how many entries an answer has at most.
const linesAtOnce = 500

func (a *API) jobLogs(c *Call) error {
	id := c.Param("job")
	if _, err := a.find(c); err != nil {
		return err
	}
	if err := a.b.Jobs().CheckRun(db.Stale(c.ctx()), id); err != nil { // a line may have the values of a row
		return err
	}
	return a.logs(c, id, c.QueryParam("node"))
}

func (a *API) nodeLogs(c *Call) error {
	_, nodes, err := a.nodeList(c)
	if err != nil {
		return err
	}
	n, err := findNode(nodes, c.Param("node"))
	if err != nil {
		return err
	}
	return a.logs(c, "", n.Addr)
}

func (a *API) logs(c *Call, job, node string) error {
	s := LogSearch{Job: job, Limit: linesAtOnce, Back: true, WithoutRows: c.withholdsValues()}
	level, err := oneOf(c, "level", "DEBUG", "INFO", "WARN", "ERROR")
	if err != nil {
		return err
	}
	s.Level = level
	if s.Pattern, err = patternOf(c.QueryParam("q")); err != nil {
		return err
	}
	if text := c.QueryParam("at"); text != "" {
		if s.AtMS, err = strconv.ParseInt(text, 10, 64); err != nil || s.AtMS < 1 {
			return badParameter("at: expected milliseconds since 1970, not %q.", clip(text))
		}
		s.Back = false
	}
	if text := c.QueryParam(cursor); text != "" {
		var at logPlace
		plain, err := base64.RawURLEncoding.DecodeString(text)
		if err != nil || json.Unmarshal(plain, &at) != nil {
			return badParameter("cursor: expected `next` or `previous` of an answer, not %q.", clip(text))
		}
		s.From = at.From
		s.Back = at.Back
		s.AtMS = 0
	}
	out, err := a.follow(c.ctx(), node, s)
	for began := time.Now(); err == nil && s.awaits(out) && time.Since(began) < longPoll && clock.Sleep(c.ctx(), followEvery) == nil; {
		out, err = a.follow(c.ctx(), node, s)
	}
	if err != nil {
		return err
	}
	return c.answer(out)
}

// longPoll is how long a request waits for lines after those that the client has. Clients that follow a log would otherwise ask
// again and again.
const longPoll = 5 * time.Second

// awaits reports whether a client has everything and waits for new lines.
func (s LogSearch) awaits(l Logs) bool {
	return len(s.From) > 0 && !s.Back && len(l.Lines) == 0 && !l.More
}

// logTailCache has the answers to those who follow a log. Many ask the same: whether there are new lines after the last one.
type logTailCache struct {
	mu      sync.Mutex
	answers map[string]*cached[Logs]
}

const (
	// followEvery is how often the nodes are asked for the same lines.
	followEvery = 300 * time.Millisecond
	// mostFollowed is how many answers are kept.
	mostFollowed = 200
)

// follow searches the logs, or returns the answer to somebody who has just asked for the same.
func (a *API) follow(ctx context.Context, node string, s LogSearch) (Logs, error) {
	key, err := json.Marshal([]any{node, s})
	if err != nil {
		return Logs{}, fmt.Errorf("search the logs: %w", err)
	}
	f := &a.following
	f.mu.Lock()
	if len(f.answers) >= mostFollowed || f.answers == nil {
		f.answers = map[string]*cached[Logs]{}
	}
	answer := f.answers[string(key)]
	if answer == nil {
		answer = &cached[Logs]{now: a.now, every: followEvery, read: func(ctx context.Context) (Logs, error) {
			parts, err := a.b.Logs(ctx, node, s)
			if err == nil && node != "" && len(parts) == 0 {
				err = Problem{Status: http.StatusNotFound, Code: "unknown_node"}.saying("There is no node %s.", clip(node))
			}
			if err != nil {
				return Logs{}, err
			}
			return mergeLogs(parts, s), nil
		}}
		f.answers[string(key)] = answer
	}
	f.mu.Unlock()
	return answer.get(ctx)
}

// patternOf returns a regular expression for the text that users search for: in any case, or an expression between slashes.
func patternOf(q string) (string, error) {
	if len(q) < 3 || q[0] != '/' || q[len(q)-1] != '/' {
		if q == "" {
			return "", nil
		}
		return "(?i)" + regexp.QuoteMeta(q), nil
	}
	inside := q[1 : len(q)-1]
	if _, err := regexp.Compile(inside); err != nil {
		return "", badParameter("q: %q is not a valid regular expression.", clip(inside))
	}
	return inside, nil
}

// logPlace is where an answer begins or ends in the log of each node.
type logPlace struct {
	From map[string]int64 `json:"f"`
	Back bool             `json:"b,omitempty"`
}

func (p logPlace) cursor() string {
	text, _ := json.Marshal(p) // always possible
	return base64.RawURLEncoding.EncodeToString(text)
}

// mergeLogs joins the parts of all nodes in the order of time. What cannot be ordered yet, because a node has more entries
// before it, is left for the next answer.
func mergeLogs(parts []LogPart, s LogSearch) Logs {
	type line struct {
		*LogEntry
		part int
	}
	var all []line
	out := Logs{Lines: []LogLine{}, Silent: []string{}}
	var limit *int64 // time up to which all entries are known
	for i := range parts {
		p := &parts[i]
		if p.Silent {
			out.Silent = append(out.Silent, p.Node)
		}
		for k := range p.Entries {
			p.Entries[k].Node = p.Node
			all = append(all, line{&p.Entries[k], i})
		}
		if n := len(p.Entries); p.More && n > 0 {
			end := p.Entries[n-1].AtMS
			if s.Back {
				end = p.Entries[0].AtMS
			}
			if limit == nil || comesFirst(end, *limit, s.Back) {
				limit = &end
			}
		}
	}
	slices.SortStableFunc(all, func(a, b line) int { return cmp.Compare(a.AtMS, b.AtMS) })
	known := func(l line) bool { return limit == nil || !comesFirst(*limit, l.AtMS, s.Back) }
	kept := slices.DeleteFunc(slices.Clone(all), func(l line) bool { return !known(l) })
	if n := len(kept); n > s.Limit {
		if s.Back {
			kept = kept[n-s.Limit:]
		} else {
			kept = kept[:s.Limit]
		}
	}
	next := logPlace{From: map[string]int64{}}
	previous := logPlace{From: map[string]int64{}, Back: true}
	first := true
	for i, p := range parts {
		begin, end := p.Begin, p.End
		var own []*LogEntry
		for _, l := range kept {
			if l.part == i {
				own = append(own, l.LogEntry)
			}
		}
		if p.Silent { // continue from the same place when it responds again
			begin, end = s.From[p.NodeID], s.From[p.NodeID]
		}
		if left := len(p.Entries) - len(own); left > 0 {
			out.More = true
			switch {
			case s.Back && len(own) > 0:
				begin = own[0].Begin
			case s.Back:
				begin = p.End
			case len(own) > 0:
				end = own[len(own)-1].End
			default:
				end = p.Begin
			}
		}
		first = first && (p.Silent || (p.First && begin == p.Begin))
		out.More = out.More || p.More
		next.From[p.NodeID], previous.From[p.NodeID] = end, begin
	}
	for _, l := range kept {
		out.Lines = append(out.Lines, l.LogLine)
	}
	out.Next = next.cursor()
	if !first {
		out.Previous = previous.cursor()
	}
	if s.Back {
		out.More = false // these are the newest lines, or those before lines that the client has
	}
	return out
}

// comesFirst reports whether a search reaches time a before time b.
func comesFirst(a, b int64, back bool) bool {
	if back {
		return a > b
	}
	return a < b
}
