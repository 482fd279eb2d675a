package messages

import (
	"strings"
	"testing"

	"seikan/engine/format/formattest"
	"seikan/engine/plugin"
	"seikan/engine/record"
)

// sample is a message whose column "at" has the time 2023-11-14 22:13:20.
type sample struct {
	options, declared, message string
	instant                    bool // in UTC
}

func avroOf(typ string) string {
	return `avro_schema = """{"type":"record","name":"e","fields":[{"name":"at","type":` + typ + `}]}"""`
}

func connectRow(typ, name string) string {
	return `{"field":"after","type":"struct","fields":[{"field":"at","type":"` + typ + `","name":"` + name + `"}]}`
}

func connectOf(name string) string {
	return `{"schema":` + connectRow("int64", name) + `,"payload":{"at":1700000000000}}`
}

func debeziumOf(typ, name, value string) string {
	return `{"schema":{"type":"struct","fields":[` + connectRow(typ, name) + `]},"payload":{"op":"c","after":{"at":` + value + `}}}`
}

const (
	avroInstant  = `{"type":"long","logicalType":"timestamp-millis"}`
	avroMillis   = "\x80\xa0\xab\xfe\xf9\x62"
	protoSchema  = `protobuf_schema = """syntax = "proto3"; import "google/protobuf/timestamp.proto"; message E { google.protobuf.Timestamp at = 1; }"""`
	protoSeconds = "\x0a\x06\x08\x80\xe2\xcf\xaa\x06"
	connectStamp = "org.apache.kafka.connect.data.Timestamp"
	zoned        = "2023-11-15T06:13:20+08:00"
	zonedRow     = `{"at":"` + zoned + `"}`
)

var samples = map[string][]sample{
	"json": {{"", "timestamp_tz", zonedRow, true}, {"", "timestamp", `{"at":"2023-11-14T22:13:20"}`, false}},
	"text": {{"", "timestamp_tz", zoned, true}},
	"csv":  {{"", "timestamp_tz", zoned, true}},
	"avro": {
		{avroOf(avroInstant), "", avroMillis, true},
		{avroOf(avroInstant), "timestamp", avroMillis, true},
		{avroOf(avroInstant), "timestamp_tz", avroMillis, true},
		{avroOf(`["null",{"type":"array","items":` + avroInstant + `}]`), "", "\x02\x02" + avroMillis + "\x00", true},
		{avroOf(`{"type":"long","logicalType":"local-timestamp-millis"}`), "", avroMillis, false},
		{avroOf(`{"type":"long","connect.name":"io.debezium.time.Timestamp"}`), "", avroMillis, false},
		{"", "timestamp", "\x02" + avroMillis, false},
	},
	"protobuf": {{protoSchema, "", protoSeconds, true}, {protoSchema, "timestamp", protoSeconds, true}},
	"debezium_json": {
		{"", "", debeziumOf("string", "io.debezium.time.ZonedTimestamp", `"`+zoned+`"`), true},
		{"", "", debeziumOf("int64", connectStamp, "1700000000000"), false},
	},
	"canal_json":   {{"", "timestamp_tz", `{"type":"INSERT","data":[` + zonedRow + `]}`, true}},
	"maxwell_json": {{"", "timestamp_tz", `{"type":"insert","data":` + zonedRow + `}`, true}},
	"ogg_json":     {{"", "timestamp_tz", `{"op_type":"I","after":` + zonedRow + `}`, true}},
	"compatible_kafka_connect_json": {
		{"", "", connectOf(connectStamp), true},
		{"", "", connectOf("io.debezium.time.Timestamp"), false},
	},
	"compatible_debezium_json": nil, // it has only texts
}

func (s sample) reading(t *testing.T, f plugin.MessageFormat, job plugin.Job) plugin.MessageReading {
	opts := formattest.Options(t, f.ReadOptions(), s.options)
	var schema *record.Schema
	var err error
	if s.declared != "" {
		schema = formattest.Schema(t, "at "+s.declared)
	} else if inferrer, ok := f.(plugin.MessageInferrer); ok {
		if schema, err = inferrer.Infer(t.Context(), job, opts, "t", []plugin.Message{{Value: []byte(s.message)}}); err != nil {
			t.Fatal(err)
		}
	}
	r, err := f.Reading(t.Context(), job, opts, schema, "t")
	if err != nil {
		t.Fatal(err)
	}
	return r
}

// P11
func TestEveryFormatTellsInstantsFromLocalTimes(t *testing.T) {
	t.Parallel()
	for _, f := range All() {
		own, listed := samples[f.Name()]
		if !listed {
			t.Errorf("%s has no samples", f.Name())
		}
		for i, s := range own {
			r := s.reading(t, f, plugin.Job{})
			c := r.Schema().Columns[0]
			instant := c.Type.Kind == record.TimestampTZ || c.Zone == record.PlainUTC
			if row := formattest.Decode(t, r, s.message)[0]; instant != s.instant || !strings.Contains(row, `"2023-11-14T22:13:20`) {
				t.Errorf("%s, sample %d: got %s, instant: %t", f.Name(), i, row, instant)
			}
			if s.reading(t, f, plugin.Job{OldestRelease: "0.3.0"}).Schema().Columns[0].Zone != nil {
				t.Errorf("%s, sample %d: there is a zone during a rolling upgrade", f.Name(), i)
			}
		}
	}
}
