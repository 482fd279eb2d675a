package connection

import (
	"reflect"
	"slices"
	"strings"
	"testing"

	"seikan/engine/connector/jdbc/dialect"
	"seikan/engine/connector/jdbc/generic"
	"seikan/engine/connector/jdbc/jdbcurl"
	"seikan/engine/connector/jdbc/sqlite"
)

// TestAbilitiesOfProducts notices a product that loses an ability because a signature has changed, or gains one by embedding.
func TestAbilitiesOfProducts(t *testing.T) {
	t.Parallel()
	const (
		native       = "Native ExactTyper "
		likePostgres = "BulkWriter ColumnBlamer ColumnLocator Commenter Discarder Sampler Suggester TableChanger "
		likeMySQL    = "BulkWriter ColumnBlamer CommandReader KeyComparer KeyDeclarer Publisher TableChanger "
	)
	for product, want := range map[jdbcurl.Product]string{
		jdbcurl.PostgreSQL: likePostgres + native + "Server Granter KeyComparer KeyDeferrer NativeDeclarer ObjectRelational ParameterTyper " +
			"CommandReader Emulator Filterer QuickCatalog RowSecurity SnapshotExporter TableUpserter",
		jdbcurl.CockroachDB: likePostgres,
		jdbcurl.Kingbase:    likePostgres,
		jdbcurl.OpenGauss:   likePostgres,
		jdbcurl.Greenplum:   likePostgres + "TableShaper",
		jdbcurl.Redshift:    likePostgres + "TableShaper",
		jdbcurl.MySQL: likeMySQL + native + "Server Granter ExactAssigner MisfitFinder RollbackChecker SnapshotOpener TableFitter LongKeyer " +
			"Filterer Redefiner TriggerHider TypeSubstituter Widener",
		jdbcurl.TiDB:      likeMySQL + "TableFitter",
		jdbcurl.OceanBase: likeMySQL + "TableFitter",
		jdbcurl.Doris:     likeMySQL + "NestedParser OpaqueTyper TableShaper",
		jdbcurl.StarRocks: likeMySQL + "NestedParser OpaqueTyper TableShaper",
	} {
		wantAbilities(t, ServerDialect(&jdbcurl.Target{Product: product}), want)
	}
	wantAbilities(t, sqlite.New(),
		native+"ColumnBlamer Discarder DynamicTyper Emulator KeyComparer MisfitFinder NativeDeclarer SnapshotOpener TableChanger Widener")
	wantAbilities(t, generic.New(generic.Options{URL: "jdbc:h2:mem:a"}), "Bridged ExactTyper KeyComparer MisfitFinder TableFitter")
}

func wantAbilities(t *testing.T, d dialect.Dialect, names string) {
	t.Helper()
	for field, value := range reflect.ValueOf(*d.Abilities()).Fields() {
		if want := slices.Contains(strings.Fields(names), field.Name); value.IsNil() == want {
			t.Errorf("%s has %s: got %t, want %t", d.Name(), field.Name, !want, want)
		}
	}
	if system := d.Traits().System; (system != "") != (d.Abilities().ExactTyper != nil) {
		t.Errorf("%s has the system %q, which must be set exactly for an ExactTyper", d.Name(), system)
	}
}
