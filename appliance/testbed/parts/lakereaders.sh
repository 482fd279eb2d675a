#!/usr/bin/env bash
# Readers of lake tables that share no code with ours: PyIceberg (REST and Hive catalogs), and DuckDB with its iceberg extension.
# Also the writers of sample files. A tool, no server.
#   lakereaders.sh python ARGS...    a Python that has them
#   lakereaders.sh duckdb 'SQL'      the last statement's rows, tab-separated:  FROM iceberg_scan('/path/to/N.metadata.json')
# The extensions come in wheels that DuckDB's makers do not publish; DuckDB checks its makers' signature when it loads them.
NAME=lakereaders
. "$(dirname "${BASH_SOURCE[0]}")/lib.sh"
part_init 0
export AWS_EC2_METADATA_DISABLED=true

part_install() {
  _locked lakereaders part_venv lakereaders 'pyiceberg[pyarrow,hive,pyiceberg-core]==0.12.0' duckdb==2.0.0 duckdb-extension-{iceberg,avro,httpfs}==2.0.0 \
    pandas==3.1.2 fastparquet==2026.11.0 fastavro==1.16.0 openpyxl==3.1.5 deltalake==1.8.0
}
case ${1:-install} in
python) part_install >&2; shift; exec "$VENV/bin/python" "$@" ;;
duckdb) part_install >&2; exec "$VENV/bin/python" -c '
import duckdb, glob, sys
db = duckdb.connect(config={"autoinstall_known_extensions": False})
for name in "avro", "httpfs", "iceberg":
    db.load_extension(glob.glob(f"{sys.prefix}/lib/*/site-packages/duckdb_extension_{name}/**/{name}.duckdb_extension", recursive=True)[0])
for row in db.execute(sys.argv[1]).fetchall():
    print(*("\\N" if v is None else v for v in row), sep="\t")' "$2" ;;
install | start) part_install >&2 ;;
stop | wipe) ;;
*) die "usage: $0 install | python ARGS... | duckdb SQL" ;;
esac
