"""Writes meaning.parquet, which has the values of meaning.go: ../../parts/lakereaders.sh python meaning.py"""
from datetime import date, datetime
from decimal import Decimal
from uuid import UUID

import pyarrow as pa
import pyarrow.parquet as pq


def column(kind, parse, *texts):
    return pa.array([parse(text) for text in texts], kind)


at = datetime.fromisoformat
pq.write_table(pa.table({
    "id": [1, 2, 3],
    "m_decimal": column(pa.decimal128(12, 2), Decimal, "240.15", "99.95", "9.55"),
    "m_int64": [2**63 - 1, 2**63 - 2, -2**63],
    "m_date": column(pa.date32(), date.fromisoformat, "2024-02-29", "2024-03-01", "1969-12-31"),
    "m_local": column(pa.timestamp("ms"), at, "2024-03-01 12:00:00.123", "2024-03-10 02:30:00", "2024-11-03 01:30:00"),
    "m_micro": column(pa.timestamp("us"), at,
                      "2024-03-01 12:00:00.123456", "2024-03-01 12:00:00.123457", "2024-07-01 23:59:59.999999"),
    "m_instant": column(pa.timestamp("us", "Asia/Shanghai"), at,
                        "2024-03-01 02:00:00.123+08:00", "2024-11-03 13:30:00+08:00", "2024-11-03 14:30:00+08:00"),
    "m_uuid": column(pa.uuid(), lambda last: UUID("7d1f0c52-93ab-4e6d-8c21-5f0e9b3a47d" + last).bytes, "a", "b", "c"),
    "m_json": column(pa.json_(), str,
                     '{"to":{"city":"Oslo"},"n":1}', '{"to":{"city":"Zürich"},"n":2}', '{"to":{"city":"Lima"},"n":3}'),
    "m_array": pa.array([[10, 20, 30], [20], []], pa.list_(pa.int64())),
}), "meaning.parquet", store_schema=False)
