#!/usr/bin/env bash
# The browser that tests the console: $CHROMIUM, Debian's headless shell of Chromium, which root installs with a Chinese font,
# else an installed Chromium or Chrome, which take longer to open a window. Exports CHROMIUM. It runs nothing: each test starts its own.
NAME=browser
. "$(dirname "${BASH_SOURCE[0]}")/lib.sh"
part_init 0

found() { command -v "${CHROMIUM:-chromium-headless-shell}" || command -v chromium || command -v chromium-browser || command -v google-chrome; }
part_install() {
  if [ "$(id -u)" = 0 ] && command -v apt-get >/dev/null; then
    fc-list :lang=zh 2>/dev/null | grep . >/dev/null || part_apt fonts-noto-cjk fontconfig
    [ -n "${CHROMIUM:-}" ] || (part_apt chromium-headless-shell) || true # only Debian has it
  fi
  found >/dev/null || die "install Chromium or Chrome, or set CHROMIUM to its path"
}
part_start() { :; }
part_env() { ex CHROMIUM "$(found)"; }
part_main "$@"
