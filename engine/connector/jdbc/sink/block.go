package sink

import (
	"cmp"
	"sync"

	"seikan/engine/connector/framework/cdc"
	"seikan/engine/connector/jdbc/schema"
	"seikan/engine/connector/jdbc/source"
	"seikan/engine/foundation/release"
	"seikan/engine/plugin"
)

// block is what the sinks of all tables of a sink block share.
type block struct {
	sinks   []*sink
	byInput map[string]*sink
	source  *source.Source // the plugin.Job.Source if it is a Jdbc source, or nil
	// defining has the definitions for create_constraints: it reads the tables of plugin.Job.Origin. It may be nil.
	defining    *source.Source
	whole       bool // it reads the tables that match a pattern
	streaming   bool // rows cannot wait for the end of the job
	mirror      bool // see plugin.Job
	captured    bool // see plugin.Job
	unordered   bool // see plugin.Job
	hasCascades bool // see plugin.Job
	renames     bool // see RenamesTarget
	rejects     bool // env.dirty allows rejected rows

	fenceable     bool // the job is a stream with records in its targets
	recordsLoads  bool // see recordsLoad
	emptiesLinked bool // see mayEmptyFirst
	maySkip       bool // see skip; the source of an older node would still read the table

	respeller  respeller // the plugin.Job.Source if it is one, or nil
	startsOver bool      // see dropOutgrown
	objects    schema.ObjectOptions
	migrator   schema.Migrator

	mu       sync.Mutex
	begun    schema.Migration // nil until the definitions are read
	replaced map[string]int64 // by JoinKey, the attempt that has replaced the tables that foreign keys link

	filled sync.Map // the input tables for which isFilled is true
	large  largeInputs

	usedLedgers sync.Map // the name of the table for each ledgerUse

	warnedOfDefaults sync.Once
}

// join adds a sink to the block of its job's previous one.
func (s *sink) join(job plugin.Job, migrator schema.Migrator) {
	if from, ok := cmp.Or(job.Source, job.Origin).(*source.Source); ok {
		from.NoteTarget(s.Dialect.File(s.c.Endpoint))
	}
	if previous, ok := job.Previous.(*sink); ok {
		s.block = previous.block
	} else {
		s.block = &block{
			migrator:    migrator,
			byInput:     map[string]*sink{},
			replaced:    map[string]int64{},
			streaming:   job.Streaming || job.Consumed,
			mirror:      job.Mirror,
			captured:    job.Captured,
			unordered:   job.Unordered,
			hasCascades: job.HasCascades,
			renames:     job.Mirror && job.Has(release.MirroredRenames),
			rejects:     job.AllowsRejected,

			startsOver:    startsOver(job),
			fenceable:     job.Streaming && job.Captured && job.Has(release.Feeds),
			recordsLoads:  !job.Streaming && job.Has(release.TargetRecords),
			maySkip:       job.IsOnlySink && job.Has(release.SettledCursors),
			emptiesLinked: job.Streaming && !job.KeepsTypes && job.Has(release.SurveyedTargets),
		}
		s.block.source, _ = job.Source.(*source.Source)
		s.block.respeller, _ = job.Source.(respeller)
		if captured, ok := cdc.CaptureOf(job.Source).(respeller); ok {
			s.block.respeller = captured
		}
		if from, ok := job.Origin.(*source.Source); ok {
			s.block.defining = from
			s.block.whole = from.HasPattern()
		} else if c, ok := cdc.CaptureOf(job.Origin).(*source.Capture); ok {
			s.block.defining = c.Source
			s.block.whole = cdc.Matches(job.Origin)
		}
	}
	s.block.sinks = append(s.block.sinks, s)
	s.block.byInput[s.Input.Table()] = s
}

// siblings returns the sinks of the block that write to the same database, including s.
func (s *sink) siblings() (out []*sink) {
	key := s.JoinKey()
	for _, other := range s.block.sinks {
		if other.JoinKey() == key {
			out = append(out, other)
		}
	}
	return out
}
