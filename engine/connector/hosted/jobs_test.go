//go:build kafka

package hosted_test

import (
	"fmt"
	"os"
	"regexp"
	"strings"
	"syscall"

	"seikan/appliance/testbed"
	"seikan/appliance/testbed/contract"
	"seikan/appliance/testbed/seeds"
	"seikan/engine/foundation/report"
	"seikan/engine/foundation/report/reporttest"
)

const (
	once      = "job.retry.times = 0"
	streaming = "job.mode = STREAMING, checkpoint.interval = 200, checkpoint.timeout = 120000"
	asJSON    = "file_format_type = json, tmp_path = tmp"
	password  = "Zq8-hidden-31"
)

func scenarios() map[string]func(*site) {
	all := map[string]func(*site){
		"host.jar is current":                        (*site).jarIsCurrent,
		"the manual's example runs":                  (*site).example,
		"all types arrive":                           (*site).allTypes,
		"changes need a declaration":                 (*site).changes,
		"a rejected update deletes nothing":          (*site).rejectedUpdate,
		"a stream survives kills":                    (*site).kills,
		"a stream of the previous release continues": (*site).upgrade,
		"a writer without a committer is flushed":    (*site).flushes,
		"a recorded commit is not repeated":          (*site).recordedCommit,
		"the operator decides a commit in doubt":     (*site).commitInDoubt,
		"restored splits are read":                   (*site).restoredSplits,
		"a logged error is a difference":             (*site).loggedError,
		"SeaTunnel's LocalFile survives a kill":      (*site).realJar,
	}
	for trap, message := range map[string]string{
		"failure after the end": `wrong login \*+`,
		"hang":                  "has not (answered|paused).*hosted.timeout_seconds",
		"exit":                  "JVM has ended",
		"heap":                  "exhausted its heap of 512 MiB",
		"missing class":         "(?s)com.example.Driver.*to lib",
		"unknown table":         "unknown table db.c",
		"schema":                `schema of the source has changed \(table db.a\).*start the job anew`,
	} {
		all[trap+" fails the job"] = func(s *site) { s.fails(trap, message) }
	}
	if seeds.ReleaseCheck() {
		all["a frozen node's JVMs end, and the job moves"] = (*site).cluster
		all["the recorded options are those of the jars"] = (*site).recordedOptions
	}
	return all
}

func (s *site) fails(trap, message string) {
	options := fmt.Sprintf("trap = %q, access_key = %s", trap, password)
	if trap == "hang" {
		options += ", hosted.timeout_seconds = 4"
	}
	s.Fails(message, s.Run("run", s.Job(once, s.numbers(5, options), s.sink("LocalFile", asJSON))))
	s.hasNumbers(0)
	s.hides(password)
}

func (s *site) jarIsCurrent() {
	s.command("./build-jar.sh", s.template+"/starter/seatunnel-starter.jar", s.path("host.jar"))
	s.command("cmp", "host.jar", s.path("host.jar"))
}

func (s *site) example() {
	s.Must(s.Writes(`{"id":1,"name":"Ä"}`, `Lines { path = "rows.txt", data_save_mode = DROP_DATA }`))
	s.Says("has no save modes")
	s.hasFile("rows.txt", "[1, Ä]\n")
	s.Fails("'path'.* required", s.Writes("", "Lines {}"))
	s.Fails("cannot keep a mirror", s.Run("run", s.Job("mirror = true", s.numbers(1, ""), "Console {}")))
}

func (s *site) allTypes() {
	s.Must(s.Run("run", s.Job("parallelism = 2", "Legacy { plugin_output = t }", "Legacy { plugin_input = t, path = rows }\nConsole { plugin_input = t }")))
	s.hasFile("rows", "+I all types\n+I["+strings.Repeat("null, ", 23)+"null]\n")
	s.Says(regexp.QuoteMeta("ä😀, true, -128, 32767, -1, -9223372036854775808, -1.5, 0.1, -123456789012345678901234567890.12, [0, -1], 0001-01-01, " +
		"23:59:59.000001, 1969-12-31T23:59:59.999999, [1, null], [2024-02-29], [-0.5]"))
}

func (s *site) changes() {
	source := s.numbers(4, "changes = true")
	s.Fails("hosted.applies_changes = true", s.Run("run", s.Job(once, source, s.sink("Legacy", ""))))
	s.Must(s.Run("run", s.Job(once, source, s.sink("Legacy", "hosted.applies_changes = true"))))
	s.hasFile("out/b", "+I[1]\n-U[2]\n+U[3]\n-D[4]\n")
}

func (s *site) rejectedUpdate() {
	s.Must(s.Run("run", s.Job("dirty.max-count = 2", s.numbers(4, "changes = true, trap = misfit"), s.sink("Legacy", "hosted.applies_changes = true"))))
	s.Says(`the Long \\?"1099511627776\\?" does not fit the type INT`)
	s.hasFile("out/a", "+I[1]\n-D[4]\n")
}

// killAt runs a stream until a checkpoint has its rows up to a limit.
func (s *site) killAt(limit int, args ...string) {
	s.t.Helper()
	s.setLimit(limit)
	running := s.Start(append([]string{"run"}, args...)...)
	s.awaitConfirmed(limit)
	s.Must(running.Process.Kill())
	_ = running.Wait()
	s.awaitJVMs(s.Dir, 0)
}

