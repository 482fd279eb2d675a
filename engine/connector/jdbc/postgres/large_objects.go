package postgres

import (
	"context"
	"database/sql"
	"slices"
	"strconv"

	"seikan/engine/connector/jdbc/dialect"
)

const (
	largeObjectBatch = 128     // per transaction, which holds a lock or a descriptor for each
	largeObjectChunk = 1 << 18 // bytes of each that one statement moves, while the batch is full
)

// CopyLargeObjects implements dialect.ObjectRelational. Each batch comes from one snapshot, and arrives whole or not at all.
func (d server) CopyLargeObjects(ctx context.Context, from, to *sql.Conn) (unreadable, different []string, _ error) {
	for after := "0"; ; {
		var ids []string
		begin := "BEGIN ISOLATION LEVEL REPEATABLE READ READ ONLY"
		if err := dialect.ExecAll(ctx, from, d, begin); err != nil {
			return nil, nil, err
		}
		list := "SELECT oid, " + largeObjectReadable + " FROM pg_largeobject_metadata " +
			"WHERE oid > $1::text::oid ORDER BY oid LIMIT " + strconv.Itoa(largeObjectBatch)
		last := after
		err := dialect.Texts(ctx, from, d, list, []any{after}, func(row []string) {
			last = row[0]
			if row[1] == "true" {
				ids = append(ids, row[0])
			} else {
				unreadable = append(unreadable, row[0])
			}
		})
		if err != nil {
			return nil, nil, err
		}
		var others []string
		err = dialect.InTransaction(ctx, context.WithoutCancel(ctx), to, d, func(ctx context.Context) (err error) {
			others, err = d.copyLargeObjectBatch(ctx, from, to, ids)
			return err
		})
		if err != nil {
			return nil, nil, err
		}
		different = append(different, others...)
		if err := dialect.ExecAll(ctx, from, d, "COMMIT"); err != nil || last == after {
			return unreadable, different, err
		}
		after = last
	}
}

const largeObjectReadable = `(pg_has_role(lomowner, 'USAGE') OR EXISTS (SELECT FROM aclexplode(lomacl) a
  WHERE a.privilege_type = 'SELECT' AND CASE a.grantee WHEN 0 THEN true ELSE pg_has_role(a.grantee, 'USAGE') END))::text`

// copyLargeObjectBatch copies the objects that the target lacks, and returns those that it has with other contents.
func (d server) copyLargeObjectBatch(ctx context.Context, from, to *sql.Conn, ids []string) (different []string, _ error) {
	existing, err := d.largeObjectDigests(ctx, to, ids)
	if err != nil {
		return nil, err
	}
	missing := slices.DeleteFunc(slices.Clone(ids), func(id string) bool { return existing[id] != "" })
	if len(existing) > 0 {
		digests, err := d.largeObjectDigests(ctx, from, ids)
		if err != nil {
			return nil, err
		}
		agrees := func(id string) bool { return existing[id] == "" || existing[id] == digests[id] }
		different = slices.DeleteFunc(slices.Clone(ids), agrees)
	}
	const create = "SELECT count(lo_create(id)) FROM unnest($1::text[]::oid[]) id"
	if _, err := to.ExecContext(ctx, create, textArray(missing)); err != nil {
		return nil, dialect.Failed(d, err, create)
	}
	for offset := int64(0); len(missing) > 0; {
		size := largeObjectChunk * min(largeObjectBatch/len(missing), 32)
		if missing, err = d.copyLargeObjectChunks(ctx, from, to, missing, offset, size); err != nil {
			return nil, err
		}
		offset += int64(size)
	}
	return different, nil
}

// copyLargeObjectChunks copies a range of bytes of some objects, and returns those that may be longer.
func (d server) copyLargeObjectChunks(
	ctx context.Context, from, to *sql.Conn, ids []string, offset int64, size int,
) (longer []string, _ error) {
	const read = "SELECT id, encode(lo_get(id, $2::bigint, $3::int), 'hex') FROM unnest($1::text[]::oid[]) id"
	var order, chunks []string
	err := dialect.Texts(ctx, from, d, read, []any{textArray(ids), offset, int64(size)}, func(row []string) {
		order = append(order, row[0])
		chunks = append(chunks, row[1])
		if len(row[1]) == 2*size {
			longer = append(longer, row[0])
		}
	})
	if err != nil {
		return nil, err
	}
	const write = "SELECT count(lo_put(id, $3::bigint, decode(chunk, 'hex'))::text) " +
		"FROM unnest($1::text[]::oid[], $2::text[]) c(id, chunk)"
	_, err = to.ExecContext(ctx, write, textArray(order), textArray(chunks), offset)
	return longer, dialect.Failed(d, err, write)
}

// largeObjectDigests returns a digest of each object that exists, by its ID. It must run in a transaction.
func (d server) largeObjectDigests(ctx context.Context, conn *sql.Conn, ids []string) (map[string]string, error) {
	const list = `SELECT m.oid, CASE ` + largeObjectReadable + ` WHEN 'true' THEN (
  SELECT md5(string_agg(md5(lo_get(m.oid, at, 1048576)), '' ORDER BY at))
  FROM generate_series(0, lo_lseek64(lo_open(m.oid, x'40000'::int), 0, 2), 1048576) at) ELSE 'unreadable' END
FROM pg_largeobject_metadata m WHERE m.oid = ANY ($1::text[]::oid[])`
	out := map[string]string{}
	err := dialect.Texts(ctx, conn, d, list, []any{textArray(ids)}, func(row []string) { out[row[0]] = row[1] })
	return out, err
}
