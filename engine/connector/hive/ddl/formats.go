package ddl

import (
	"fmt"

	"seikan/engine/connector/hive/metastore"
)

// The supported storage formats, named as in file_format_type.
const (
	Text    = "text"
	Parquet = "parquet"
	ORC     = "orc"
)

const hiveIO = "org.apache.hadoop.hive.ql.io."

var classes = map[string]struct{ input, output, serde string }{
	Text:    {"org.apache.hadoop.mapred.TextInputFormat", hiveIO + "HiveIgnoreKeyTextOutputFormat", "org.apache.hadoop.hive.serde2.lazy.LazySimpleSerDe"},
	Parquet: {hiveIO + "parquet.MapredParquetInputFormat", hiveIO + "parquet.MapredParquetOutputFormat", hiveIO + "parquet.serde.ParquetHiveSerDe"},
	ORC:     {hiveIO + "orc.OrcInputFormat", hiveIO + "orc.OrcOutputFormat", hiveIO + "orc.OrcSerde"},
}

// FormatOf returns Text, Parquet or ORC, or an error that names the classes.
func FormatOf(s metastore.Storage) (string, error) {
	for format, c := range classes {
		if s.InputFormat == c.input && s.SerDe == c.serde {
			return format, nil
		}
	}
	return "", fmt.Errorf("the SerDe %s with the input format %s is not supported; only delimited text, Parquet and ORC are", s.SerDe, s.InputFormat)
}
