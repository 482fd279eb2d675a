package postgrescdc

import "testing"

func TestAnArrayWithAnEmptyQueryIsConvertedByElement(t *testing.T) {
	const (
		header = "\x00\x00\x00\x01" + "\x00\x00\x00\x01" + "\x00\x00\x0e\x1f" + "\x00\x00\x00\x03" + "\x00\x00\x00\x01"
		query  = "\x00\x00\x00\x01\x01\x00\x00a b\x00"
		null   = "\xff\xff\xff\xff"
	)
	array := []byte(header + "\x00\x00\x00\x0b" + query + null + "\x00\x00\x00\x04" + emptyQuery)
	err := convertQueries(&array, func(queries []unconverted) error {
		if len(queries) != 1 || string(*queries[0].value) != query {
			t.Fatalf("the server gets %d queries, the first of which is %q", len(queries), *queries[0].value)
		}
		*queries[0].value = []byte("'a b'")
		return nil
	})
	if want := `{"'a b'",NULL,""}`; err != nil || string(array) != want {
		t.Errorf("got %q, want %s; error %v", array, want, err)
	}
}
