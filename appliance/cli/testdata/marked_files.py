"""marked_files.py SEED FOLDER writes small inputs with other programs' libraries, and prints what each has as a line of JSON.

Every value is a text that occurs nowhere else in its file. "plain" says that nothing in the file keeps a reader from delivering all.
"""
import csv
import datetime
import json
import os
import random
import shutil
import sys
import xml.etree.ElementTree as xml

import deltalake
import duckdb
import fastavro
import openpyxl
import pandas
import pyarrow as arrow
import pyarrow.orc
import pyarrow.parquet

draw = random.Random(int(sys.argv[1]))
os.chdir(sys.argv[2])


def words(n):
    return ["w%08x" % draw.getrandbits(32) for _ in range(n)]


def rows(width, least=2, most=6):
    return [[str(draw.randrange(10**7, 10**8))] + words(width - 1) for _ in range(draw.randint(least, most))]


def names(width):
    return ["id", "name", "city", "code", "note", "tag"][:width]


def objects(table):
    return [dict(zip(names(len(row)), row)) for row in table]


def has(path, *tables, plain=False, deleted=()):
    values = [value for table in tables for row in table for value in row]
    print(json.dumps({"path": path, "values": values, "plain": plain, "deleted": list(deleted)}))


def write_csv(path, lines):
    with open(path, "w", newline="") as file:
        csv.writer(file).writerows(lines)


def write_book(path, **sheets):
    book = openpyxl.Workbook()
    book.remove(book.active)
    for name, lines in sheets.items():
        sheet = book.create_sheet(name)
        sheet.sheet_state = "hidden" if name == "hidden" else "visible"
        for line in lines:
            sheet.append(line)
    book.save(path)


def write_parquet(path, column, **footer):
    pyarrow.parquet.write_table(arrow.table({"v": column}).replace_schema_metadata(footer), path)


def write_avro(path, kind, values):
    with open(path, "wb") as file:
        fastavro.writer(file, {"type": "record", "name": "row", "fields": [{"name": "v", "type": kind}]}, [{"v": v} for v in values])


def delimited():
    narrow, wide = rows(2, 1, 25), rows(6, 30, 60)
    titled = [["Report of the week"], [], names(6)] + wide
    two_tables = [names(2)] + narrow[:5] + [[]] + [names(6)] + wide
    write_csv("titled.csv", titled)
    has("titled.csv", wide, plain=True)
    write_csv("grown.csv", [names(2)] + narrow + [names(6)] + wide)
    has("grown.csv", narrow, wide)
    write_book("titled.xlsx", data=titled)
    has("titled.xlsx", wide, plain=True)
    write_book("stacked.xlsx", data=two_tables)
    has("stacked.xlsx", narrow[:5], wide)
    write_book("hidden.xlsx", data=[names(6)] + wide, hidden=[names(2)] + narrow)
    has("hidden.xlsx", narrow, wide)


def annotated():
    table = rows(2)
    remark, page = words(2)
    for path, attribute, value, unseen in [
        ("comment.xlsx", "comment", openpyxl.comments.Comment(remark, "author"), [remark]),
        ("link.xlsx", "hyperlink", "https://example.com/" + page, [page]),
        ("address.xlsx", "hyperlink", "mailto:" + table[0][1], []),
    ]:
        write_book(path, data=[names(2)] + table)
        book = openpyxl.load_workbook(path)
        setattr(book.active["B2"], attribute, value)
        book.save(path)
        has(path, table, [unseen], plain=not unseen)


def documents():
    first, second = rows(3), rows(2)
    members = [("rows", objects(first)), ("more", objects(second))]
    draw.shuffle(members)
    with open("two.json", "w") as file:
        json.dump(dict(members), file, indent=draw.choice([None, 2]))
    has("two.json", first, second)
    root = xml.Element("rows")
    for id, name, city in first:
        row = xml.SubElement(root, "row", id=id)
        xml.SubElement(row, "name", lang=city).text = name
    xml.ElementTree(root).write("plain.xml")
    has("plain.xml", first, plain=True)
    extra = words(1)
    spoil = draw.choice([lambda: root[0].set("name", extra[0]), lambda: root.set("by", extra[0]), lambda: setattr(root[0][0], "tail", extra[0])])
    spoil()
    xml.ElementTree(root).write("extra.xml")
    has("extra.xml", first, [extra])


