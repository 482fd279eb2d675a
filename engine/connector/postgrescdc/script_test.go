package postgrescdc

import (
	"bytes"
	"cmp"
	"compress/gzip"
	"context"
	"database/sql"
	"encoding/gob"
	"encoding/json"
	"errors"
	"fmt"
	"net/url"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/jackc/pgx/v5/pgconn"

	"seikan/appliance/testbed/wait"
	"seikan/engine/connector/framework/cdc"
	"seikan/engine/foundation/report"
	"seikan/engine/foundation/retry"
	"seikan/engine/jobfile/conf"
	"seikan/engine/jobfile/option"
	"seikan/engine/plugin"
	"seikan/engine/plugin/readiness"
	"seikan/engine/record"
)

// TestScripts plays the scripts in testdata/*.txt against what PostgreSQL has answered when TestRecord ran them. A script begins
// with "# its rule" and ends at an empty line. Its lines are SQL, commands (see scene.command), comments ("--"), and the results
// of the line before (">").
func TestScripts(t *testing.T) {
	for _, file := range scriptFiles(t) {
		tapes, err := readTapes(file)
		must(t, "read the tapes", err)
		for _, s := range readScripts(t, file) {
			t.Run(file+"/"+s.name, func(t *testing.T) {
				same(t, "the script with its results", []string{newScene(t, tapes[s.name], nil).play(s.text)}, s.text)
			})
		}
	}
}

type script struct{ name, text string }

func scriptFiles(t testing.TB) (names []string) {
	paths, _ := filepath.Glob("testdata/*.txt") // the pattern is valid
	if len(paths) == 0 {
		t.Fatal("there are no scripts")
	}
	for _, path := range paths {
		names = append(names, strings.TrimSuffix(filepath.Base(path), ".txt"))
	}
	return names
}

func readScripts(t testing.TB, file string) (out []script) {
	all, err := os.ReadFile("testdata/" + file + ".txt")
	must(t, "read the scripts", err)
	for text := range strings.SplitSeq(strings.TrimSpace(string(all)), "\n\n") {
		title, _, _ := strings.Cut(text, "\n")
		out = append(out, script{strings.TrimPrefix(title, "# "), text})
	}
	return out
}

func readTapes(file string) (tapes map[string]tape, err error) {
	packed, err := os.ReadFile("testdata/" + file + ".tape.gz")
	if err != nil {
		return nil, err
	}
	r, err := gzip.NewReader(bytes.NewReader(packed))
	if err != nil {
		return nil, err
	}
	err = gob.NewDecoder(r).Decode(&tapes)
	return tapes, err
}

// scene is the state of a script.
type scene struct {
	*player
	ctx   context.Context
	conn  *pgconn.PgConn // of the application
	lines []string
	notes memoryNotes

	job    plugin.Job
	opts   *option.Values
	config *cdc.Config
	db     *database
	tables []*record.Schema // as of at
	at     cdc.Offset

	receiver *receiver
	messages []loggedMessage     // of the last \read
	replica  map[string][][]byte // the rows of the first table, by key
}

func newScene(t testing.TB, recorded tape, r recorder) *scene {
	ctx, cancel := context.WithTimeout(t.Context(), wait.Timeout)
	t.Cleanup(cancel)
	s := &scene{player: newPlayer(t, recorded, r), ctx: ctx, notes: memoryNotes{}, replica: map[string][][]byte{}}
	var err error
	s.conn, err = pgconn.Connect(ctx, "postgres://owner:x@"+s.address+"/shop?sslmode=disable")
	must(t, "connect", err)
	t.Cleanup(func() { _ = s.conn.Close(ctx) })
	return s
}

// play returns a script with the results that it has now. A line that begins with a space continues the one before.
func (s *scene) play(text string) string {
	for _, line := range regexp.MustCompile(`.+(\n .+)*`).FindAllString(text, -1) {
		if line[0] == '>' {
			continue
		}
		s.lines = append(s.lines, line)
		switch line[0] {
		case '#', '-':
		case '\\':
			name, argument, _ := strings.Cut(line[1:], " ")
			s.printError(s.command(name, argument))
			s.printStatements()
		default:
			for _, row := range s.sql(line) {
				s.print("%s", row)
			}
		}
	}
	s.checkAllAsked()
	return strings.Join(s.lines, "\n")
}

// sql runs statements of the application. The comment keeps them apart from those of the job.
func (s *scene) sql(text string) []string { return run(s.t, s.conn, "/**/"+text) }

// accidental is what differs from one recording to the next.
var accidental = regexp.MustCompile(`\b0/[0-9A-F]{7,8}\b|127\.0\.0\.1:\d+|\bpid \d+|job\.conf:\d+:\d+`)

