package dialect

import "database/sql"

// Abilities has the optional interfaces of a dialect. A field is nil if the database lacks the ability.
//
// Prefer a field of Traits for a new constant, and a method with a default in ANSI if callers need not know whether it exists.
type Abilities struct {
	// The kinds of dialects.
	Native           Native
	Server           Server
	ObjectRelational ObjectRelational
	Bridged          Bridged

	// Types and values.
	ExactTyper   ExactTyper
	DynamicTyper DynamicTyper
	OpaqueTyper  OpaqueTyper
	NestedParser NestedParser
	MisfitFinder MisfitFinder

	// Reading.
	QuickCatalog     QuickCatalog
	Sampler          Sampler
	Filterer         Filterer
	RowSecurity      RowSecurity
	SnapshotExporter SnapshotExporter
	SnapshotOpener   SnapshotOpener
	CommandReader    CommandReader

	// Creating and changing tables.
	NativeDeclarer  NativeDeclarer
	TypeSubstituter TypeSubstituter
	KeyDeclarer     KeyDeclarer
	KeyDeferrer     KeyDeferrer
	TableFitter     TableFitter
	LongKeyer       LongKeyer
	TableShaper     TableShaper
	Commenter       Commenter
	Widener         Widener
	TableChanger    TableChanger
	Publisher       Publisher
	Redefiner       Redefiner
	Emulator        Emulator

	// Writing.
	BulkWriter      BulkWriter
	TableUpserter   TableUpserter
	ExactAssigner   ExactAssigner
	ParameterTyper  ParameterTyper
	RollbackChecker RollbackChecker

	// Explaining what a target refuses or loses.
	Granter       Granter
	TriggerHider  TriggerHider
	KeyComparer   KeyComparer
	Discarder     Discarder
	ColumnBlamer  ColumnBlamer
	ColumnLocator ColumnLocator
	Suggester     Suggester
}

// Resolve finds the abilities of a dialect. Its constructor calls Resolve once with the outermost value, so that the methods of a
// product take precedence over those that it embeds.
func Resolve(d Dialect) Abilities {
	var a Abilities
	a.Native, _ = d.(Native)
	a.Server, _ = d.(Server)
	a.ObjectRelational, _ = d.(ObjectRelational)
	a.Bridged, _ = d.(Bridged)
	a.ExactTyper, _ = d.(ExactTyper)
	a.DynamicTyper, _ = d.(DynamicTyper)
	a.OpaqueTyper, _ = d.(OpaqueTyper)
	a.NestedParser, _ = d.(NestedParser)
	a.MisfitFinder, _ = d.(MisfitFinder)
	a.QuickCatalog, _ = d.(QuickCatalog)
	a.Sampler, _ = d.(Sampler)
	a.Filterer, _ = d.(Filterer)
	a.RowSecurity, _ = d.(RowSecurity)
	a.SnapshotExporter, _ = d.(SnapshotExporter)
	a.SnapshotOpener, _ = d.(SnapshotOpener)
	a.CommandReader, _ = d.(CommandReader)
	a.NativeDeclarer, _ = d.(NativeDeclarer)
	a.TypeSubstituter, _ = d.(TypeSubstituter)
	a.KeyDeclarer, _ = d.(KeyDeclarer)
	a.KeyDeferrer, _ = d.(KeyDeferrer)
	a.TableFitter, _ = d.(TableFitter)
	a.LongKeyer, _ = d.(LongKeyer)
	a.TableShaper, _ = d.(TableShaper)
	a.Commenter, _ = d.(Commenter)
	a.Widener, _ = d.(Widener)
	a.TableChanger, _ = d.(TableChanger)
	a.Publisher, _ = d.(Publisher)
	a.Redefiner, _ = d.(Redefiner)
	a.Emulator, _ = d.(Emulator)
	a.BulkWriter, _ = d.(BulkWriter)
	a.TableUpserter, _ = d.(TableUpserter)
	a.ExactAssigner, _ = d.(ExactAssigner)
	a.ParameterTyper, _ = d.(ParameterTyper)
	a.RollbackChecker, _ = d.(RollbackChecker)
	a.Granter, _ = d.(Granter)
	a.TriggerHider, _ = d.(TriggerHider)
	a.KeyComparer, _ = d.(KeyComparer)
	a.Discarder, _ = d.(Discarder)
	a.ColumnBlamer, _ = d.(ColumnBlamer)
	a.ColumnLocator, _ = d.(ColumnLocator)
	a.Suggester, _ = d.(Suggester)
	return a
}

// ReaderAbilities has the optional interfaces of a RowReader. A field is nil if the reader lacks the ability.
type ReaderAbilities struct {
	KeyKeeper      KeyKeeper
	GuardedReader  GuardedReader
	SkippingReader SkippingReader
	RunReader      RunReader
}

// ResolveReader finds the abilities of a reader.
func ResolveReader(r RowReader) ReaderAbilities {
	var a ReaderAbilities
	a.KeyKeeper, _ = r.(KeyKeeper)
	a.GuardedReader, _ = r.(GuardedReader)
	a.SkippingReader, _ = r.(SkippingReader)
	a.RunReader, _ = r.(RunReader)
	return a
}

// ZonedSession is a driver's connection to a server that may not know the time zone of the URL.
type ZonedSession interface {
	// ZoneError says why the session has only the current offset of the zone. It is nil if the session has the zone itself.
	ZoneError() error
}

// ZoneError returns that of a connection, if it is a ZonedSession.
func ZoneError(conn *sql.Conn) (reason error) {
	_ = conn.Raw(func(session any) error { // a lost connection fails at its next statement
		if zoned, ok := session.(ZonedSession); ok {
			reason = zoned.ZoneError()
		}
		return nil
	})
	return reason
}

// pipelineOf returns the session of a connection if it pipelines, or nil.
func pipelineOf(conn *sql.Conn) (out PipelineSession) {
	_ = conn.Raw(func(session any) error { // a lost connection fails at its next statement
		if able, ok := session.(PipelineSession); ok && able.Pipelines() {
			out = able
		}
		return nil
	})
	return out
}

// answersOf returns those of a connection that is a RememberingSession, or nil.
func answersOf(conn *sql.Conn) (out map[string]any) {
	_ = conn.Raw(func(session any) error { // a lost connection fails at its next statement
		if able, ok := session.(RememberingSession); ok {
			out = able.Answers()
		}
		return nil
	})
	return out
}
