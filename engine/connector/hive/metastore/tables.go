package metastore

import (
	"cmp"
	"context"
)

// Database is a namespace of tables.
type Database struct {
	Name       string
	Location   string // empty in CreateDatabase: below the warehouse directory
	Parameters map[string]string
}

// Column is a column or a partition key. Type is in Hive's syntax.
type Column struct{ Name, Type, Comment string }

// Storage describes the files of a table or partition.
type Storage struct {
	Columns                          []Column // without the partition keys
	Location                         string   // empty in a new table or partition: the server chooses it
	InputFormat, OutputFormat, SerDe string   // Java classes
	SerDeParameters                  map[string]string
	BucketColumns                    []string
	// Skewed indicates that frequent values are stored in directories of their own.
	Skewed bool

	raw fields
}

// Table is a table or a view. One that Client.Table has returned has no nil maps, and retains the fields that this type lacks.
type Table struct {
	Database, Name string
	Owner          string // empty in CreateTable: Client.User
	Type           string // such as MANAGED_TABLE or VIRTUAL_VIEW; EXTERNAL_TABLE also needs the parameter EXTERNAL=TRUE
	Storage        Storage
	PartitionKeys  []Column
	Parameters     map[string]string

	raw fields
}

func (c Column) encode() fields { return fields{1: c.Name, 2: c.Type, 3: optional(c.Comment)} }

func decodeColumn(f fields) Column {
	return Column{Name: get[string](f, 1), Type: get[string](f, 2), Comment: get[string](f, 3)}
}

func (s Storage) encode() fields {
	defaults := fields{6: int32(-1), 9: encodeList(nil, identity[fields]), 10: encodeMap(nil)}
	return defaults.with(s.raw).with(fields{1: encodeList(s.Columns, Column.encode), 2: optional(s.Location), 3: optional(s.InputFormat), 4: optional(s.OutputFormat),
		7: get[fields](s.raw, 7).with(fields{2: optional(s.SerDe), 3: encodeMap(s.SerDeParameters)}), 8: encodeList(s.BucketColumns, identity), 12: s.Skewed})
}

func decodeStorage(f fields) Storage {
	serde := get[fields](f, 7)
	return Storage{Columns: decodeList(f, 1, decodeColumn), Location: get[string](f, 2), InputFormat: get[string](f, 3), OutputFormat: get[string](f, 4),
		SerDe: get[string](serde, 2), SerDeParameters: decodeMap(serde, 3), BucketColumns: decodeStrings(f, 8), Skewed: get[bool](f, 12), raw: f}
}

func (t *Table) encode() fields {
	return t.raw.with(fields{1: t.Name, 2: t.Database, 3: optional(t.Owner), 7: t.Storage.encode(), 8: encodeList(t.PartitionKeys, Column.encode),
		9: encodeMap(t.Parameters), 12: optional(t.Type)})
}

// Databases returns the names of all databases.
func (c *Client) Databases(ctx context.Context) ([]string, error) {
	result, err := c.call(ctx, method{name: "get_all_databases", idempotent: true}, nil)
	return decodeStrings(result, 0), err
}

// Database returns a database, or ErrNotFound.
func (c *Client) Database(ctx context.Context, name string) (Database, error) {
	result, err := c.call(ctx, method{name: "get_database", idempotent: true, throws: throws{1: ErrNotFound}}, fields{1: name})
	f := get[fields](result, 0)
	return Database{Name: get[string](f, 1), Location: get[string](f, 3), Parameters: decodeMap(f, 4)}, err
}

// CreateDatabase creates a database, or returns ErrExists.
func (c *Client) CreateDatabase(ctx context.Context, d Database) error {
	const ownedByUser = int32(1)
	_, err := c.call(ctx, method{name: "create_database", throws: throws{1: ErrExists, 2: ErrInvalid}},
		fields{1: fields{1: d.Name, 3: optional(d.Location), 4: encodeMap(d.Parameters), 6: c.User(), 7: ownedByUser}})
	return err
}

// Tables returns the names of the tables and views of a database. A missing database has none.
func (c *Client) Tables(ctx context.Context, database string) ([]string, error) {
	result, err := c.call(ctx, method{name: "get_all_tables", idempotent: true}, fields{1: database})
	return decodeStrings(result, 0), err
}

// Table returns a table, or ErrNotFound.
func (c *Client) Table(ctx context.Context, database, name string) (*Table, error) {
	const insertOnlyTables = 2 // without this capability, the server does not describe such a table
	result, err := c.call(ctx, method{name: "get_table_req", idempotent: true, throws: throws{2: ErrNotFound}},
		fields{1: fields{1: database, 2: name, 3: fields{1: encodeList([]int32{insertOnlyTables}, identity)}}})
	if err != nil {
		return nil, err
	}
	f := get[fields](get[fields](result, 0), 1)
	return &Table{Name: get[string](f, 1), Database: get[string](f, 2), Owner: get[string](f, 3), Storage: decodeStorage(get[fields](f, 7)),
		PartitionKeys: decodeList(f, 8, decodeColumn), Parameters: decodeMap(f, 9), Type: get[string](f, 12), raw: f}, nil
}

// CreateTable creates a table, or returns ErrExists. Depending on the server, a missing database is ErrInvalid or ErrNotFound.
func (c *Client) CreateTable(ctx context.Context, t *Table) error {
	_, err := c.call(ctx, method{name: "create_table", throws: throws{1: ErrExists, 2: ErrInvalid, 4: ErrNotFound}},
		fields{1: t.encode().with(fields{3: cmp.Or(t.Owner, c.User())})})
	return err
}

// DropTable drops a table, or returns ErrNotFound. With deleteData, the server deletes the files of a managed table.
func (c *Client) DropTable(ctx context.Context, database, name string, deleteData bool) error {
	_, err := c.call(ctx, method{name: "drop_table", throws: throws{1: ErrNotFound}}, fields{1: database, 2: name, 3: deleteData})
	return err
}

// AlterTable replaces the definition of the table with t's name. environment has properties such as DO_NOT_UPDATE_STATS.
func (c *Client) AlterTable(ctx context.Context, t *Table, environment map[string]string) error {
	_, err := c.call(ctx, method{name: "alter_table_with_environment_context", throws: throws{1: ErrInvalid}},
		fields{1: t.Database, 2: t.Name, 3: t.encode(), 4: fields{1: encodeMap(environment)}})
	return err
}
