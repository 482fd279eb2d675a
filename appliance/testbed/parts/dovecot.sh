#!/usr/bin/env bash
# Dovecot from Debian: an IMAP server at which Roundcube signs its users in. Every user has the same password.
NAME=dovecot
. "$(dirname "${BASH_SOURCE[0]}")/lib.sh"
part_init 20143

part_install() { part_apt dovecot-imapd; }
part_start() {
  need_ports "$PORT"
  install -d -o nobody -g nogroup "$DATA/mail"
  cat >"$DATA/dovecot.conf" <<S
base_dir = $DATA/base
state_dir = $DATA/state
log_path = $LOG/imap.log
protocols = imap
listen = 127.0.0.1
ssl = no
mail_location = maildir:~/Maildir
passdb {
  driver = static
  args = password=parts-secret
}
userdb {
  driver = static
  args = uid=nobody gid=nogroup home=$DATA/mail/%n
}
service anvil {
  chroot =
}
service imap-login {
  chroot =
  inet_listener imap {
    port = $PORT
  }
  inet_listener imaps {
    port = 0
  }
}
S
  part_spawn dovecot - /usr/sbin/dovecot -F -c "$DATA/dovecot.conf"
  part_wait dovecot 30 port_open "$PORT"
}
part_env() { ex DOVECOT_ADDR "127.0.0.1:$PORT"; ex DOVECOT_PASSWORD parts-secret; }
part_main "$@"