func (s *site) kills() {
	source := s.numbers(0, "stream = true")
	sink := s.sink("Staged", "single = true, data_save_mode = DROP_DATA, password = ${file:"+s.File(".txt", password)+"}")
	job := s.Job(streaming+", parallelism = 2", source, sink)
	s.Put(s.path("out/a/old.json"), `{"n":0}`)
	s.Must(s.Run("check", job))
	s.hasFile("out/a/old.json", `{"n":0}`)
	s.killAt(300, job)
	s.setLimit(20000)
	s.Must(s.KilledAt("commit.before", 0, "run", job, "--restore", "last"))
	s.awaitJVMs(s.Dir, 0)

	s.Put(s.path("renamed"), "")
	s.Fails("not those of the checkpoint", s.Run("run", job, "--restore", "last"))
	s.Must(os.Remove(s.path("renamed")))

	s.command("jar", "uf", s.path("home/connectors/connector-own-1.0.jar"), "zh.txt")
	s.Fails("another jar", s.Run("run", job, "--restore", "last"))
	accept := strings.NewReplacer("{ ", "{ hosted.accept_other_jar = true, ").Replace
	s.killAt(20100, s.Job(streaming, accept(source), accept(sink)), "--restore", "last")
	s.hasNumbers(20100)
	s.hasFile("out/a/restored", password)
	s.hides(password)
}

// upgrade has no sample, because a checkpoint names the jars, which the test builds.
func (s *site) upgrade() {
	seeds.Variation(s.t)
	job := s.Job(streaming, s.numbers(0, "stream = true"), s.sink("Staged", ""))
	s.Use(testbed.At(s.t, testbed.Previous))
	s.killAt(100, job)
	s.Use(testbed.Failpoints(s.t))
	s.killAt(200, job, "--restore", "last")
	s.hasNumbers(200)
}

func (s *site) restoredSplits() {
	job := func(options string) string {
		return s.Job(streaming, s.numbers(200, options), s.sink("LocalFile", asJSON))
	}
	s.killAt(100, job("stream = true"))
	s.Fails("without reading the splits", s.Run("run", job(`trap = "lost splits"`), "--restore", "last"))
	s.Must(s.Run("run", job(`trap = "late splits"`), "--restore", "last"))
	s.hasNumbers(200)
}

func (s *site) flushes() {
	running := s.Start("run", s.Job(streaming, s.numbers(1, "stream = true"), s.sink("Legacy", "")))
	s.awaitConfirmed(1)
	s.hasFile("out/a", "+I[1]\n")
	for _, pid := range jvms(s.Dir) {
		_ = syscall.Kill(pid, syscall.SIGKILL) // the job may have ended the second one already
	}
	s.setLimit(2)
	s.awaitConfirmed(2)
	s.hasFile("out/a", "+I[1]\n+I[2]\n")
	s.setLimit(3)
	s.awaitConfirmed(3)
	s.Says("hosted.reopen_writer = false")
	s.Must(running.Process.Kill())
}

func (s *site) recordedCommit() {
	job := s.Job(once, s.numbers(100, ""), s.sink("Staged", ""))
	s.Must(s.KilledAt("commit.after", 0, "run", job))
	s.Must(s.Run("run", job, "--restore", "last"))
	s.hasNumbers(100)
}

func (s *site) commitInDoubt() {
	source := s.numbers(100, "")
	s.Put(s.path("out/a.crash"), "")
	s.Fails("the commit is in doubt", s.Run("run", s.Job(once, source, s.sink("Staged", ""))))
	remedy := regexp.MustCompile(`hosted.committed = \["[^"]*db.a"\]`).FindString(s.Output())
	s.Must(s.Run("run", s.Job(once, source, s.sink("Staged", remedy)), "--restore", "last"))
	s.hasNumbers(100)
}

func (s *site) loggedError() {
	job := s.Job(once, s.Input(contract.SimpleSchema, `{"id":1}`), "Legacy { path = absent/rows, password = "+password+" }")
	run := func() []report.Difference {
		var result struct{ Report report.Report }
		s.Must(s.JSON(&result, "run", job))
		return result.Report.Differences
	}
	reporttest.Remedy(s.t, report.ConnectorError, run(), func(report.Difference) []report.Difference {
		s.Says("dropped .* with login")
		s.Must(os.Mkdir(s.path("absent"), 0o755))
		return run()
	})
	s.hasFile("absent/rows", "+I[1, null]\n")
	s.hides(password)
}

func (s *site) realJar() {
	s.Env = append(s.Env, "SEIKAN_FORCE_HOSTED=LocalFile")
	job := s.Job(once, s.numbers(100, ""), s.sink("LocalFile", fmt.Sprintf("file_format_type = json, tmp_path = %q", s.path("tmp"))))
	s.Must(s.KilledAt("commit.before", 0, "run", job))
	s.hasNumbers(0)
	s.Must(s.Run("run", job, "--restore", "last"))
	s.Says("connector-file-local-2.3.8.jar")
	s.hasNumbers(100)
}
