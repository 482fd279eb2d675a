// Package wiretest checks that the JSON that nodes exchange and store stays compatible: golden files have a
// complete message of each type, written by an earlier version.
package wiretest

import (
	"encoding/json"
	"flag"
	"os"
	"reflect"
	"slices"
	"testing"
	"time"
)

var record = flag.Bool("record-messages", false, "write the golden messages of this version instead of reading them")

// Golden compares messages, by name, with those in a golden file. Every field in the file must have the same
// value when a filled message is encoded, and after the file has been decoded and encoded. Additional fields
// are allowed, since other versions ignore them.
func Golden(t *testing.T, file string, messages map[string]any) {
	t.Helper()
	if *record {
		filled := map[string]any{}
		for name, m := range messages {
			filled[name] = Filled(reflect.TypeOf(m)).Interface()
		}
		text, err := json.MarshalIndent(filled, "", "\t")
		if err == nil {
			err = os.WriteFile(file, append(text, '\n'), 0o644)
		}
		if err != nil {
			t.Fatal(err)
		}
		return
	}
	text, err := os.ReadFile(file)
	if err != nil {
		t.Fatal(err)
	}
	var golden map[string]json.RawMessage
	if err := json.Unmarshal(text, &golden); err != nil {
		t.Fatal(err)
	}
	for name, old := range golden {
		m, ok := messages[name]
		if !ok {
			t.Errorf("%s: no type stands for this message of an earlier version", name)
			continue
		}
		compare(t, name+" encoded", tree(t, old), encoded(t, Filled(reflect.TypeOf(m)).Interface()))
		decoded := reflect.New(reflect.TypeOf(m))
		if err := json.Unmarshal(old, decoded.Interface()); err != nil {
			t.Errorf("%s: an earlier version's message cannot be decoded: %v", name, err)
			continue
		}
		compare(t, name+" decoded", tree(t, old), encoded(t, decoded.Interface()))
	}
}

func encoded(t *testing.T, v any) any {
	t.Helper()
	text, err := json.Marshal(v)
	if err != nil {
		t.Fatal(err)
	}
	return tree(t, text)
}

func tree(t *testing.T, text []byte) any {
	t.Helper()
	var out any
	if err := json.Unmarshal(text, &out); err != nil {
		t.Fatal(err)
	}
	return out
}

// compare reports what want has and got lacks or has with another value.
func compare(t *testing.T, path string, want, got any) {
	t.Helper()
	switch want := want.(type) {
	case map[string]any:
		other, _ := got.(map[string]any)
		for key, v := range want {
			if _, ok := other[key]; !ok {
				t.Errorf("%s: field %q is missing", path, key)
				continue
			}
			compare(t, path+"."+key, v, other[key])
		}
	case []any:
		other, _ := got.([]any)
		if len(other) != len(want) {
			t.Errorf("%s: %d elements, expected %d", path, len(other), len(want))
			return
		}
		for i := range want {
			compare(t, path+"[]", want[i], other[i])
		}
	default:
		if !reflect.DeepEqual(want, got) {
			t.Errorf("%s: %v, expected %v", path, got, want)
		}
	}
}

// Filled returns a value of a type with every exported field set. The result is always the same.
func Filled(t reflect.Type) reflect.Value {
	v := reflect.New(t).Elem()
	fill(v, nil)
	return v
}

func fill(v reflect.Value, within []reflect.Type) {
	switch v.Interface().(type) {
	case time.Time:
		v.Set(reflect.ValueOf(time.Date(2026, 2, 3, 4, 5, 6, 7000, time.UTC)))
		return
	case json.RawMessage:
		v.Set(reflect.ValueOf(json.RawMessage(`{"raw":1}`)))
		return
	}
	if slices.Contains(within, v.Type()) && v.Kind() == reflect.Struct {
		return // stop at recursive types
	}
	within = append(within, v.Type())
	switch v.Kind() {
	case reflect.Struct:
		for _, field := range v.Fields() {
			if field.CanSet() {
				fill(field, within)
			}
		}
	case reflect.Pointer:
		v.Set(reflect.New(v.Type().Elem()))
		fill(v.Elem(), within)
	case reflect.Slice:
		v.Set(reflect.MakeSlice(v.Type(), 1, 1))
		fill(v.Index(0), within)
	case reflect.Map:
		key := reflect.New(v.Type().Key()).Elem()
		value := reflect.New(v.Type().Elem()).Elem()
		fill(key, within)
		fill(value, within)
		v.Set(reflect.MakeMap(v.Type()))
		v.SetMapIndex(key, value)
	case reflect.String:
		v.SetString("text")
	case reflect.Bool:
		v.SetBool(true)
	case reflect.Int, reflect.Int8, reflect.Int16, reflect.Int32, reflect.Int64:
		v.SetInt(7)
	case reflect.Uint, reflect.Uint8, reflect.Uint16, reflect.Uint32, reflect.Uint64:
		v.SetUint(7)
	case reflect.Float32, reflect.Float64:
		v.SetFloat(0.5)
	}
}
