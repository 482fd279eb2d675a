//go:build cdc

package resync

import (
	"cmp"
	"encoding/json"
	"fmt"
	"maps"
	"math/rand/v2"
	"slices"
	"strings"
	"sync/atomic"
	"testing"

	"seikan/appliance/testbed/seeds"
	"seikan/appliance/testbed/wait"
	"seikan/db/state"
	"seikan/engine/foundation/report"
	"seikan/engine/manage/savedjob"
)

// TestP13AnEditedFollowingJobEqualsANewOne and its sibling save random edits while the source changes and the node is killed.
// After each round, a target must have every row and value that the version writes from scratch. It may have further rows or
// columns only if the report says so.
func TestP13AnEditedFollowingJobEqualsANewOne(t *testing.T) { testEdits(t, true) }

func TestP13AnEditedIncrementalJobEqualsANewOne(t *testing.T) { testEdits(t, false) }

// editCounts are the totals of all seeds of a test.
type editCounts struct{ edits, kills, tables, equal atomic.Int64 }

func testEdits(t *testing.T, follows bool) {
	seeds.Variation(t)
	t.Parallel()
	var total editCounts
	t.Cleanup(func() {
		tables, equal := total.tables.Load(), total.equal.Load()
		t.Logf("%d edits, %d kills; %d of %d tables are equal", total.edits.Load(), total.kills.Load(), equal, tables)
		if equal*3 < tables && !seeds.Replaying() {
			t.Error("less than a third of the tables are equal")
		}
	})
	seeds.Each(t, 6, 40, func(t *testing.T, seed uint64) {
		t.Parallel()
		j := newEditedJob(t, seed, follows, &total)
		j.begin()
		rounds := 4
		if seed == 0 {
			rounds = 1
		}
		for range rounds {
			j.round()
			j.compare()
		}
	})
}

// editedJob is a saved job with its random history.
type editedJob struct {
	savedJob
	version
	r     *rand.Rand
	total *editCounts

	follows, mirror bool
	slow            bool // it reads so slowly that an edit interrupts its first copy
	rows            int  // the highest key so far
	copies          int  // from scratch
}

const firstRows = 12

func newEditedJob(t *testing.T, seed uint64, follows bool, total *editCounts) *editedJob {
	j := &editedJob{savedJob: newSavedJob(t), r: rand.New(rand.NewPCG(seed, 0)), total: total, follows: follows, rows: firstRows}
	j.prefix = "a_"
	j.tables[len(j.tables)-1].omitted = true
	j.mirror = follows && seed%2 == 0
	j.slow = seed%3 == 0
	script := "CREATE SEQUENCE clock;"
	for _, name := range editedTables {
		script += fmt.Sprintf(`CREATE TABLE %[1]s (id int PRIMARY KEY, kind int NOT NULL, n int, mail text NOT NULL, city text NOT NULL,
note text, changed bigint NOT NULL); ALTER TABLE %[1]s REPLICA IDENTITY FULL;`, name)
		script += insertion(name, 1, firstRows)
	}
	j.source.run(script)
	return j
}

func insertion(table string, first, last int) string {
	return fmt.Sprintf(`INSERT INTO %s SELECT i, i %% 3, i, 'mail' || i, 'city' || i, 'note' || i, nextval('clock')
FROM generate_series(%d, %d) i;`, table, first, last)
}

// begin saves the first version, and waits for its first row or for all of them.
func (j *editedJob) begin() {
	j.save(func() bool { return false })
	j.run()
	if !j.slow {
		j.settle()
		return
	}
	wait.Arrived(j.t, "the first row", func() bool {
		found, _ := j.target.try("SELECT true FROM a_ants UNION SELECT true FROM a_bees UNION SELECT true FROM a_cats")
		return found == "t" // the tables may not exist yet
	})
	j.slow = false
}

// round makes as many edits as there are kinds, at random moments of what the previous one has begun.
func (j *editedJob) round() {
	for i, kind := range j.r.Perm(kindsOfEdits) {
		prefix := j.prefix
		j.edit(j.r, kind)
		if j.follows && j.prefix != prefix { // a following job does not adapt a target to which it returns
			j.prefix += prefix
		}
		j.total.edits.Add(1)
		deletes := j.r.IntN(4) // none, some or all; each offer draws from its own sequence, because their number depends on timing
		some := rand.New(rand.NewPCG(j.r.Uint64(), 0))
		j.save(func() bool { return deletes > 1 || (deletes == 1 && some.IntN(2) == 0) })
		j.changeRows()
		switch j.r.IntN(4) {
		case 0: // the next edit overtakes this one
		case 1:
			j.run()
			j.awaitStart()
		default:
			j.settle()
		}
		if j.r.IntN(5) == 0 || i == 2 {
			j.t.Log("kill")
			j.total.kills.Add(1)
			j.node.Kill()
			j.changeRows()
			j.cluster.StartAll()
		}
	}
}

