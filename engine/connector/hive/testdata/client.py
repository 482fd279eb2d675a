"""An independent client of Hive tables: PyIceberg's generated Thrift code and pyarrow.

It evaluates one JSON-encoded expression per line, and answers each with one JSON string.
"""
import base64, datetime, decimal, glob, json, os, sys, traceback

import pyarrow as pa, pyarrow.orc, pyarrow.parquet
from hive_metastore.ThriftHiveMetastore import Client
from hive_metastore.ttypes import *
from thrift.protocol.TBinaryProtocol import TBinaryProtocol
from thrift.transport import TSocket, TTransport

IO = "org.apache.hadoop.hive.ql.io."
FORMATS = {
    "text": ("org.apache.hadoop.mapred.TextInputFormat", IO + "HiveIgnoreKeyTextOutputFormat", "org.apache.hadoop.hive.serde2.lazy.LazySimpleSerDe"),
    "csv": ("org.apache.hadoop.mapred.TextInputFormat", IO + "HiveIgnoreKeyTextOutputFormat", "org.apache.hadoop.hive.serde2.OpenCSVSerde"),
    "parquet": (IO + "parquet.MapredParquetInputFormat", IO + "parquet.MapredParquetOutputFormat", IO + "parquet.serde.ParquetHiveSerDe"),
    "orc": (IO + "orc.OrcInputFormat", IO + "orc.OrcOutputFormat", IO + "orc.OrcSerde"),
}
KEEP_STATISTICS = EnvironmentContext({"DO_NOT_UPDATE_STATS": "true"})


def fields(text):
    return [FieldSchema(*column.split()) for column in text.split(", ") if column]


def storage(columns, format, serde={}, **more):
    reader, writer, library = FORMATS[format]
    return StorageDescriptor(cols=columns, inputFormat=reader, outputFormat=writer, serdeInfo=SerDeInfo(None, library, serde), **more)


def create(name, columns="id bigint, name string", keys="", format="parquet", kind="MANAGED_TABLE", parameters={}, **more):
    hms.create_table(Table(name, "default", sd=storage(fields(columns), format, **more), partitionKeys=fields(keys), tableType=kind, parameters=parameters))


def table(name):
    return hms.get_table_req(GetTableRequest(*("default." + name).split(".")[-2:])).table


def like(name, other):
    t = table(other)
    t.tableName, t.sd.location = name, None
    hms.create_table(t)


def relocate(name, location):
    t = table(name)
    t.sd.location = location
    hms.alter_table_with_environment_context("default", name, t, KEEP_STATISTICS)


def directory(owner):
    return owner.sd.location.removeprefix("file:")


def add(name, values, format="parquet", parameters={}, **more):
    return directory(hms.add_partition(Partition(values, "default", name, sd=storage(table(name).sd.cols, format, **more), parameters=parameters)))


def names(name):
    return " ".join(sorted(hms.get_partition_names("default", name, -1)))


def partitions(name):
    t = table(name)
    return hms.get_partitions(t.dbName, t.tableName, -1) if t.partitionKeys else [t]


def files(name):
    return [path for p in partitions(name) for path in glob.glob(glob.escape(directory(p)) + "/*")]


def spell(value):
    if isinstance(value, bytes):
        return base64.b64encode(value).decode()
    return value.isoformat() if isinstance(value, datetime.date) else f"<{value:f}>"


def read(path):
    data = pa.orc.read_table(path) if path.endswith(".orc") else pa.parquet.ParquetFile(path, coerce_int96_timestamp_unit="us").read()
    for row in data.to_pylist(maps_as_pydicts="strict"):
        if row.get("c_instant"):  # these columns of the contract suite lose their spelling in Python
            row.update(c_instant=row["c_instant"].isoformat() + "Z", c_float=round(row["c_float"], 6), c_vector=[round(v, 6) for v in row["c_vector"]])
        yield row


def rows(name):
    try:
        keys = [key.name for key in table(name).partitionKeys]
    except NoSuchObjectException:
        return ""
    found = [row | dict(zip(keys, getattr(p, "values", []))) for p in partitions(name) for path in glob.glob(glob.escape(directory(p)) + "/*") for row in read(path)]
    return "\n".join(json.dumps(row, default=spell) for row in found).replace('"<', "").replace('>"', "")


transport = TTransport.TBufferedTransport(TSocket.TSocket("127.0.0.1", int(sys.argv[1])))
hms = Client(TBinaryProtocol(transport))
for line in sys.stdin:
    try:
        if not transport.isOpen():
            transport.close()
            transport.open()
        answer = str(eval("(" + json.loads(line) + ")"))
    except Exception:
        answer = traceback.format_exc()
    print(json.dumps(answer), flush=True)
