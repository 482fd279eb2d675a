// Package pymongo lets tests read and write MongoDB with a client that shares no code with the connector.
package pymongo

import (
	"cmp"
	"encoding/json"
	"errors"
	"os/exec"
	"strings"
	"sync"
	"testing"
)

// interpreter runs each line of its input, a JSON string, as a script.
const interpreter = `
import base64, contextlib, datetime, decimal, io, json, random, sys, traceback, uuid, bson, pymongo
from bson import *
from bson import json_util
from bson.raw_bson import RawBSONDocument
client = pymongo.MongoClient(sys.argv[1], tz_aware=True, datetime_conversion="DATETIME_AUTO", serverSelectionTimeoutMS=120000)
db = client[sys.argv[2]]
def stored(collection):
    return [d.raw for d in collection.with_options(CodecOptions(RawBSONDocument)).find().sort("_id")]
for _line in sys.stdin:
    _out, _failure = io.StringIO(), ""
    try:
        with contextlib.redirect_stdout(_out):
            exec(json.loads(_line))
    except Exception:
        _failure = traceback.format_exc()[-3000:]
    print(json.dumps([_out.getvalue(), _failure]), flush=True)`

// Session is a Python process whose variables last from one script to the next. client and db are connected, and stored(collection) returns
// the bytes of all documents. It is safe for concurrent use.
type Session struct {
	t   testing.TB
	mu  sync.Mutex
	in  *json.Encoder
	out *json.Decoder
}

// Open starts a session that lasts until the test ends. env has the variables of the part mongodb.
func Open(t testing.TB, env map[string]string, database string) *Session {
	c := exec.CommandContext(t.Context(), env["MONGODB_PYTHON"], "-c", interpreter, env["MONGODB_URL"], database)
	in, failed := c.StdinPipe()
	out, err := c.StdoutPipe()
	if err := cmp.Or(failed, err, c.Start()); err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = c.Wait() })
	return &Session{t: t, in: json.NewEncoder(in), out: json.NewDecoder(out)}
}

// Try runs a script, and returns what it prints.
func (s *Session) Try(script string) (string, error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	var reply [2]string
	err := cmp.Or(s.in.Encode(script), s.out.Decode(&reply))
	if reply[1] != "" {
		err = errors.New(reply[1])
	}
	return strings.TrimSpace(reply[0]), err
}

// Run is Try that ends the test after an exception.
func (s *Session) Run(script string) string {
	s.t.Helper()
	out, err := s.Try(script)
	if err != nil {
		s.t.Fatal(err)
	}
	return out
}
