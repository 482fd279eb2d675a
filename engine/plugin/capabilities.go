package plugin

// The optional interfaces of connectors, each group below the interface that it extends. The engine finds them by type
// assertion, so a wrong signature silently disables one. A connector therefore asserts those that it implements:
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
		KeyedSource
		Locator
		LogRetainer
		Releaser
		RestrictedSource
		RowEstimator
		Sampler
		Selector
		SnapshotSource
		TableNamer
		VerbatimSource
	}

	_ interface {
		Enumerator

		CutoverEnumerator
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

		CountedSink
		DataReplacer
		DeletionChecker
		Dropper
		DryPreparer
		GuaranteeReporter
		ImpactReporter
		InstantTarget
		JoinableSink
		KeyedSink
		NodeBound
		Pruner
		ReadableSink
		RepairableSink
		RowCounter
		SchemalessSink
		SharedTargetSink
		StagedCounter
		SwitchingSink
		TableNamer
		TablePreparer
		TargetInspector
	}

	_ interface {
		JoinedSink

		Completer
		DefinitionComparer
		Finisher
		JoinedCounter
		JoinedPreparer
		SinkReleaser
	}

	_ interface {
		Writer

		BufferedWriter
		Flusher
		Interrupter
		PacedFlusher
		PausableWriter
		Resumer
		SchemaChanger
		TableActionWriter
	}

	_ interface {
		Committer

		Interrupter
	}
)
