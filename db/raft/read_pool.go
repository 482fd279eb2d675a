package raft

import (
	"database/sql"
	"reflect"
	"sync"
	"unsafe"

	"github.com/rqlite/rqlite/v8/store"
)

// keptReaders is how many idle connections a leader keeps for reading. rqlite closes them after 30 seconds without a query.
const keptReaders = 16

// keepReaders raises the number of idle read connections, which rqlite leaves at two. Each further concurrent query would open
// the database and parse its schema. It reports whether this version of rqlite has the expected fields.
func keepReaders(st *store.Store) bool {
	pool, release := readPool(st)
	if pool == nil {
		return false
	}
	defer release()
	pool.SetMaxIdleConns(keptReaders)
	return true
}

// readPool returns the read-only connections of a store, or nil. Until release is called, no snapshot replaces their database.
func readPool(st *store.Store) (pool *sql.DB, release func()) { return poolOf(st, "roDB") }

// poolOf is readPool for any field of rqlite's database.
func poolOf(st *store.Store, name string) (pool *sql.DB, release func()) {
	if st == nil {
		return nil, nil
	}
	swappable := reflect.Indirect(reflect.ValueOf(st).Elem().FieldByName("db"))
	mu := fieldOf[sync.RWMutex](swappable, "dbMu")
	if mu == nil {
		return nil, nil
	}
	mu.RLock()
	field := fieldOf[*sql.DB](reflect.Indirect(swappable.FieldByName("db")), name)
	if field == nil || *field == nil {
		mu.RUnlock()
		return nil, nil
	}
	return *field, mu.RUnlock
}

// fieldOf returns the address of an unexported field of a struct, or nil if the struct has no such field.
func fieldOf[T any](owner reflect.Value, name string) *T {
	if owner.Kind() != reflect.Struct {
		return nil
	}
	field := owner.FieldByName(name)
	if !field.IsValid() || field.Type() != reflect.TypeFor[T]() {
		return nil
	}
	return (*T)(unsafe.Pointer(field.UnsafeAddr()))
}