func (s *scene) print(format string, args ...any) {
	text := accidental.ReplaceAllString(fmt.Sprintf(format, args...), "…")
	s.lines = append(s.lines, strings.TrimSpace("> "+strings.ReplaceAll(text, "\n", `\n`)))
}

func (s *scene) printStatements() {
	s.locked(func() {
		for _, statement := range slices.Compact(s.said) {
			s.print("sent: %s", statement)
		}
		s.said = nil
	})
}

func (s *scene) printError(err error) {
	var problems conf.Diagnostics
	switch {
	case errors.As(err, &problems):
		for _, p := range problems {
			message := strings.TrimPrefix(p.Message, fmt.Sprintf("option %q of  Postgres-CDC: ", p.Option))
			s.print("%s %s: %s%s%s", cmp.Or(when(p.Warning, "warns of"), "rejects"), p.Option, message,
				when(p.Help != p.Statement, " HELP "+p.Help), when(p.Statement != "", " SQL "+p.Statement))
		}
	case err != nil:
		s.print("%serror: %v", when(retry.IsPermanent(err), "permanent "), err)
	}
}

func when(condition bool, text string) string {
	if condition {
		return text
	}
	return ""
}

func (s *scene) command(name, argument string) (err error) {
	switch name {
	case "plan": // TRAIT&TRAIT=VALUE; OPTIONS
		return s.plan(argument)
	case "prepare":
		if s.at, err = s.db.Prepare(s.ctx, s.tables); err != nil {
			return err
		}
		if slot := s.sql("SELECT confirmed_flush_lsn FROM pg_replication_slots"); !slices.Contains(slot, string(s.at)) {
			s.print("begins at %q, where no slot is", s.at)
		}
	case "start": // plan and prepare, without their results
		before := len(s.lines)
		must(s.t, "plan", s.plan(argument))
		must(s.t, "prepare", s.command("prepare", ""))
		s.printStatements()
		s.lines = s.lines[:before]
	case "read":
		return s.read()
	case "skim": // read, without the events
		before := len(s.lines)
		err = s.read()
		s.lines = s.lines[:before]
	case "repeat": // the last read, as after a checkpoint at its last change of a definition
		s.receiver = nil
		return s.feed(s.messages)
	case "compare":
		s.compare()
	case "tables":
		for _, t := range s.tables {
			s.print("%s %s", t.Table(), s.definitionText(t))
		}
	case "text": // the server sends values as text
		s.db.text.Store(true)
	case "omit":
		s.db.OmitUnchanged(s.tables)
	case "forget": // options of the first table, which earlier formats lack
		for key := range strings.FieldsSeq(argument) {
			delete(s.tables[0].Options, key)
		}
	case "answer": // PART OF A STATEMENT => ROW
		text, row, _ := strings.Cut(argument, " => ")
		s.locked(func() { s.staged = append(s.staged, stagedAnswer{text, row}) })
	case "version":
		s.locked(func() { s.version = argument })
	case "hold":
		if s.recorder != nil {
			s.recorder.hold(argument)
		}
	case "release":
		return s.config.Release(s.ctx, argument == "saved")
	case "open": // at an offset, or where the script is
		log, err := s.db.Open(s.ctx, cmp.Or(cdc.Offset(argument), s.at), nil)
		if err != nil {
			return err
		}
		s.awaitIdle(log, <-s.senders)
		return log.Close()
	case "discover":
		entries, err := s.db.entries(s.ctx, s.tables)
		must(s.t, "read the catalog", err)
		return (&inspection{db: s.db, Findings: cdc.ProbeFindings(s.job, s.opts)}).tables(s.ctx, s.tables, entries)
	default:
		answer, err := s.question(name, argument)
		if err != nil {
			return err
		}
		s.print("%+v", answer)
	}
	return err
}

