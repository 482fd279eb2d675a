#!/bin/sh
# deb calls this with remove, then perhaps purge; rpm with 0. Removal keeps configuration, state and
# logs; only purge deletes them. Backups stay, and so does the cluster key: their secrets are
# sealed with it. The user stays too, so that its number is not given to another.
set -e

# empty deletes what is in a directory, except what is mounted in it: other hosts may use that too.
empty() {
  find "$1" -xdev -mindepth 1 \( -type d -exec mountpoint -q {} \; \
    -exec echo "seikan: {} is a mount point; what is in it stays" \; -prune \) -o ! -type d -exec rm -f {} + >&2
  find "$1" -xdev -mindepth 1 -type d \( -exec mountpoint -q {} \; -prune -o -print0 \) |
    LC_ALL=C sort -rz | xargs -0r rmdir --ignore-fail-on-non-empty
}

# keys prints the default and the configured path of the cluster key, for the node and for each instance.
keys() {
  for dir in /etc/seikan /etc/seikan/instances/*; do
    echo "$dir/seikan-cluster.key"
    sed -nE "s/^[^#]*cluster-key-file[\"']? *: *[\"']?([^\"',}#]*[^\"',}#[:space:]]).*/\1/p" "$dir"/*.yaml 2>/dev/null |
      while IFS= read -r file; do
        case $file in
          /etc/seikan/* | /var/lib/seikan/*) echo "$file" ;;
          /*) ;; # a purge leaves it where it is
          *) echo "$dir/$file" ;;
        esac
      done
  done
}

# keep saves a key file, if it exists, beside those of other instances and earlier installations.
keep() {
  [ -f "$1" ] || return 0
  mkdir -p /var/backups
  [ -d /var/backups/seikan ] || mkdir -m 0700 /var/backups/seikan
  to=/var/backups/seikan/seikan-cluster.key
  if [ -e "$to" ] && ! cmp -s "$1" "$to"; then
    to=/var/backups/seikan/seikan-cluster-$(sha256sum <"$1" | cut -c1-8).key
  fi
  cmp -s "$1" "$to" || cp -p --remove-destination "$1" "$to"
  echo "seikan: backups need the cluster key, so $1 is saved as $to" >&2
}

if [ -d /run/systemd/system ]; then
  systemctl daemon-reload || true
fi
if [ "$1" = purge ]; then
  # Backups may be in any storage, and outlast their configuration. If a key cannot be saved, nothing is deleted.
  keys | while IFS= read -r key; do
    keep "$key"
    keep "$key.old"
  done
  rmdir /var/backups/seikan 2>/dev/null || true
  rm -f /etc/default/seikan /etc/profile.d/seatunnel.sh
  for dir in /var/lib/seikan /var/log/seikan /etc/seikan; do
    if [ -d "$dir" ]; then
      empty "$dir"
      if [ -n "$(ls -A "$dir")" ]; then
        echo "seikan: $dir stays, with what is left in it" >&2
      else
        rmdir "$dir" 2>/dev/null || echo "seikan: $dir is emptied; it is a mount point and stays" >&2
      fi
    fi
  done
fi
