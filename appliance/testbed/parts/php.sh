#!/usr/bin/env bash
# PHP with Debian's Roundcube and MediaWiki, and drivers for PostgreSQL and MySQL: applications to migrate.
# A tool, no server.
#   php.sh php ARGS...    PHP's command line
NAME=php
. "$(dirname "${BASH_SOURCE[0]}")/lib.sh"
part_init 0

part_install() {
  # Roundcube's package would set up a database and a web server.
  [ -d /usr/share/roundcube ] || _locked apt debconf-set-selections <<S
roundcube-core roundcube/dbconfig-install boolean false
roundcube-core roundcube/reconfigure-webserver multiselect
roundcube-core roundcube/restart-webserver boolean false
S
  part_apt php-cli php-mysql php-pgsql roundcube-core roundcube-mysql roundcube-pgsql mediawiki
}
case ${1:-install} in
php) part_install >&2; exec "$@" ;;
install | start) part_install >&2 ;;
stop | wipe) ;;
*) die "usage: $0 install | php ARGS..." ;;
esac
