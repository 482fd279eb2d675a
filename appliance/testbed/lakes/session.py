"""Runs the Python snippets that arrive as JSON lines, and answers each with what it has printed."""
import contextlib, glob, io, json, sys, traceback, urllib.parse, urllib.request

import duckdb
import pyarrow as pa
import pyarrow.parquet as pq
from pyiceberg.catalog import load_catalog
from pyiceberg.table import StaticTable

URL = sys.argv[1]
rest = URL and load_catalog(type="rest", uri=URL)
db = duckdb.connect(config={"autoinstall_known_extensions": False})
for name in "avro", "httpfs", "iceberg":
    db.load_extension(glob.glob(f"{sys.prefix}/lib/*/site-packages/duckdb_extension_{name}/**/{name}.duckdb_extension", recursive=True)[0])
db.execute("SET TimeZone = 'UTC'; SET enable_progress_bar = false")


def load(table):
    """table is a name in the REST catalog, or the location of a Hadoop table or a metadata file."""
    return StaticTable.from_metadata(table) if "/" in table else rest.load_table(table)


def java(action, table, **parameters):
    try:
        print(urllib.request.urlopen(f"{URL}/java/{action}?{urllib.parse.urlencode(dict(parameters, table=table))}").read().decode())
    except urllib.error.HTTPError as e:
        raise RuntimeError(e.read().decode()[:2000]) from None


def plain(value):
    if isinstance(value, bytes):
        return "\\x" + value.hex()
    return value.isoformat() if hasattr(value, "isoformat") else str(value)


def read(reader, table):
    if reader == "Java":
        return java("read", table)
    t = load(table)
    rows = t.scan().to_arrow() if reader == "PyIceberg" else db.sql(f"FROM iceberg_scan('{t.metadata_location}')").to_arrow_table()
    for row in rows.to_pylist(maps_as_pydicts="strict"):
        print(json.dumps(row, default=plain))


for line in sys.stdin:
    output, error = io.StringIO(), ""
    try:
        with contextlib.redirect_stdout(output):
            exec(json.loads(line), dict(globals()))
    except Exception:
        error = traceback.format_exc(-3)
    print(json.dumps({"output": output.getvalue(), "error": error}), flush=True)
