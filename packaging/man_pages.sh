#!/usr/bin/env bash
# man_pages.sh PROGRAMS VERSION FOLDER: writes a man page for each program and subcommand, from its --help.
set -euo pipefail
PATH=$1:$PATH version=$2 folder=$3

# pages SECTION PROGRAM [SUBCOMMAND...]
pages() {
    local section=$1 command=${*:2} help subcommand
    local name=${command// /-}
    help=$($command --help)
    mkdir -p "$folder/man$section"
    help2man --no-info --section="$section" --version-string="$version" --source="bellwether $version" \
        --name="${help%%$'\n'*}" "$command" |
        sed "s/^\.TH [A-Z]* /.TH ${name^^} /; s/^$command \\\\- /$name \\\\- /" |
        gzip -9n >"$folder/man$section/$name.$section.gz"
    sed -n '/^Subcommands:/I,/^$/s/^  \([a-z-]\+\) .*/\1/p' <<<"$help" | while read -r subcommand; do
        pages "$@" "$subcommand"
    done
}

pages 1 bellwether
pages 8 bellwetherd