def columnar():
    hours = draw.randint(25, 900)
    shifts = pandas.DataFrame({"v": pandas.to_timedelta([hours], unit="h")})
    shifts.to_parquet("time.parquet", engine="fastparquet")
    has("time.parquet", [["%d:00:00" % hours]])
    shifts.to_parquet("duration.parquet", engine="pyarrow")
    has("duration.parquet", [["%d:00:00" % hours]])
    pandas.DataFrame({"v": pandas.period_range("2024-01", periods=1, freq="M")}).to_parquet("period.parquet")
    has("period.parquet", [["2024-01"]])
    start = draw.randrange(10**7, 10**8)
    pandas.DataFrame({"v": words(2)}, index=pandas.RangeIndex(start, start + 2, name="id")).to_parquet("index.parquet")
    has("index.parquet", [[str(start)]])
    plain = rows(3)
    pandas.DataFrame(objects(plain)).to_parquet("plain.parquet")
    has("plain.parquet", plain, plain=True)
    duckdb.sql("COPY (SELECT INTERVAL 90 MINUTE AS v) TO 'interval.parquet'")
    has("interval.parquet", [["01:30:00"]])
    legacy = {"org.apache.spark.version": "3.5.0", "org.apache.spark.legacyDateTime": "", "org.apache.spark.timeZone": "UTC"}
    days = arrow.array([-719164, -141428], arrow.int32()).cast(arrow.date32())
    write_parquet("julian.parquet", arrow.ListArray.from_arrays([0, 2], days), **legacy)
    has("julian.parquet", [["0001-01-01", "1582-10-04"]], plain=True)
    nanos = draw.randrange(10**8, 10**9) // 10 * 10 + 1
    instants = arrow.table({"v": arrow.array([nanos], arrow.timestamp("ns"))})
    pyarrow.orc.write_table(instants, "nanos.orc")
    has("nanos.orc", [[str(nanos)]])
    pyarrow.parquet.write_table(instants, "int96.parquet", use_deprecated_int96_timestamps=True)
    has("int96.parquet", [[str(nanos)]])


def unions():
    kinds = [word.title() for word in words(2)]
    write_avro("records.avro", [{"type": "record", "name": k, "fields": [{"name": "amount", "type": "int"}]} for k in kinds],
               [(k, {"amount": 50}) for k in kinds])
    has("records.avro", [kinds], plain=True)
    write_avro("date.avro", ["string", {"type": "int", "logicalType": "date"}], [datetime.date(2024, 1, 31)])
    has("date.avro", [["2024-01-31"]])


def folders():
    table = rows(2, 3)
    deltalake.write_deltalake("delta", pandas.DataFrame(objects(table)))
    deltalake.DeltaTable("delta").delete("id = '%s'" % table[0][0])
    has("delta/", table[1:], deleted=table[0])
    shutil.make_archive("delta", "zip", base_dir="delta")
    has("delta.zip/delta/*.parquet", table[1:], deleted=table[0])
    deltalake.write_deltalake("parted", pandas.DataFrame(objects(table)).assign(day=1), partition_by=["day"])
    deltalake.DeltaTable("parted").delete("id = '%s'" % table[0][0])
    shutil.make_archive("parted", "zip", base_dir="parted")
    has("parted.zip/parted/day=1/", table[1:], deleted=table[0])
    os.makedirs("nested/_archive")
    write_csv("nested/1.csv", [names(2)] + table[1:])
    write_csv("nested/_archive/0.csv", [names(2)] + table[:1])
    has("nested/", table)


for family in delimited, annotated, documents, columnar, unions, folders:
    family()
sys.stdout.flush()
os._exit(0)  # the threads of deltalake may abort an orderly exit
