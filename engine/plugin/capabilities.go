package plugin

// The optional interfaces of connectors, each group below the interface that it extends. The engine finds them by type assertion, so a
// wrong signature silently disables one. A connector therefore asserts those that it implements:
//
//	var _ plugin.Flusher = (*writer)(nil)
type (
	_ interface {
		Source

		ChangeSource
		CorrectedSource
		DataReader
		EndAcknowledger
		IncrementalSource
		Locator
		LogRetainer
		Releaser
		RestrictedSource
		Sampler
		Selector
		SnapshotSource
		TableNamer
		VerbatimSource
	}

	_ interface {
		Enumerator

		Interrupter
		SplitListener
		TableReporter
	}

	_ interface {
		Reader

		CheckpointListener
		Interrupter
	}

	_ interface {
		SplitReader

		RowLocator
	}

	_ interface {
		Sink

		DataReplacer
		Finisher
		GuaranteeReporter
		ImpactReporter
		JoinableSink
		KeyedSink
		NodeBound
		Pruner
		ReadableSink
		RepairableSink
		RowCounter
		SharedTargetSink
		TableNamer
		TablePreparer
		TargetInspector
	}

	_ interface {
		Writer

		BufferedWriter
		Flusher
		Interrupter
		Resumer
		SchemaChanger
	}

	_ interface {
		Committer

		Interrupter
	}

	_ interface {
		MultiTableSink

		Completer
		Finisher
		MultiTablePreparer
		SinkReleaser
		TargetChecker
	}

	_ interface {
		MultiTableWriter

		Flusher
		Interrupter
		MultiTableBuffered
		MultiTableResumer
		MultiTableSchemaChanger
		PacedFlusher
		TableActionWriter
	}
)
