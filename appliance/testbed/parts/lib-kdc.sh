# A Kerberos realm that belongs to one part.
REALM=PARTS
export KRB5_CONFIG=$DATA/krb5.conf KRB5_KDC_PROFILE=$DATA/kdc.conf

kdc_install() { part_apt krb5-kdc krb5-admin-server krb5-user; }

# kdc_start PORT USER USER-OPTIONS SERVICE...: the keys are in $DATA/user.keytab and $DATA/server.keytab
kdc_start() {
  cat >"$DATA/krb5.conf" <<C
[libdefaults]
  default_realm = $REALM
  dns_lookup_kdc = false
  dns_lookup_realm = false
  rdns = false
  udp_preference_limit = 1
[realms]
  $REALM = {
    kdc = 127.0.0.1:$1
  }
C
  cat >"$DATA/kdc.conf" <<C
[kdcdefaults]
  kdc_listen = 127.0.0.1:$1
  kdc_tcp_listen = 127.0.0.1:$1
[realms]
  $REALM = {
    database_name = $DATA/kdc/principal
    key_stash_file = $DATA/kdc/stash
    acl_file = $DATA/kdc/acl
  }
C
  if [ ! -e "$DATA/kdc/principal" ]; then
    mkdir -p "$DATA/kdc"
    local p
    kdb5_util create -s -r $REALM -P parts-secret >"$LOG/kdb.log" 2>&1 || die "no realm, see $LOG/kdb.log"
    for p in "${@:4}"; do kadmin.local -q "addprinc -randkey $p" && kadmin.local -q "ktadd -k $DATA/server.keytab $p"; done >>"$LOG/kdb.log" 2>&1
    kadmin.local -q "addprinc -randkey $3 $2" >>"$LOG/kdb.log" 2>&1; kadmin.local -q "ktadd -k $DATA/user.keytab $2" >>"$LOG/kdb.log" 2>&1
  fi
  part_spawn kdc - krb5kdc -n
  part_wait kdc 10 port_open "$1"
}