// question runs a command that has a value.
func (s *scene) question(name, argument string) (answer any, err error) {
	slot, err := replicationSlot(s.job, s.opts)
	must(s.t, "name the slot", err)
	switch name {
	case "slot":
		state, err := slot.Inspect(s.ctx)
		state.RetainedBytes = min(state.RetainedBytes, 1)
		return fmt.Sprintf("%s on %s %+v%s; %s", slot.Name, slot.Server, state, when(slot.Borrowed, " borrowed"), slot.DropStatement), err
	case "drop":
		return "dropped", slot.Drop(s.ctx)
	case "holder":
		exclusive, err := exclusiveSlot(s.job, s.opts)
		must(s.t, "name the slot", err)
		id, err := exclusive.Server(s.ctx)
		must(s.t, "identify the server", err)
		holder, err := exclusive.Holder(s.ctx)
		return fmt.Sprintf("%s is held by %q%s", exclusive.Names, holder, when(id == "", " on an unknown server")), err
	case "notes":
		return s.notes, nil
	case "oldrows":
		return s.db.OldRows(s.ctx, s.tables)
	case "locate":
		return s.db.Locate(s.ctx, map[string]string{"lsn": argument}, nil)
	case "risk":
		kind, text, err := s.db.retentionRisk(s.ctx)
		return fmt.Sprintf("%d of %d bytes %s %s", s.db.RetainedLog().Bytes, s.db.RetainedLog().LimitBytes, kind, text), err
	case "begins":
		if s.config.Start == nil {
			return "with a snapshot", nil
		}
		return s.config.Start(s.ctx, "at the slot")
	case "config":
		c := s.config
		return fmt.Sprintf("mirror %t, keyless %t, %d rules, exact %t; %s", c.Mirror, c.FollowsKeyless, len(c.Rules), s.db.Exact(), c.Retained), nil
	case "snapshot":
		err = s.db.conn.Do(s.ctx, func(ctx context.Context, conn *sql.Conn) error {
			snapshot, err := s.db.Begin(ctx, conn, "")
			_, invalid := s.db.Contains(snapshot)
			return errors.Join(err, invalid, s.db.queryValue(ctx, conn, &answer, "SHOW transaction_isolation"))
		})
		return answer, err
	}
	s.t.Fatalf("there is no command %s", name)
	return nil, nil
}

// jobWith returns job 1, which is named orders, unless its traits say otherwise.
func (s *scene) jobWith(traits url.Values) plugin.Job {
	job := plugin.Job{Streaming: true, Parallelism: 1, Pipeline: 1, Mirror: traits.Has("mirror"), Started: traits.Has("started"),
		NativeTypes: traits.Has("native"), Sentinels: traits.Has("sentinels"), Rounds: traits.Has("rounds"),
		OldestRelease: traits.Get("release"), TargetSystem: traits.Get("target")}
	job.JobNotes = s.notes
	job.Differences = &report.Set{}
	job.RowLimit.Bytes = 2 * plugin.BatchBytes
	job.Reserve = func(string) bool { return !traits.Has("taken") }
	job.ReadsNumeral = func(_ record.TablePath, column string) bool { return column != "calculated" }
	if !traits.Has("checked") {
		job.ID = cmp.Or(traits.Get("id"), "1")
		job.Identity = func(context.Context) (string, error) {
			return when(!traits.Has("anonymous"), cmp.Or(traits.Get("name"), "orders")), nil
		}
	}
	if traits.Has("wide") {
		job.TargetDigits = 76
	}
	if traits.Has("handed") {
		job.HandedOver = []json.RawMessage{nil}
	}
	if traits.Has("resumes") {
		data, err := json.Marshal(map[string]any{"tables": s.tables})
		must(s.t, "save the tables", err)
		job.Saved = func(context.Context, int) (*plugin.State, error) { return &plugin.State{Data: data}, nil }
	}
	return job
}

func (s *scene) plan(argument string) error {
	query, options, _ := strings.Cut(argument, ";")
	traits, err := url.ParseQuery(query)
	must(s.t, "parse the traits", err)
	block := fmt.Sprintf("base-url = \"jdbc:postgresql://%s/shop?sslmode=disable\", username = %s, password = x, slot.name = s\n%s\n%s",
		s.address, cmp.Or(traits.Get("user"), "owner"), when(!strings.Contains(options, "table-pattern"), "table-names = [t]"), options)
	tree, err := conf.Parse("job.conf", []byte(block), conf.Options{})
	must(s.t, "parse the options", err)
	opts, problems := spec().Parse(tree)
	must(s.t, "check the options", problems.Err())
	s.job, s.opts = s.jobWith(traits), opts
	ctx, checklist := readiness.WithChecklist(s.ctx)
	config, err := newConfig(ctx, s.job, opts)
	for _, check := range checklist.Checks() {
		if !check.Passed {
			s.print("fails %s %v%s", check.Code, check.Values, when(check.Warning, " with a warning"))
		}
	}
	if err != nil {
		return err
	}
	s.config, s.db = config, config.Database.(*database)
	s.tables = cdc.NewSource(*config).Tables()
	s.receiver = nil
	s.printError(opts.Unused())
	for _, d := range s.job.Differences.List() {
		s.print("reports %s of %s %s", d.Code, d.Table, d.Column)
	}
	return nil
}