// changeRows changes each table, also those that the job omits. An incremental job cannot see rows leave a table or a filter.
func (j *editedJob) changeRows() {
	j.rows++
	script := ""
	for _, name := range editedTables {
		script += insertion(name, j.rows, j.rows)
		script += fmt.Sprintf(`UPDATE %s SET n = n + 100, mail = 'new' || changed, city = city || '+', note = nullif(note, 'note1'),
changed = nextval('clock') WHERE id %% 7 = %d;`, name, j.r.IntN(7))
		if j.follows {
			script += fmt.Sprintf("DELETE FROM %s WHERE id = %d;", name, 1+j.r.IntN(j.rows))
			script += fmt.Sprintf("UPDATE %s SET kind = (kind + 1) %% 3 WHERE id = %d;", name, 1+j.r.IntN(j.rows))
		}
	}
	j.source.run(script)
}

func (j *editedJob) text() string {
	env := "job.name = " + savedName + ", checkpoint.interval = 200"
	if j.slow {
		env += ", read_limit.rows_per_second = 10"
	}
	if !j.follows {
		source := "Jdbc { table_list = [" + j.list(j.savedJob, "{ table_path = %q, incremental_column = changed }") + "]"
		return j.file(j.savedJob, env, source, "public", "data_save_mode = UPSERT_DATA")
	}
	env += fmt.Sprint(", job.mode = STREAMING, mirror = ", j.mirror)
	source := fmt.Sprintf("Postgres-CDC { slot.name = %s, table-names = [%s]", j.source.name, j.list(j.savedJob, "%q"))
	return j.file(j.savedJob, env, source, "public", "")
}

// save saves the version, with the offered deletions that wanted chooses.
func (j *editedJob) save(wanted func() bool) {
	wait.NoError(j.t, "the version is saved", func() error {
		request := savedjob.Request{Text: j.text(), DryRun: true}
		if j.follows {
			request.Trigger = savedjob.Continuous
		}
		var result savedjob.Result
		if err := j.ask("saved.save", request, &result); err != nil {
			return j.overtaken(err)
		}
		var kept []string
		for _, offer := range cmp.Or(result.Plan, &savedjob.Review{}).Deletions {
			if wanted() {
				request.Delete = append(request.Delete, offer.ID)
			} else {
				kept = append(kept, offer.ID)
			}
		}
		request.DryRun = false
		if err := j.ask("saved.save", request, &result); err != nil {
			return j.overtaken(err)
		}
		j.t.Logf("version %d is %s, deletes %v and keeps %v", result.Version, j.version, request.Delete, kept)
		return nil
	})
}

// overtaken returns the error of a save that the progress of the previous version has overtaken. Any other error ends the test.
func (j *editedJob) overtaken(err error) error {
	excuses := []string{"does not offer", "save it again", "carrying out the change already"}
	if !slices.ContainsFunc(excuses, func(text string) bool { return strings.Contains(err.Error(), text) }) {
		j.t.Fatalf("save %s: %v", j.version, err)
	}
	return err
}

// run starts a run of an incremental job, after the previous one.
func (j *editedJob) run() {
	if j.follows {
		return
	}
	j.awaitFinished()
	if err := j.ask("saved.act", savedjob.Action{Name: savedName, Action: savedjob.Run}, nil); err != nil {
		j.t.Fatal(err)
	}
}

func (j *editedJob) await(what string, reached func(savedjob.Job) bool) {
	j.t.Helper()
	wait.NoError(j.t, what, func() error {
		job, err := j.show()
		if job.Status == string(state.Failed) {
			j.t.Fatalf("the job has failed: %+v", job.Job)
		}
		if err == nil && (job.Pending || !reached(job.Job)) {
			err = fmt.Errorf("the job is %+v", job.Job)
		}
		return err
	})
}

func (j *editedJob) awaitFinished() {
	j.await("the run has finished", func(job savedjob.Job) bool { return job.JobID == "" || job.Status == string(state.Finished) })
}

func (j *editedJob) awaitStart() {
	j.await("the newest version has started", func(job savedjob.Job) bool {
		return job.RunVersion == job.Version && (job.Status == string(state.Running) || job.Status == string(state.Finished))
	})
}

// settle waits until the newest version has copied its tables.
func (j *editedJob) settle() {
	j.t.Log("settle")
	if j.follows {
		j.awaitFollowing()
		return
	}
	j.run()
	j.awaitFinished()
}

