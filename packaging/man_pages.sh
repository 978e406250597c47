#!/usr/bin/env bash
# man_pages.sh PROGRAMS VERSION FOLDER: writes a man page for each program and subcommand, from its --help, and one
# for the configuration file.
set -euo pipefail
PATH=$1:$PATH version=$2 folder=$3
here=$(dirname "${BASH_SOURCE[0]}")

# pages SECTION PROGRAM [SUBCOMMAND...]
pages() {
    local section=$1 command=${*:2} help subcommand
    help=$($command --help)
    mkdir -p "$folder/man$section"
    "$here/help_page.py" "$command" "$section" "$version" <<<"$help" |
        gzip -9n >"$folder/man$section/${command// /-}.$section.gz"
    sed -n '/^Subcommands.*:$/I,/^$/s/^  \([a-z-]\+\) .*/\1/p' <<<"$help" | while read -r subcommand; do
        pages "$@" "$subcommand"
    done
}

pages 1 bellwether
pages 1 bellwether-observe
pages 8 bellwetherd
mkdir -p "$folder/man5"
"$here/config_page.py" "$version" <"$here/../configs/reference.toml" | gzip -9n >"$folder/man5/mesh.toml.5.gz"
