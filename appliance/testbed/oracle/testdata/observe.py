"""Describes the outputs of jobs as their consumers see them.

Input: {job: {"format": name, "files": {name: base64}}}. Output: {job: {aspect: text}}. An aspect is a column, with its type and its
values in all rows, or something else in parentheses. Numbers of JSON keep their spelling.
"""
import base64
import csv
import io
import json
import re
import sys
from xml.etree import ElementTree

import openpyxl
import pyarrow.orc
import pyarrow.parquet


class Spelled(str):
    """A text that is shown without quotes."""

    def __repr__(self):
        return str(self)


def parse(text):
    return json.loads(text, parse_float=Spelled, parse_int=Spelled)


def add_row(seen, row):
    for name, value in row.items():
        seen.setdefault(name, []).append(repr(value))


def add_table(seen, names, rows):
    add_row(seen, {'(columns)': Spelled(' '.join(names))})
    for row in rows:
        add_row(seen, dict(zip(names, row, strict=True)))


def add_objects(seen, rows):
    add_table(seen, list(rows[0]), [row.values() for row in rows])


def read_lines(seen, data):
    add_row(seen, {'(lines)': data.decode().splitlines()})


def read_text(seen, data):
    header, *rows = [line.split('\x01') for line in data.decode().splitlines()]
    add_table(seen, header, rows)


def read_csv(seen, data):
    header, *rows = csv.reader(io.StringIO(data.decode()))
    add_table(seen, header, rows)


def read_json(seen, data):
    add_objects(seen, [parse(line) for line in data.splitlines()])


def read_xml(seen, data):
    root = ElementTree.fromstring(data)
    add_row(seen, {'(tags)': [root.tag, root[0].tag]})
    for row in root:
        add_row(seen, {field.tag: field.text for field in row})


def read_excel(seen, data):
    header, *rows = openpyxl.load_workbook(io.BytesIO(data)).active.values
    add_table(seen, header, [[plain(value) for value in row] for row in rows])


def plain(value):
    if isinstance(value, dict):
        return {name: plain(member) for name, member in value.items()}
    if isinstance(value, float) and value.is_integer():
        return int(value)
    return Spelled(value.isoformat()) if hasattr(value, 'isoformat') else value


def add_arrow(seen, table):
    for field in table.schema:
        add_row(seen, {field.name: Spelled(re.sub(r"(?<=list<)\w+: | \('\w+'\)", '', str(field.type)))})
    add_objects(seen, [plain(row) for row in table.to_pylist()])


def read_parquet(seen, data):
    add_arrow(seen, pyarrow.parquet.ParquetFile(io.BytesIO(data)).read())


def read_orc(seen, data):
    add_arrow(seen, pyarrow.orc.ORCFile(io.BytesIO(data)).read())


def stored(value, declared):
    """Returns the text of a value without what only its type adds. The client's session is in the engines' time zone."""
    if declared == 'bit(1)':
        return value.removeprefix('0x0')
    if re.match('decimal|numeric|datetime|time', declared):
        value = re.sub(r'\+\d\d$', '', value)
        return value.rstrip('0').rstrip('.') if '.' in value else value
    return value


def read_table(seen, files):
    types = dict(line.split('\t') for line in files['columns'].decode().splitlines())
    seen['(types)'] = list(types.values())
    rows = [line.split('\t') for line in files['rows'].decode().splitlines()]
    add_table(seen, list(types), [[stored(value, declared) for value, declared in zip(row, types.values())] for row in rows])


def add_change(seen, change):
    if 'payload' in change:
        for field in change['schema']['fields'][0]['fields']:
            seen.setdefault(field['field'], [f"{field['type']} {field.get('name', '')}"])
        change = change['payload']
    seen['(envelope)'] = [' '.join(sorted(change)), ' '.join(sorted(change.get('source', {})))]
    add_row(seen, {'(operations)': change.get('op') or change.get('type') or change.get('op_type')})
    for part in 'before', 'after', 'data':
        rows = change.get(part) or []
        if rows:
            seen['(row)'] = [type(rows).__name__]
        for row in rows if isinstance(rows, list) else [rows]:
            add_row(seen, row)


def read_topic(seen, form, names, data):
    for message in json.loads(data):
        key, value = [part and base64.b64decode(part) for part in (message['Key'], message['Value'])]
        add_row(seen, {'(keys)': key and Spelled(key.decode())})
        if value is None:
            add_row(seen, {'(operations)': 'tombstone'})
        elif form == 'avro':
            add_row(seen, {'(bytes)': Spelled(value.hex())})
        elif form == 'text':
            add_row(seen, dict(zip(names, value.decode().split(','), strict=True)))
        elif form == 'json':
            add_row(seen, parse(value))
        else:
            add_change(seen, parse(value))


def observe(form, names, files):
    if 'error' in files:
        return {'(failure)': ['fails']}
    seen = {}
    if 'columns' in files:
        read_table(seen, files)
    elif 'messages' in files:
        read_topic(seen, form.removeprefix('kafka_'), names, files['messages'])
    else:
        for name, data in sorted(files.items()):
            add_row(seen, {'(files)': Spelled(re.sub(r'T_\d+_[0-9a-f]+(_\d+)+', 'TRANSACTION', name))})
            globals()['read_' + form](seen, data)
    return seen


def main():
    result = {}
    for job, output in json.load(sys.stdin).items():
        files = {name: base64.b64decode(data or '') for name, data in output['files'].items()}
        try:
            seen = observe(output['format'], output['columns'], files)
        except Exception as error:
            raise RuntimeError(f'cannot read the output of {job}') from error
        result[job] = {aspect: ' | '.join(values) for aspect, values in seen.items()}
    json.dump(result, sys.stdout)


main()
