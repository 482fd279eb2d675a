package catalog

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	ice "github.com/apache/iceberg-go"
	"github.com/google/uuid"

	"seikan/engine/connector/hive/metastore"
	"seikan/engine/connector/iceberg/fileio"
	"seikan/engine/foundation/failpoint"
	"seikan/engine/foundation/retry"
)

// hive keeps the location of each table's metadata in a Hive metastore, and replaces it under a lock.
type hive struct {
	client    *metastore.Client
	files     *fileio.Files
	warehouse string
}

const (
	locationKey = "metadata_location"
	lockAgent   = "seikan-iceberg"
	// Seikan holds a lock for at most lockLease. It breaks one of its own after twice that time, because the holder was killed and the
	// metastore would wait five minutes.
	lockLease    = 10 * time.Second
	lockPatience = 6 * time.Minute
)

func (h *hive) Tables(ctx context.Context, namespace string) ([]string, error) {
	return h.client.Tables(ctx, namespace)
}

func (h *hive) entry(ctx context.Context, n Name) (*metastore.Table, error) {
	t, err := h.client.Table(ctx, n.Namespace, n.Table)
	if errors.Is(err, metastore.ErrNotFound) {
		return nil, ErrNotFound
	} else if err == nil && !strings.EqualFold(t.Parameters["table_type"], "iceberg") {
		err = retry.Permanent(errors.New("this is not an Iceberg table; use the Hive connector"))
	}
	return t, err
}

func (h *hive) Load(ctx context.Context, n Name) (*Table, error) {
	t, err := h.entry(ctx, n)
	if err != nil {
		return nil, err
	}
	return read(ctx, h, h.files, n, t.Parameters[locationKey])
}

func (h *hive) database(ctx context.Context, name string) (metastore.Database, error) {
	d, err := h.client.Database(ctx, name)
	if !errors.Is(err, metastore.ErrNotFound) {
		return d, err
	}
	d = (metastore.Database{Name: name})
	if h.warehouse != "" {
		d.Location = h.warehouse + "/" + name + ".db"
	}
	if err := h.client.CreateDatabase(ctx, d); err != nil && !errors.Is(err, metastore.ErrExists) {
		return d, classify(err)
	}
	return h.client.Database(ctx, name)
}

func classify(err error) error {
	switch {
	case errors.Is(err, metastore.ErrExists):
		return ErrConflict
	case errors.Is(err, metastore.ErrInvalid):
		return retry.Permanent(err)
	}
	return err
}

func metadataFile(dir string, version int) string {
	return fmt.Sprintf("%s/%05d-%s.metadata.json", dir, version, uuid.NewString())
}

func (h *hive) Create(ctx context.Context, n Name, d Definition) error {
	db, err := h.database(ctx, n.Namespace)
	if err != nil {
		return err
	}
	dir := strings.TrimRight(db.Location, "/") + "/" + n.Table
	location := metadataFile(dir+"/metadata", 0)
	data, err := d.metadata(dir, time.Now())
	if err == nil {
		err = h.files.Write(ctx, location, data)
	}
	if err != nil {
		return err
	}
	files := metastore.Storage{Location: dir, Columns: hiveColumns(d.Schema), SerDe: "org.apache.hadoop.hive.serde2.lazy.LazySimpleSerDe",
		InputFormat: "org.apache.hadoop.mapred.FileInputFormat", OutputFormat: "org.apache.hadoop.mapred.FileOutputFormat"}
	parameters := map[string]string{"EXTERNAL": "TRUE", "table_type": "ICEBERG", locationKey: location}
	if d.Properties.GetBool("engine.hive.enabled", false) {
		const class = "org.apache.iceberg.mr.hive.HiveIceberg"
		files.SerDe = class + "SerDe"
		files.InputFormat = class + "InputFormat"
		files.OutputFormat = class + "OutputFormat"
		parameters["storage_handler"] = class + "StorageHandler"
	}
	return classify(h.client.CreateTable(ctx, &metastore.Table{Database: n.Namespace, Name: n.Table, Type: "EXTERNAL_TABLE", Storage: files, Parameters: parameters}))
}

func (h *hive) Commit(ctx context.Context, base *Table, u *Update) (*Table, error) {
	location := metadataFile(base.MetadataDir(), versionOf(base.metadataLocation, "")+1)
	return commitFile(ctx, base, u, location, func(next *Metadata, data []byte) error {
		if err := h.files.Write(ctx, location, data); err != nil {
			return err
		}
		swap := func(ctx context.Context) error { return h.swap(ctx, base, next, location) }
		if !base.Properties.GetBool("engine.hive.lock-enabled", true) {
			return swap(ctx)
		}
		return h.locked(ctx, base.Name, swap)
	})
}

