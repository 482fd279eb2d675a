package plugin

// This file lists the optional interfaces of plugins, and is the only one that asserts them. Whoever opens a plugin resolves it once,
// and passes the struct on. A field is nil if the plugin lacks the ability; a nil plugin has none.
//
// The structs keep no answers, because many change after planning, as when a sink has read the definition of its target. They do not
// embed the plugin, so that none can be passed for a plugin, which would hide its abilities.

// ResolvedSource is a Source with its abilities.
type ResolvedSource struct {
	Source Source

	// Planning.
	DataReader       DataReader
	ServerIdentifier ServerIdentifier
	WitnessSource    WitnessSource
	VersionedSource  VersionedSource
	KeyedSource      KeyedSource
	HistorySource    HistorySource
	ListedSource     ListedSource
	Qualifier        Qualifier
	TableNamer       TableNamer
	CorrectedSource  CorrectedSource
	PushdownSource   PushdownSource

	// Values.
	VerbatimSource VerbatimSource
	DocumentSource DocumentSource
	GrowingSource  GrowingSource
	UTCSource      UTCSource
	RecordSource   RecordSource

	// Changes.
	ChangeSource   ChangeSource
	UnloggedSource UnloggedSource
	SnapshotSource SnapshotSource

	// Running.
	Locator         Locator
	EndAcknowledger EndAcknowledger
	Releaser        Releaser
	Successor       Successor

	// Sampling, counting and verifying.
	Sampler      Sampler
	TableCounter TableCounter
	Selector     Selector
}

// ResolveSource finds the abilities of a Source.
func ResolveSource(s Source) ResolvedSource {
	out := ResolvedSource{Source: s}
	out.DataReader, _ = s.(DataReader)
	out.ServerIdentifier, _ = s.(ServerIdentifier)
	out.WitnessSource, _ = s.(WitnessSource)
	out.VersionedSource, _ = s.(VersionedSource)
	out.KeyedSource, _ = s.(KeyedSource)
	out.HistorySource, _ = s.(HistorySource)
	out.ListedSource, _ = s.(ListedSource)
	out.Qualifier, _ = s.(Qualifier)
	out.TableNamer, _ = s.(TableNamer)
	out.CorrectedSource, _ = s.(CorrectedSource)
	out.PushdownSource, _ = s.(PushdownSource)
	out.VerbatimSource, _ = s.(VerbatimSource)
	out.DocumentSource, _ = s.(DocumentSource)
	out.GrowingSource, _ = s.(GrowingSource)
	out.UTCSource, _ = s.(UTCSource)
	out.RecordSource, _ = s.(RecordSource)
	out.ChangeSource, _ = s.(ChangeSource)
	out.UnloggedSource, _ = s.(UnloggedSource)
	out.SnapshotSource, _ = s.(SnapshotSource)
	out.Locator, _ = s.(Locator)
	out.EndAcknowledger, _ = s.(EndAcknowledger)
	out.Releaser, _ = s.(Releaser)
	out.Successor, _ = s.(Successor)
	out.Sampler, _ = s.(Sampler)
	out.TableCounter, _ = s.(TableCounter)
	out.Selector, _ = s.(Selector)
	return out
}

// ResolvedEnumerator is an Enumerator with its abilities.
type ResolvedEnumerator struct {
	Enumerator Enumerator

	SplitListener    SplitListener
	ChangeEnumerator ChangeEnumerator
	Interrupter      Interrupter
}

// ResolveEnumerator finds the abilities of an Enumerator.
func ResolveEnumerator(e Enumerator) ResolvedEnumerator {
	out := ResolvedEnumerator{Enumerator: e}
	out.SplitListener, _ = e.(SplitListener)
	out.ChangeEnumerator, _ = e.(ChangeEnumerator)
	out.Interrupter, _ = e.(Interrupter)
	return out
}

// ResolvedReader is a Reader with its abilities.
type ResolvedReader struct {
	Reader Reader

	BarrierReader      BarrierReader
	CheckpointListener CheckpointListener
	DeliveryChecker    DeliveryChecker
	Interrupter        Interrupter
	RecoveringReader   RecoveringReader
}

