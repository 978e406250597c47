#!/usr/bin/env bash
# man_pages.sh PROGRAMS VERSION FOLDER: writes a man page for each program and subcommand, from its --help, and one
# for the configuration file.
set -euo pipefail
PATH=$1:$PATH version=$2 folder=$3
here=$(dirname "${BASH_SOURCE[0]}")

# pages SECTION PROGRAM [SUBCOMMAND...]
pages() {
    local section=$1 command=${*:2} help subcommand
    local name=${command// /-}
    help=$($command --help)
    mkdir -p "$folder/man$section"
    help2man --no-info --section="$section" --version-string="$version" --source="bellwether $version" \
        --name="${help%%$'\n'*}" "$command" |
        sed "s/^\.TH [A-Z]* /.TH ${name^^} /; s/^$command \\\\- /$name \\\\- /" |
        cat - <(printf '.SH "SEE ALSO"\n.BR bellwether (1),\n.BR mesh.toml (5),\n.BR bellwetherd (8)\n') |
        gzip -9n >"$folder/man$section/$name.$section.gz"
    sed -n '/^Subcommands:/I,/^$/s/^  \([a-z-]\+\) .*/\1/p' <<<"$help" | while read -r subcommand; do
        pages "$@" "$subcommand"
    done
}

pages 1 bellwether
pages 8 bellwetherd
mkdir -p "$folder/man5"
"$here/config_page.py" "$version" <"$here/../configs/reference.toml" | gzip -9n >"$folder/man5/mesh.toml.5.gz"
