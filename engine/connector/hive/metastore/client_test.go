//go:build connectors

package metastore

import (
	"errors"
	"fmt"
	"reflect"
	"slices"
	"strings"
	"testing"

	"seikan/appliance/testbed/parts"
	"seikan/appliance/testbed/ports"
	"seikan/engine/foundation/retry"
)

func expect(t *testing.T, err, want error) {
	t.Helper()
	if !errors.Is(err, want) {
		t.Fatalf("got the error %v, want %v", err, want)
	}
}

func TestClient(t *testing.T) {
	env := parts.Own(t, "hive", "HIVE_KERBEROS=1").Env
	unused, err := ports.Free(1)
	expect(t, err, nil)
	c, err := New(Config{URIs: fmt.Sprintf("thrift://127.0.0.1:%d, %s", unused[0], env["HIVE_METASTORE_URI"])})
	expect(t, err, nil)
	ctx := t.Context()

	t.Run("databases", func(t *testing.T) {
		d := Database{Name: "shop", Location: "file:" + t.TempDir()}
		_, err := c.Database(ctx, d.Name)
		expect(t, err, ErrNotFound)
		expect(t, c.CreateDatabase(ctx, d), nil)
		expect(t, c.CreateDatabase(ctx, d), ErrExists)
		if got, err := c.Database(ctx, d.Name); got.Location != d.Location {
			t.Errorf("got %v, %v", got, err)
		}
	})

	t.Run("altering a table preserves unknown fields", func(t *testing.T) {
		const retention = 6
		table := &Table{Database: "default", Name: "t", Storage: Storage{Columns: []Column{{Name: "id", Type: "int"}}}, raw: fields{retention: int32(7)}}
		expect(t, c.CreateTable(ctx, table), nil)
		expect(t, c.CreateTable(ctx, table), ErrExists)
		before, err := c.Table(ctx, "default", "t")
		expect(t, err, nil)
		before.Parameters["a"] = "b"
		expect(t, c.AlterTable(ctx, before, map[string]string{"DO_NOT_UPDATE_STATS": "true"}), nil)
		after, err := c.Table(ctx, "default", "t")
		expect(t, err, nil)
		if after.Parameters["a"] != "b" || after.raw[retention] != int32(7) || !reflect.DeepEqual(before.Storage, after.Storage) {
			t.Errorf("before: %v\nafter: %v", before, after)
		}
		if names, err := c.Tables(ctx, "default"); !slices.Equal(names, []string{"t"}) {
			t.Errorf("got %v, %v", names, err)
		}
		expect(t, c.DropTable(ctx, "default", "t", true), nil)
		expect(t, c.DropTable(ctx, "default", "t", true), ErrNotFound)
		_, err = c.Table(ctx, "default", "t")
		expect(t, err, ErrNotFound)
	})

	t.Run("locks are exclusive", func(t *testing.T) {
		first, err := c.Lock(ctx, "default", "t", "first")
		expect(t, err, nil)
		second, err := c.Lock(ctx, "default", "t", "second")
		expect(t, err, nil)
		if locks, err := c.ShowLocks(ctx, "default", "t"); first.State != Acquired || second.State != Waiting || !slices.Equal(locks, []Lock{first, second}) {
			t.Errorf("got %v and %v, listed as %v, %v", first, second, locks, err)
		}
		expect(t, c.Heartbeat(ctx, first.ID), nil)
		expect(t, c.Unlock(ctx, first.ID), nil)
		expect(t, c.Heartbeat(ctx, first.ID), ErrNotFound)
		_, err = c.CheckLock(ctx, first.ID)
		expect(t, err, ErrNotFound)
		if state, err := c.CheckLock(ctx, second.ID); state != Acquired {
			t.Errorf("got %v, %v", state, err)
		}
	})

	t.Run("Kerberos", func(t *testing.T) {
		list := func(principal string, site map[string]string) error {
			c, err := New(Config{URIs: env["HIVE_SASL_URI"], Principal: principal, Keytab: env["HIVE_KEYTAB"], Krb5: env["HIVE_KRB5"], Site: site})
			for i := 0; err == nil && i < 3; i++ {
				var names []string
				if names, err = c.Databases(ctx); err == nil && !slices.Contains(names, "default") {
					t.Errorf("got %v", names)
				}
			}
			return err
		}
		for _, protection := range []string{"", "authentication", "integrity", "privacy"} {
			expect(t, list(env["HIVE_PRINCIPAL"], map[string]string{"hadoop.rpc.protection": protection}), nil)
		}
		if err := list("stranger", nil); !retry.IsPermanent(err) {
			t.Errorf("an unknown user: %v", err)
		}
		if err := list(env["HIVE_PRINCIPAL"], map[string]string{"hive.metastore.kerberos.principal": "other/_HOST@PARTS"}); !retry.IsPermanent(err) {
			t.Errorf("an unknown service: %v", err)
		}
		if err := list("", nil); err == nil || !strings.Contains(err.Error(), "kerberos_principal") {
			t.Errorf("without a login: %v", err)
		}
	})
}
