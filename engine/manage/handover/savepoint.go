package handover

import (
	"bytes"
	"math"
	"strconv"
	"strings"

	"seikan/engine/foundation/lazyregexp"
	"seikan/engine/plugin"
)

// pipeline is the content of one file.
type pipeline struct {
	source   block
	position plugin.Savepoint
	sinks    []sinkState
}

// block is a source or a sink of the job file.
type block struct {
	index  int
	plugin string
}

// sinkState is what a sink has prepared. SeaTunnel commits that after it has stored the savepoint.
type sinkState struct {
	block
	files  []string // that the commit publishes
	opaque string   // the class of any other state
}

// The numbers of the fields, as observed in the files of release 2.3.8.
const (
	fileCheckpoint    = 4
	checkpointType    = 5
	checkpointActions = 7 // a map
	actionSubtasks    = 2 // a list
	actionCoordinator = 3 // the enumerator or the committer
	subtaskStates     = 3 // a list of serialized objects

	element    = 1 // of a list or a map
	entryKey   = 1
	entryValue = 2
	keyName    = 1

	savepointType = 3 // a value of checkpointType
)

var actionName = lazyregexp.New(`^ActionStateKey - pipeline-\d+ \[(Source|Sink)\[(\d{1,6})\]-(\w{1,40}(?i:-CDC\b)?)`)

// parse reads a file.
func parse(data []byte) (out pipeline, _ error) {
	p := new(parser)
	if len(data) > maxBytes {
		p.fail("it is larger than %d MiB", maxBytes>>20)
	}
	checkpoint := p.field(data, fileCheckpoint)
	if !bytes.Equal(p.field(checkpoint, checkpointType), []byte{savepointType}) {
		p.refuse(errNoSavepoint)
	}
	sources := 0
	for _, action := range p.fields(checkpoint, checkpointActions, element) {
		subtasks := p.states(p.fields(action, entryValue, actionSubtasks, element, subtaskStates, element))
		coordinator := p.states(p.fields(action, entryValue, actionCoordinator, subtaskStates, element))
		name := actionName.FindStringSubmatch(string(p.field(action, entryKey, keyName)))
		if name == nil {
			if len(subtasks)+len(coordinator) > 0 {
				p.fail("it has state outside its source and sinks")
			}
			continue
		}
		b := block{plugin: name[3]}
		b.index, _ = strconv.Atoi(name[2]) // it has six digits at most
		if name[1] == "Sink" {
			out.sinks = append(out.sinks, p.sink(b, append(subtasks, coordinator...)))
			continue
		}
		sources++
		out.source = b
		out.position = p.source(b, subtasks, coordinator)
	}
	if sources != 1 || len(out.sinks) == 0 {
		p.fail("it has %d sources and %d sinks", sources, len(out.sinks))
	}
	return out, p.err
}

func (p *parser) states(serialized [][]byte) (all []*object) {
	for _, data := range serialized {
		all = append(all, p.deserialize(data))
	}
	return all
}

func (p *parser) source(b block, splits, enumerators []*object) plugin.Savepoint {
	read := p.capture
	switch strings.ToLower(b.plugin) {
	case "mysql-cdc", "postgres-cdc":
	case "kafka":
		read = p.kafka
	default:
		p.refuse(unsupportedSource(b.plugin))
	}
	if len(enumerators) != 1 {
		p.fail("its source has %d enumerators", len(enumerators))
		return plugin.Savepoint{}
	}
	return read(splits, enumerators[0])
}

// capture reads the state of a source that follows a database's log.
func (p *parser) capture(splits []*object, enumerator *object) (out plugin.Savepoint) {
	if enumerator.class != "IncrementalPhaseState" { // which is that of a job without a snapshot
		phase := p.object(p.instanceOf("HybridPendingSplitsState", enumerator).fields["snapshotPhaseState"])
		remaining := len(p.list(phase.fields["remainingSplits"])) + len(p.list(phase.fields["remainingTables"]))
		if p.number(phase.fields["isAssignerCompleted"]) == 0 || remaining > 0 {
			p.refuse(errSnapshot)
		}
	}
	var logs []*object
	for _, split := range splits {
		if split.class == "SnapshotSplit" {
			p.refuse(errSnapshot)
		}
		logs = append(logs, p.instanceOf("IncrementalSplit", split))
	}
	if len(logs) == 0 {
		p.refuse(errSnapshot)
		return out
	}
	if len(logs) > 1 {
		p.fail("it has %d positions in one log, as with incremental.parallelism", len(logs))
	}
	log := logs[0].fields
	if len(p.list(log["completedSnapshotSplitInfos"])) > 0 { // the log still has changes that the snapshot contains
		p.refuse(errSnapshot)
	}
	out.Offset = map[string]string{}
	for key, value := range p.entries(p.object(log["startupOffset"]).fields["offset"]) {
		if value != nil {
			out.Offset[p.text(key)] = p.text(value)
		}
	}
	out.Tables = p.tables(log)
	return out
}

