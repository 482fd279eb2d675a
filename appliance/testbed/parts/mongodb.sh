#!/usr/bin/env bash
# MongoDB from conda-forge, with a login, as a replica set of one member, so with change streams and transactions.
# MONGODB_OPLOG_MB is the size of the oplog, which is truncated at each checkpoint of the storage engine.
NAME=mongodb
. "$(dirname "${BASH_SOURCE[0]}")/lib.sh"
part_init 27117
PW=parts-secret

part_install() {
  part_conda mongodb-8.3 mongodb=8.3
  _locked pymongo part_venv pymongo 'pymongo>=4.21,<5'   # conda-forge has no mongosh
}
part_start() {
  need_ports "$PORT"
  mkdir -p "$DATA/db"
  (umask 077; echo partsreplicasetkey >"$DATA/key")
  part_spawn mongod - "$CONDA/bin/mongod" --replSet parts --bind_ip 127.0.0.1 --port "$PORT" --dbpath "$DATA/db" --nounixsocket \
    --keyFile "$DATA/key" --oplogSize "${MONGODB_OPLOG_MB:-2000}" ${MONGODB_OPLOG_MB:+--syncdelay 1} \
    --wiredTigerCacheSizeGB 0.5 --setParameter diagnosticDataCollectionEnabled=false
  part_wait mongod 120 port_open "$PORT"   # cheaper than starting Python again and again
  part_wait mongod 120 "$VENV/bin/python" -c '
import sys, pymongo
me, password = sys.argv[1:]
def admin(**login):
    return pymongo.MongoClient(me, directConnection=True, serverSelectionTimeoutMS=2000, **login).admin
anonymous = admin()
if "setName" not in anonymous.command("hello"):
    anonymous.command("replSetInitiate", {"_id": "parts", "members": [{"_id": 0, "host": me}]})
if not anonymous.command("hello")["isWritablePrimary"]:
    sys.exit(1)
try:
    admin(username="parts", password=password).command("ping")
except pymongo.errors.OperationFailure:
    anonymous.command("createUser", "parts", pwd=password, roles=["root"])' "127.0.0.1:$PORT" "$PW"
}
part_env() {
  ex MONGODB_ADDR "127.0.0.1:$PORT"; ex MONGODB_USER parts; ex MONGODB_PASSWORD "$PW"
  ex MONGODB_URL "mongodb://parts:$PW@127.0.0.1:$PORT"; ex MONGODB_PYTHON "$PARTS_CACHE/pymongo/bin/python"
}
part_main "$@"
