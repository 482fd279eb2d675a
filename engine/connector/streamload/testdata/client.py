"""Loads db.vendor with the client of Apache Doris."""
import sys

from pydoris.doris_client import DorisClient

client = DorisClient(*sys.argv[1].split(":"), *sys.argv[2:])
client.options.set_label("first")
assert client.write("db", "vendor", "1,1\n2,2\n9,9")
assert not client.write("db", "vendor", "8,the label is taken")
client.options.set_auto_uuid_label()
assert not client.write("db", "vendor", "7,7\n\\N,no key")
client.options.set_json_format().set_option("hidden_columns", "__DORIS_DELETE_SIGN__")
assert client.write("db", "vendor", '{"id":3,"name":"3","__DORIS_DELETE_SIGN__":0}\n{"id":9,"__DORIS_DELETE_SIGN__":1}')
client.options.set_auto_uuid_label().set_option("two_phase_commit", "true")
assert client.write("db", "vendor", '{"id":6,"name":"never committed"}')
