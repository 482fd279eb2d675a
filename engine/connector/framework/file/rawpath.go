package file

import (
	"encoding/json"
	"strconv"
	"unicode/utf8"
)

// printable returns a path in a form that JSON keeps, even if the path is not UTF-8.
func printable(path string) string {
	if utf8.ValidString(path) {
		return path
	}
	return strconv.Quote(path)
}

// rawPath is a path in saved state. If it is not UTF-8, its JSON is an array with the bytes in Base64.
type rawPath string

func (p rawPath) MarshalJSON() ([]byte, error) {
	if utf8.ValidString(string(p)) {
		return json.Marshal(string(p))
	}
	return json.Marshal([1][]byte{[]byte(p)})
}

func (p *rawPath) UnmarshalJSON(data []byte) error {
	if data[0] != '[' {
		return json.Unmarshal(data, (*string)(p))
	}
	var raw [1][]byte
	err := json.Unmarshal(data, &raw)
	*p = rawPath(raw[0])
	return err
}