// ResolveReader finds the abilities of a Reader.
func ResolveReader(r Reader) ResolvedReader {
	out := ResolvedReader{Reader: r}
	out.BarrierReader, _ = r.(BarrierReader)
	out.CheckpointListener, _ = r.(CheckpointListener)
	out.DeliveryChecker, _ = r.(DeliveryChecker)
	out.Interrupter, _ = r.(Interrupter)
	out.RecoveringReader, _ = r.(RecoveringReader)
	return out
}

// ResolvedTransform is a Transform with its abilities.
type ResolvedTransform struct {
	Transform Transform

	// Running.
	Router        Router
	RowMultiplier RowMultiplier
	SlowTransform SlowTransform

	// What becomes of rows and columns.
	RowFilter     RowFilter
	KindFilter    KindFilter
	ColumnCopier  ColumnCopier
	ColumnDeriver ColumnDeriver
	Masker        Masker

	// Planning.
	TransparentTransform TransparentTransform
}

// ResolveTransform finds the abilities of a Transform.
func ResolveTransform(t Transform) ResolvedTransform {
	out := ResolvedTransform{Transform: t}
	out.Router, _ = t.(Router)
	out.RowMultiplier, _ = t.(RowMultiplier)
	out.SlowTransform, _ = t.(SlowTransform)
	out.RowFilter, _ = t.(RowFilter)
	out.KindFilter, _ = t.(KindFilter)
	out.ColumnCopier, _ = t.(ColumnCopier)
	out.ColumnDeriver, _ = t.(ColumnDeriver)
	out.Masker, _ = t.(Masker)
	out.TransparentTransform, _ = t.(TransparentTransform)
	return out
}

// ResolvedSink is a Sink with its abilities.
type ResolvedSink struct {
	Sink Sink

	// Planning.
	JoinableSink      JoinableSink
	SharedTargetSink  SharedTargetSink
	CopyingSink       CopyingSink
	NodeBound         NodeBound
	TableNamer        TableNamer
	GuaranteeReporter GuaranteeReporter
	LedgerSink        LedgerSink
	WithholdingSink   WithholdingSink
	WholeSplitSink    WholeSplitSink

	// Describing the target.
	TargetInspector  TargetInspector
	Examiner         Examiner
	DataWriter       DataWriter
	ServerIdentifier ServerIdentifier
	InstantTarget    InstantTarget
	LimitedSink      LimitedSink
	FileFinder       FileFinder

	// Save modes.
	TablePreparer   TablePreparer
	DryPreparer     DryPreparer
	DataReplacer    DataReplacer
	DeletionChecker DeletionChecker
	SwitchingSink   SwitchingSink

	// Changes of rows.
	KeyedSink     KeyedSink
	AppendingSink AppendingSink
	MergingSink   MergingSink
	ReplacingSink ReplacingSink
	Pruner        Pruner
	Clearer       Clearer

	// Changes of tables.
	TableAlterer    TableAlterer
	TableRenamer    TableRenamer
	SchemalessSink  SchemalessSink
	Dropper         Dropper
	OrphanCommitter OrphanCommitter

	// Counting and verifying.
	CountedSink    CountedSink
	StagedCounter  StagedCounter
	ReadableSink   ReadableSink
	ZoneKeeper     ZoneKeeper
	ConvertingSink ConvertingSink
	RepairableSink RepairableSink

	EmptyColumnFinder EmptyColumnFinder
}

