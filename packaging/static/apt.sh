#!/usr/bin/env bash
# apt.sh ARCH FOLDER WORD...: apt-get for the packages and sources of that architecture, from the Debian mirrors of this
# host. Its lists are in FOLDER, so it needs no root, and the host gets no source lists and no second architecture.
set -euo pipefail
arch=$1 folder=$(realpath -m "$2")
shift 2

# Those of the release that this host runs, with its updates.
mirrors() {
    local release
    release=$(sed -n 's/^VERSION_CODENAME=//p' /etc/os-release)
    # shellcheck disable=SC2016 # apt fills these in.
    apt-get indextargets --format '$(REPO_URI) $(CODENAME)' 'Created-By: Packages' 'Origin: Debian' 'Component: main' |
        sort -u | grep -E " $release(-updates|-security)?\$"
}

if [[ $1 == update ]]; then
    mkdir -p "$folder/lists/partial"
    if ! mirrors | sed 's/.*/deb & main\ndeb-src & main/' >"$folder/sources.list"; then
        echo "apt knows no mirror of Debian: run this on Debian 12 or 13, after \`apt-get update\`" >&2
        exit 1
    fi
    set -- "$@" --error-on=any
fi
exec apt-get -qq -o "Dir::Etc::SourceList=$folder/sources.list" -o Dir::Etc::SourceParts=- \
    -o "Dir::State::Lists=$folder/lists" -o Dir::State::Status=/dev/null -o "Dir::Cache=$folder" \
    -o "APT::Architecture=$arch" -o "APT::Architectures=$arch" -o APT::Sandbox::User=root "$@"
