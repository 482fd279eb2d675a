#!/usr/bin/env bash
# A Samba domain controller of the Active Directory domain example.test, which serves only LDAP and LDAPS.
# Their ports are fixed, so SAMBA_PORT chooses an address on loopback instead.
NAME=samba
. "$(dirname "${BASH_SOURCE[0]}")/lib.sh"
part_init 20636
HOST=127.89.$((PORT / 256)).$((PORT % 256))
SUFFIX=DC=example,DC=test
PW=Parts-secret-1
part_install() { part_apt samba samba-ad-provision samba-dsdb-modules samba-vfs-modules openssl; }
provision() {
  samba-tool domain provision --quiet --configfile="$DATA/smb.conf" --server-role=dc --realm=EXAMPLE.TEST --domain=EXAMPLE \
    --host-name=dc --host-ip=127.0.0.1 --dns-backend=NONE --adminpass="$PW"
}
part_start() {
  port_free 636 "$HOST" || die "$HOST:636 is taken; set another SAMBA_PORT"
  mkdir -p "$DATA"/{private,state/sysvol,cache,lock}
  if [ ! -e "$DATA/cert.pem" ]; then
    openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -days 3650 -subj /CN=samba -addext "subjectAltName=IP:$HOST" \
      -keyout "$DATA/key.pem" -out "$DATA/cert.pem" 2>/dev/null
  fi
  cat >"$DATA/smb.conf" <<CONF
[global]
server role = active directory domain controller
server services = ldap
realm = EXAMPLE.TEST
workgroup = EXAMPLE
netbios name = DC
interfaces = $HOST/8
bind interfaces only = yes
private dir = $DATA/private
binddns dir = $DATA/state/dns
state directory = $DATA/state
cache directory = $DATA/cache
lock directory = $DATA/lock
pid directory = $DATA/lock
ncalrpc dir = $DATA/lock/rpc
log file = $LOG/tools.log
tls certfile = $DATA/cert.pem
tls keyfile = $DATA/key.pem
tls cafile =
# The file system may lack extended attributes.
vfs objects = dfs_samba4 acl_xattr xattr_tdb
[sysvol]
path = $DATA/state/sysvol
[netlogon]
path = $DATA/state/sysvol/example.test/scripts
CONF
  [ -e "$DATA/private/sam.ldb" ] || part_template "$(/usr/sbin/samba --version)" provision private state
  part_spawn samba - /usr/sbin/samba --foreground --no-process-group --debug-stdout --model=single --configfile="$DATA/smb.conf"
  part_wait samba 60 port_open 636 "$HOST"
}
part_env() {
  ex SAMBA_URL "ldaps://$HOST"
  ex SAMBA_CA "$DATA/cert.pem"
  ex SAMBA_SUFFIX "$SUFFIX"
  ex SAMBA_ADMIN "CN=Administrator,CN=Users,$SUFFIX"
  ex SAMBA_PASSWORD "$PW"
}
part_main "$@"
