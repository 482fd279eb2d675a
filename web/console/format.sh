#!/usr/bin/env bash
# format.sh --write | --check: runs Prettier on the TypeScript files that are new or changed since the commit below.
# The other files keep their layout, and with it their history, until someone edits them.
set -euo pipefail
cd "$(dirname "$0")"
since=de7076621b0e

git cat-file -e "$since" || { echo "format.sh needs the repository's history: run git fetch --unshallow" >&2; exit 1; }
{
  git diff -z --name-only --relative --diff-filter=d "$since" -- '*.ts' '*.tsx'
  git ls-files -z --others --exclude-standard '*.ts' '*.tsx'
} | xargs -0 -r node_modules/.bin/prettier "$@" || { echo "run make format" >&2; exit 1; }
