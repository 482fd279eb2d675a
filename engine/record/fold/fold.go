// Package fold keeps the last change of each key, so that a sink writes a row once however often the row has changed.
//
// Latest folds changes that arrive one at a time, and Batches folds rows that are already held in batches. The caller
// encodes the keys, because only the caller knows which values its target takes for equal.
//
// The package never copies, reorders or releases rows, and never lets a row replace one with a different key.
package fold

// Latest holds a value, such as a position, for the last change of each key. The zero value is empty and ready to use.
type Latest[K comparable, V any] struct {
	values map[K]V
}

// NewLatest returns an empty Latest with room for a number of keys.
func NewLatest[K comparable, V any](keys int) Latest[K, V] {
	return Latest[K, V]{values: make(map[K]V, keys)}
}

// Put records a change of a key. If the change replaces an earlier one, Put returns the earlier value and true.
func (l *Latest[K, V]) Put(key K, value V) (earlier V, replaced bool) {
	if l.values == nil {
		l.values = map[K]V{}
	}
	earlier, replaced = l.values[key]
	l.values[key] = value
	return earlier, replaced
}

// Get returns the value of the last change of a key, or false if the key has not changed.
func (l *Latest[K, V]) Get(key K) (value V, found bool) {
	value, found = l.values[key]
	return value, found
}

// Reset forgets all keys and keeps the memory.
func (l *Latest[K, V]) Reset() { clear(l.values) }