// ResolveSink finds the abilities of a Sink.
func ResolveSink(s Sink) ResolvedSink {
	out := ResolvedSink{Sink: s}
	out.JoinableSink, _ = s.(JoinableSink)
	out.SharedTargetSink, _ = s.(SharedTargetSink)
	out.CopyingSink, _ = s.(CopyingSink)
	out.NodeBound, _ = s.(NodeBound)
	out.TableNamer, _ = s.(TableNamer)
	out.GuaranteeReporter, _ = s.(GuaranteeReporter)
	out.LedgerSink, _ = s.(LedgerSink)
	out.WithholdingSink, _ = s.(WithholdingSink)
	out.WholeSplitSink, _ = s.(WholeSplitSink)
	out.TargetInspector, _ = s.(TargetInspector)
	out.Examiner, _ = s.(Examiner)
	out.DataWriter, _ = s.(DataWriter)
	out.ServerIdentifier, _ = s.(ServerIdentifier)
	out.InstantTarget, _ = s.(InstantTarget)
	out.LimitedSink, _ = s.(LimitedSink)
	out.FileFinder, _ = s.(FileFinder)
	out.TablePreparer, _ = s.(TablePreparer)
	out.DryPreparer, _ = s.(DryPreparer)
	out.DataReplacer, _ = s.(DataReplacer)
	out.DeletionChecker, _ = s.(DeletionChecker)
	out.SwitchingSink, _ = s.(SwitchingSink)
	out.KeyedSink, _ = s.(KeyedSink)
	out.AppendingSink, _ = s.(AppendingSink)
	out.MergingSink, _ = s.(MergingSink)
	out.ReplacingSink, _ = s.(ReplacingSink)
	out.Pruner, _ = s.(Pruner)
	out.Clearer, _ = s.(Clearer)
	out.TableAlterer, _ = s.(TableAlterer)
	out.TableRenamer, _ = s.(TableRenamer)
	out.SchemalessSink, _ = s.(SchemalessSink)
	out.Dropper, _ = s.(Dropper)
	out.OrphanCommitter, _ = s.(OrphanCommitter)
	out.CountedSink, _ = s.(CountedSink)
	out.StagedCounter, _ = s.(StagedCounter)
	out.ReadableSink, _ = s.(ReadableSink)
	out.ZoneKeeper, _ = s.(ZoneKeeper)
	out.ConvertingSink, _ = s.(ConvertingSink)
	out.RepairableSink, _ = s.(RepairableSink)
	out.EmptyColumnFinder, _ = s.(EmptyColumnFinder)
	return out
}

// ResolvedJoinedSink is a JoinedSink with its abilities.
type ResolvedJoinedSink struct {
	Joined JoinedSink

	Surveyor       Surveyor
	JoinedPreparer JoinedPreparer
	JoinedCounter  JoinedCounter
	RuleChecker    RuleChecker
	Completer      Completer
	Finisher       Finisher
	SinkReleaser   SinkReleaser
}

// ResolveJoinedSink finds the abilities of a JoinedSink.
func ResolveJoinedSink(j JoinedSink) ResolvedJoinedSink {
	out := ResolvedJoinedSink{Joined: j}
	out.Surveyor, _ = j.(Surveyor)
	out.JoinedPreparer, _ = j.(JoinedPreparer)
	out.JoinedCounter, _ = j.(JoinedCounter)
	out.RuleChecker, _ = j.(RuleChecker)
	out.Completer, _ = j.(Completer)
	out.Finisher, _ = j.(Finisher)
	out.SinkReleaser, _ = j.(SinkReleaser)
	return out
}

// ResolvedWriter is a Writer with its abilities.
type ResolvedWriter struct {
	Writer Writer

	Resumer           Resumer
	SchemaChanger     SchemaChanger
	TableActionWriter TableActionWriter
	PausableWriter    PausableWriter
	Interrupter       Interrupter

	// Rows and work that wait.
	BufferedWriter  BufferedWriter
	HoldingWriter   HoldingWriter
	Flusher         Flusher
	PacedFlusher    PacedFlusher
	DeferringWriter DeferringWriter
}

// ResolveWriter finds the abilities of a Writer.
func ResolveWriter(w Writer) ResolvedWriter {
	out := ResolvedWriter{Writer: w}
	out.Resumer, _ = w.(Resumer)
	out.SchemaChanger, _ = w.(SchemaChanger)
	out.TableActionWriter, _ = w.(TableActionWriter)
	out.PausableWriter, _ = w.(PausableWriter)
	out.Interrupter, _ = w.(Interrupter)
	out.BufferedWriter, _ = w.(BufferedWriter)
	out.HoldingWriter, _ = w.(HoldingWriter)
	out.Flusher, _ = w.(Flusher)
	out.PacedFlusher, _ = w.(PacedFlusher)
	out.DeferringWriter, _ = w.(DeferringWriter)
	return out
}

// ResolvedCommitter is a Committer with its abilities.
type ResolvedCommitter struct {
	Committer Committer

	Interrupter Interrupter
}

// ResolveCommitter finds the abilities of a Committer.
func ResolveCommitter(c Committer) ResolvedCommitter {
	out := ResolvedCommitter{Committer: c}
	out.Interrupter, _ = c.(Interrupter)
	return out
}