func (h *hive) swap(ctx context.Context, base *Table, next *Metadata, location string) error {
	t, err := h.entry(ctx, base.Name)
	if err != nil {
		return err
	}
	if t.Parameters[locationKey] != base.metadataLocation {
		h.files.Discard(ctx, location)
		return ErrConflict
	}
	maps.DeleteFunc(t.Parameters, func(key, _ string) bool { // other engines copy these from the metadata
		return strings.HasPrefix(key, "current-s") || slices.Contains([]string{"numRows", "numFiles", "totalSize", "snapshot-count", "COLUMN_STATS_ACCURATE"}, key)
	})
	t.Parameters[locationKey] = location
	t.Parameters["previous_"+locationKey] = base.metadataLocation
	// Hive 4 compares the location atomically, which also stops a writer that has lost its lock.
	environment := map[string]string{"DO_NOT_UPDATE_STATS": "true", "expected_parameter_key": locationKey, "expected_parameter_value": base.metadataLocation}
	if next.SchemaID != base.SchemaID {
		altered := *t
		altered.Storage.Columns = hiveColumns(next.Schema())
		if err := h.client.AlterTable(ctx, &altered, environment); !errors.Is(err, metastore.ErrInvalid) { // by default it refuses most drops; readers ignore its columns
			return err
		}
	}
	return classify(h.client.AlterTable(ctx, t, environment))
}

func (h *hive) locked(ctx context.Context, n Name, do func(context.Context) error) error {
	database := strings.ToLower(n.Namespace)
	table := strings.ToLower(n.Table)
	lock, err := h.client.Lock(ctx, database, table, lockAgent)
	if err != nil {
		return err
	}
	defer func() {
		ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), lockLease)
		defer cancel()
		_ = h.client.Unlock(ctx, lock.ID) // the next writer breaks it
	}()
	var first metastore.Lock
	for began, since := time.Now(), time.Now(); lock.State != metastore.Acquired; {
		all, err := h.client.ShowLocks(ctx, database, table)
		if oldest := slices.MinFunc(append(all, lock), func(a, b metastore.Lock) int { return cmp.Compare(a.ID, b.ID) }); oldest != first {
			first, since = oldest, time.Now()
		} else if first.AgentInfo == lockAgent && first.ID != lock.ID && time.Since(since) > 2*lockLease {
			err = h.client.Unlock(ctx, first.ID)
		}
		if err != nil || lock.State != metastore.Waiting || time.Since(began) > lockPatience {
			return cmp.Or(err, fmt.Errorf("the table is locked by %q (lock %d); see SHOW LOCKS in Hive", first.AgentInfo, first.ID))
		}
		select {
		case <-ctx.Done():
			return ctx.Err()
		case <-time.After(min(time.Second, 20*time.Millisecond+time.Since(began)/2)):
		}
		if lock.State, err = h.client.CheckLock(ctx, lock.ID); err != nil {
			return err
		}
	}
	failpoint.Point("iceberg.locked")
	ctx, cancel := context.WithTimeout(ctx, lockLease)
	defer cancel()
	if err := h.client.Heartbeat(ctx, lock.ID); err != nil {
		return err
	}
	return do(ctx)
}

func (h *hive) Drop(ctx context.Context, t *Table) error {
	return h.client.DropTable(ctx, t.Name.Namespace, t.Name.Table, false)
}

func hiveColumns(s *ice.Schema) (out []metastore.Column) {
	for _, f := range s.Fields() {
		out = append(out, metastore.Column{Name: f.Name, Type: hiveType(f.Type)})
	}
	return out
}

func hiveType(t ice.Type) string {
	switch t := t.(type) {
	case *ice.ListType:
		return "array<" + hiveType(t.Element) + ">"
	case *ice.MapType:
		return "map<" + hiveType(t.KeyType) + "," + hiveType(t.ValueType) + ">"
	case *ice.StructType:
		var fields []string
		for _, f := range t.FieldList {
			fields = append(fields, f.Name+":"+hiveType(f.Type))
		}
		return "struct<" + strings.Join(fields, ",") + ">"
	case ice.Int64Type:
		return "bigint"
	case ice.TimestampType, ice.TimestampTzType, ice.TimestampNsType, ice.TimestampTzNsType:
		return "timestamp"
	case ice.FixedType, ice.BinaryType:
		return "binary"
	case ice.BooleanType, ice.Int32Type, ice.Float32Type, ice.Float64Type, ice.DateType, ice.DecimalType:
		return strings.ReplaceAll(t.String(), " ", "")
	}
	return "string"
}