// tables returns the plugin.Savepoint.Tables of a split. It has no columns if the source delivers Debezium's records.
func (p *parser) tables(split map[string]any) map[string][]plugin.SavedColumn {
	tables := map[string][]plugin.SavedColumn{}
	for _, id := range p.list(split["tableIds"]) {
		parts := p.instanceOf("TableId", id).fields
		parent := parts["schemaName"]
		if parent == nil {
			parent = parts["catalogName"]
		}
		tables[p.text(parent)+"."+p.text(parts["tableName"])] = nil
	}
	types, _ := split["checkpointDataType"].(*object)
	if types == nil || types.class != "MultipleRowType" {
		return tables
	}
	for key, row := range p.entries(types.fields["rowTypeMap"]) {
		name := p.text(key)
		if _, known := tables[name]; !known {
			_, name, _ = strings.Cut(name, ".") // a database precedes the schema
		}
		if _, known := tables[name]; known {
			tables[name] = p.columns(p.instanceOf("SeaTunnelRowType", row))
		}
	}
	return tables
}

func (p *parser) columns(row *object) (columns []plugin.SavedColumn) {
	names := p.list(row.fields["fieldNames"])
	types := p.list(row.fields["fieldTypes"])
	if len(names) != len(types) {
		p.fail("a table has %d columns and %d types", len(names), len(types))
		return nil
	}
	for i, name := range names {
		kind, _ := p.object(types[i]).fields["sqlType"].(string)
		columns = append(columns, plugin.SavedColumn{Name: p.text(name), Kind: kind})
	}
	return columns
}

// kafka reads the state of a Kafka source. A reader drops a split at its end offset, in release 2.3.8 also in a streaming job.
func (p *parser) kafka(splits []*object, enumerator *object) plugin.Savepoint {
	topics := map[string]map[int32]int64{}
	note := func(v any, offsetField string) {
		split := p.instanceOf("KafkaSourceSplit", v).fields
		partition := p.instanceOf("TopicPartition", split["topicPartition"]).fields
		topic := p.text(partition["topic"])
		if topics[topic] == nil {
			topics[topic] = map[int32]int64{}
		}
		topics[topic][int32(p.number(partition["partition"]))] = p.number(split[offsetField])
	}
	for _, split := range p.list(p.instanceOf("KafkaSourceState", enumerator).fields["assignedSplit"]) {
		note(split, "endOffset")
	}
	for _, split := range splits {
		note(split, "startOffset")
	}
	for topic, offsets := range topics {
		for partition, offset := range offsets {
			if offset < 0 || offset == math.MaxInt64 {
				p.fail("partition %d of topic %.250q has no offset", partition, topic)
			}
		}
	}
	return plugin.Savepoint{Topics: topics}
}

// sink reads the states of the writers and the committer of a sink.
func (p *parser) sink(b block, states []*object) sinkState {
	out := sinkState{block: b}
	addFiles := func(moves any) {
		for _, target := range p.entries(moves) {
			out.files = append(out.files, p.text(target))
		}
	}
	for _, state := range p.byTable(states) {
		switch o := p.object(state); o.class {
		case "FileSinkState":
			addFiles(o.fields["needMoveFiles"])
		case "FileAggregatedCommitInfo":
			for _, moves := range p.entries(o.fields["transactionMap"]) {
				addFiles(moves)
			}
		default:
			out.opaque = o.class
		}
	}
	return out
}

// byTable replaces each state of several tables by their own states.
func (p *parser) byTable(states []*object) (all []any) {
	for _, state := range states {
		switch state.class {
		case "MultiTableState":
			for _, list := range p.entries(state.fields["states"]) {
				all = append(all, p.list(list)...)
			}
		case "MultiTableAggregatedCommitInfo":
			for _, commit := range p.entries(state.fields["commitInfo"]) {
				if commit != nil {
					all = append(all, commit)
				}
			}
		default:
			all = append(all, state)
		}
	}
	return all
}
