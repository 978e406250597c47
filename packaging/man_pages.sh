#!/usr/bin/env bash
# man_pages.sh PROGRAMS VERSION FOLDER: writes a man page for each program and subcommand, from its --help, and one
# for the configuration file.
set -euo pipefail
PATH=$1:$PATH version=$2 folder=$3
here=$(dirname "${BASH_SOURCE[0]}")

# help2man would join the lines of the examples, so they get a section of their own, line by line.
examples_begin='/^Examples\?:/'
escape_for_roff() { sed -e 's/\\/\\e/g' -e 's/-/\\-/g' -e "s/'/\\\\(aq/g" -e 's/^/\\\&/'; }
examples() {
    local lines
    lines=$(sed -n "$examples_begin,\$p" | sed -E '1s/^Examples?: *//; /^$/d; s/^  //' | escape_for_roff)
    [[ -z $lines ]] || printf '.SH EXAMPLES\n.nf\n%s\n.fi\n' "$lines"
}

# pages SECTION PROGRAM [SUBCOMMAND...]
pages() {
    local section=$1 command=${*:2} help summary subcommand
    local name=${command// /-}
    help=$($command --help)
    summary=${help%%$'\n'Usage:*} # --help wraps a long one.
    mkdir -p "$folder/man$section"
    {
        help2man --no-info --section="$section" --version-string="$version" --source="bellwether $version" \
            --help-option="--help | sed '$examples_begin,\$d'" --name="${summary//$'\n'/ }" "$command" |
            sed "s/^\.TH [^\"]*/.TH ${name^^} /; s/^$command \\\\- /$name \\\\- /"
        examples <<<"$help"
        printf '.SH "SEE ALSO"\n.BR bellwether (1),\n.BR mesh.toml (5),\n.BR bellwetherd (8)\n'
    } | gzip -9n >"$folder/man$section/$name.$section.gz"
    sed -n '/^Subcommands.*:$/I,/^$/s/^  \([a-z-]\+\) .*/\1/p' <<<"$help" | while read -r subcommand; do
        pages "$@" "$subcommand"
    done
}

pages 1 bellwether
pages 1 bellwether-observe
pages 8 bellwetherd
mkdir -p "$folder/man5"
"$here/config_page.py" "$version" <"$here/../configs/reference.toml" | gzip -9n >"$folder/man5/mesh.toml.5.gz"