// compare checks the targets against a copy from scratch, which the same node makes because it has the hash key.
func (j *editedJob) compare() {
	j.changeRows()
	j.settle()
	j.copies++
	fresh := fmt.Sprint("fresh", j.copies)
	j.target.run("CREATE SCHEMA " + fresh)
	source := "Jdbc { table_list = [" + j.list(j.savedJob, "{ table_path = %q }") + "]"
	j.cluster.WaitStatus(j.cluster.Submit(j.node, j.file(j.savedJob, "job.name = "+fresh, source, fresh, "")), "FINISHED")
	want, err := j.read(fresh)
	if err != nil {
		j.t.Fatal(err)
	}
	var reported []string
	wait.Equal(j.t, "each target is equal or reported", func() string {
		if reported, err = j.check(want); err != nil {
			return err.Error()
		}
		return ""
	})
	j.t.Logf("reported: %q", reported)
	j.total.tables.Add(int64(len(want)))
	j.total.equal.Add(int64(len(want) - len(reported)))
}

// row has the values of a row as text, or nil, by column.
type row map[string]any

// read returns the rows of the version's targets in a schema, by the name of their source.
func (j *editedJob) read(schema string) (tables map[string][]row, err error) {
	const values = "(SELECT jsonb_object_agg(key, value) FROM jsonb_each_text(to_jsonb(t)))"
	const rows = "'%[1]s', (SELECT jsonb_agg(" + values + ") FROM %s%[1]s t)"
	var fields []string
	for _, name := range j.names() {
		fields = append(fields, fmt.Sprintf(rows, name, schema+"."+j.prefix))
	}
	out, err := j.target.try("SELECT jsonb_build_object(" + strings.Join(fields, ", ") + ")")
	if err != nil {
		return nil, fmt.Errorf("%w: %s", err, out)
	}
	err = json.Unmarshal([]byte(out), &tables)
	return tables, err
}

// check returns the tables that differ as the report says, or an error for any other difference.
func (j *editedJob) check(want map[string][]row) (reported []string, err error) {
	job, err := j.show()
	if err != nil {
		return nil, err
	}
	run, err := j.cluster.Client().Job(j.t.Context(), job.JobID)
	if err != nil {
		return nil, err
	}
	said, err := j.cluster.Client().ReportOfRun(j.t.Context(), job.JobID, run.RunNo)
	if err != nil {
		return nil, err
	}
	got, err := j.read("public")
	if err != nil {
		return nil, err
	}
	for _, name := range j.names() {
		ofOthers := func(d report.Difference) bool { return d.Table != j.table(name) }
		differences := slices.DeleteFunc(slices.Clone(said.Differences), ofOthers)
		extra, err := surplus(want[name], got[name])
		if err == nil {
			err = extra.checkReported(differences)
		}
		if err != nil {
			return nil, fmt.Errorf("table %s: %w; the report has %+v; the job is %+v", name, err, said.Differences, job.Job)
		}
		if len(extra.keys)+len(extra.columns) > 0 {
			reported = append(reported, fmt.Sprintf("%s %.8q %v", name, extra.keys, extra.columns))
		}
	}
	return reported, nil
}

// extras are the rows and columns that only the edited job's target has.
type extras struct{ keys, columns []string }

// surplus returns what got has beyond want, or an error if got lacks a row or a value, or repeats a key.
func surplus(want, got []row) (out extras, err error) {
	byKey := map[string]row{}
	for _, r := range got {
		byKey[fmt.Sprint(r["id"])] = r
	}
	if len(want) == 0 || len(byKey) != len(got) {
		return out, fmt.Errorf("%d rows became %d with %d keys", len(want), len(got), len(byKey))
	}
	for _, r := range want {
		key := fmt.Sprint(r["id"])
		for column, value := range r {
			if copied, exists := byKey[key][column]; !exists || copied != value {
				return out, fmt.Errorf("%v became %v", r, byKey[key])
			}
		}
		delete(byKey, key)
	}
	out.keys = slices.Sorted(maps.Keys(byKey))
	for column := range got[0] {
		if _, written := want[0][column]; !written {
			out.columns = append(out.columns, column)
		}
	}
	return out, nil
}

// checkReported returns an error unless the differences of a table account for the extras.
func (e extras) checkReported(differences []report.Difference) error {
	ofRows := func(d report.Difference) bool {
		ofOldTarget := strings.Contains(d.Cause, "no longer writes public.")
		return d.Code == report.RowsExtra || d.Code == report.OutOfSync || (d.Code == report.ChangesMissed && !ofOldTarget)
	}
	if len(e.keys) > 0 && !slices.ContainsFunc(differences, ofRows) {
		return fmt.Errorf("the extra rows %v are not reported", e.keys)
	}
	for _, column := range e.columns {
		ofColumn := func(d report.Difference) bool { return d.Code == report.SchemaDiffers && d.Column == column }
		if !slices.ContainsFunc(differences, ofColumn) {
			return fmt.Errorf("the extra column %s is not reported", column)
		}
	}
	return nil
}
