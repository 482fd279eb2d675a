package builtin

// fromKafka is a job that prints the messages of topics.
func fromKafka(options string) string {
	return "env { dirty.max-count = 9 }\nsource { Kafka { bootstrap.servers = \"${broker}\", " + options + " } }\nsink { Console { } }"
}

const orderFields = `schema { fields { id = int, name = string } }`

func init() {
	var jobs []string
	for _, table := range []string{
		`topic = orders, start_mode = earliest, ` + orderFields,
		`topic = orders, start_mode = earliest, schema { fields { id = int } }`,
		`topic = "orders.*", pattern = true, ` + orderFields,
		`topic = orders, start_mode = timestamp, start_mode.timestamp = 915156000000, ` + orderFields,
		`topic = orders, start_mode = specific_offsets, start_mode.offsets { orders-0 = 1 }, ` + orderFields,
		`topic = orders, start_mode = earliest, message_columns { offset = o }, ` + orderFields,
		`topic = orders, start_mode = earliest, format = text, ` + orderFields,
		`topic = lines, start_mode = earliest, format = csv, ` + orderFields,
		`topic = values, start_mode = earliest, schema { fields { price = "decimal(9,1)", paid = boolean, name = string } }`,
		`topic = changes, start_mode = earliest, format = debezium_json, table_filter { }, ` + orderFields,
		`topic = orders, start_mode = earliest, format = avro, ` + orderFields,
		`topic = orders, start_mode = earliest, format = avro, schema_registry_url = "${service}/registry", schema_registry_user = ann`,
		`topic = orders, start_mode = earliest, format = protobuf, protobuf_schema = "` + peopleMessage + `"`,
		`topic = registered, start_mode = earliest, format = protobuf, protobuf_schema = "` + peopleMessage + `"`,
		`topic = compacted, start_mode = earliest, schema { fields { id = int }, primaryKey { name = pk, columnNames = [id] } }`,
		`topic = changes, start_mode = earliest, format = debezium_json, schema { fields { id = int, price = "decimal(8,2)" } }`,
	} {
		jobs = append(jobs, fromKafka(table), fromKafka("table_list = [ { "+table+" } ]"))
	}
	jobs = append(jobs, fromKafka(`topic = expired, start_mode = specific_offsets, start_mode.offsets { expired-0 = 0 }, `+orderFields))
	jobs = append(jobs, fromKafka(`topic = leaderless, start_mode = earliest, ignore_no_leader_partition = true, `+orderFields))
	trials["source Kafka"] = []trial{{jobs: jobs}}
}
