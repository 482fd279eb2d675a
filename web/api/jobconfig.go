package api

import (
	"bytes"
	"context"
	"database/sql"
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"strconv"
	"strings"

	"seikan/db"
	"seikan/db/state"
	"seikan/engine/foundation/lazyregexp"
	"seikan/engine/jobfile/conf"
	"seikan/engine/manage/submit"
)

func atoi(text string) int {
	n, _ := strconv.Atoi(text) // 0 if it is no number
	return n
}

// jobConfig shows a job's file and that of another run.
func (a *API) jobConfig(c *Call) error {
	e, err := a.find(c)
	if err != nil {
		return err
	}
	out := JobConfig{RunNo: e.job.RunNo}
	file, err := a.configOf(c.ctx(), e.job.JobID)
	if err != nil {
		return err
	}
	out.Text, out.Format = file.text, file.format
	other := c.QueryParam("compare")
	if other != "" {
		_, byID, err := a.entries(c.ctx())
		if err != nil {
			return err
		}
		if byID[other] == nil {
			return badParameter("compare: there is no job %s.", clip(other))
		}
		out.PreviousRunNo = byID[other].job.RunNo
	} else {
		err = a.query(c.ctx(), func(r *sql.Rows) error { return r.Scan(&other, &out.PreviousRunNo) }, `SELECT p.job_id, p.run_no FROM job_runs r
			JOIN job_runs p ON p.job_key = r.job_key AND p.run_no < r.run_no WHERE r.job_id = ? AND r.is_latest = 1 AND p.job_id <> r.job_id ORDER BY p.run_no DESC LIMIT 1`, e.job.JobID)
		if err != nil {
			return err
		}
	}
	if other != "" {
		previous, err := a.configOf(c.ctx(), other)
		if err != nil {
			return err
		}
		out.Previous = &previous.text
	}
	return c.answer(out)
}

// jobFile is a job's file, secrets hidden.
type jobFile struct {
	text, format string
	stored       string // the stored configuration, to whose lines errors refer; it is text if the job's own file is unknown
}

// configOf returns the file of a job.
func (a *API) configOf(ctx context.Context, id string) (f jobFile, err error) {
	row, err := a.b.Jobs().Job(db.Stale(ctx), id)
	if errors.Is(err, state.ErrNotFound) {
		err = a.query(ctx, func(r *sql.Rows) error { return r.Scan(&f.text, &f.format) }, `SELECT config_masked, format FROM job_configs
			WHERE config_sha256 = (SELECT config_sha256 FROM job_runs WHERE job_id = ? AND is_latest = 1)`, id)
		if err == nil && f.format == "" {
			err = Problem{Status: http.StatusNotFound, Code: "expired"}.
				saying("The file of job %s has been deleted with its history.", id)
		}
		f.text = indented(f.text)
		f.stored = f.text
		return f, err
	}
	if err != nil {
		return f, err
	}
	file, err := submit.ParseStored(row, nil)
	if err != nil {
		return f, err
	}
	f.stored = submit.Shown(file)
	f.text, f.format = f.stored, "hocon"
	source, err := a.b.Jobs().SourceOf(db.Stale(ctx), id)
	switch {
	case err == nil:
		f.text, f.format = indented(source.Text), source.Format
	case !errors.Is(err, state.ErrNotFound):
		return f, err
	}
	return f, nil
}

// line returns the line of the file that says the same as a line of the stored configuration; 0 if there is none.
func (f jobFile) line(stored int) int {
	if f.text == f.stored {
		return stored
	}
	return lineIn(f.text, f.stored, stored)
}

// indented lays out JSON that is on one line. Other text stays as it is.
func indented(text string) string {
	var out bytes.Buffer
	if strings.Contains(strings.TrimSpace(text), "\n") || json.Indent(&out, []byte(text), "", "  ") != nil {
		return text
	}
	return out.String()
}

// lineIn returns the line of a job's file that says the same as a line of its stored configuration, as errors name it; 0 if
// there is none.
func lineIn(file, stored string, line int) int {
	read := func(text string) *conf.Node {
		root, err := conf.Parse("job", []byte(text), conf.Options{PluginSections: true})
		if err != nil { // the file may be in SQL
			return nil
		}
		return root
	}
	return sameLine(read(stored), read(file), line)
}

// sameLine finds the option or block that begins in a line, and where it is in another configuration with the same options.
func sameLine(from, to *conf.Node, line int) int {
	if from == nil || to == nil {
		return 0
	}
	for _, f := range from.Fields {
		other := to.Get(f.Key)
		if other == nil {
			continue
		}
		if f.KeyPos.Line == line {
			return other.KeyPos.Line
		}
		if found := sameLine(f.Value, other.Value, line); found > 0 {
			return found
		}
	}
	for i, item := range from.Items {
		if i >= len(to.Items) {
			break
		}
		if item.Pos.Line == line {
			return to.Items[i].Pos.Line
		}
		if found := sameLine(item, to.Items[i], line); found > 0 {
			return found
		}
	}
	return 0
}

func (a *API) nodeConfig(c *Call) error {
	_, nodes, err := a.nodeList(c)
	if err != nil {
		return err
	}
	n, err := findNode(nodes, c.Param("node"))
	if err != nil {
		return err
	}
	config, err := a.b.Config(c.ctx(), n.Addr)
	if err != nil {
		a.log.Debug("a node did not send its configuration", "node", n.Addr, "error", err)
		return Problem{Status: http.StatusServiceUnavailable, Code: "node_silent"}.
			saying("Node %s didn't respond. Check that it is running.", n.Addr)
	}
	return c.answer(NodeConfig{Files: append([]ConfigFile{}, config.Files...), Settings: append([]Setting{}, config.Settings...)})
}

var storedPosition = lazyregexp.New(`\bjob\.conf:(\d+):\d+: `)

// ownLines replaces the positions in an error, which are those of the stored configuration, by lines of the author's file.
func (f jobFile) ownLines(message string) string {
	return storedPosition.ReplaceAllStringFunc(message, func(position string) string {
		if line := f.line(atoi(storedPosition.FindStringSubmatch(position)[1])); line > 0 {
			return fmt.Sprintf("line %d: ", line)
		}
		return ""
	})
}
