#!/usr/bin/env bash
# archive.sh WORK FILE.tar.gz: packs the programs that tools/release.sh has built in WORK, and all that the docs name.
# The same files give the same bytes: the archive has no owners, and one time for all.
set -euo pipefail
work=$(realpath "$1") archive=$2
name=$(basename "$archive" .tar.gz)
folder=$work/archive/$name
scratch=$work/archive/scratch
version=$(sed -n 's/^project(bellwether VERSION \([0-9.]*\) .*/\1/p' CMakeLists.txt)

# These keep their paths, so that the links and the commands of the manual hold.
from_repository=(
    README.md CHANGELOG.md SECURITY.md LICENSE docs configs
    client/{examples,go,java,node,python}
    packaging/container
    tools/{chaos,lab}/*.py tools/chaos/*.{sh,md} tools/{lib,mesh,rotate_keys}.sh
)
left_out=('*.secret*' keys mesh.toml '.[a-z]*' __pycache__ '*.egg-info' build target node_modules)

# pack FOLDER NAME: prints FOLDER/NAME as a compressed archive.
pack() {
    tar --create --directory "$1" --format=gnu --sort=name --mtime="@$SOURCE_DATE_EPOCH" \
        --owner=0 --group=0 --numeric-owner --mode=u=rwX,go=rX,a-s "$2" | gzip -9n
}

add_programs() {
    local program
    for program in "$work"/programs/bin/bellwether*; do
        "$RELEASE_CPU-linux-gnu-strip" -o "$folder/${program##*/}" "$program"
    done
    cp packaging/completion.bash "$folder"
    packaging/standalone.sh packaging/static/install.sh >"$folder/install.sh"
    chmod +x "$folder/install.sh"
    mkdir "$folder/systemd"
    cp -r packaging/{*.service,*.target,*.sysusers,drop-ins,needrestart.conf,restarts.sh} "$folder/systemd"
}

add_manual() {
    tar --create "${left_out[@]/#/--exclude=}" "${from_repository[@]}" |
        tar --extract --directory "$folder" --no-same-owner
    chmod -R u=rwX,go=rX "$folder"
    # The archive has no source of the programs, so a link to it becomes plain text.
    find "$folder"/*.md "$folder/docs" -name '*.md' -exec sed -i -E \
        's,\[([^]]*)\]\((\.\./)*(node|page|protocol|tests|tools/(cli|lint|run))/[^)]*\),\1,g' {} +
}

# The README of the repository begins with a build and its tests, for which the archive has no source.
adapt_readme() {
    sed -i -e '/^\*\*See it\./r packaging/static/see_it.txt' \
        -e '/^\*\*See it\./,/^## /{/^## /!d}' \
        -e '/^export PATH=/s|/build/dev/bin||' "$folder/README.md"
}

# The pages come from --help, so programs of another architecture run in an emulator.
add_man_pages() {
    local programs=$folder program
    if [[ $RELEASE_CPU != "$(uname -m)" ]]; then
        programs=$scratch
        for program in bellwether bellwetherd bellwether-observe; do
            # -0: the usage line names the program as it was called, and must not have the path of this build.
            printf '#!/bin/sh\nexec qemu-%s -0 %s "%s" "$@"\n' "$RELEASE_CPU" "$program" "$folder/$program" \
                >"$programs/$program"
            chmod +x "$programs/$program"
        done
    fi
    packaging/man_pages.sh "$programs" "$version" "$folder/man"
}

# Each of these installs without a network and without a build. Go needs only its folder.
add_client_packages() {
    cp -r "$folder"/client/{python,java} "$scratch"
    (cd "$scratch/python" && /usr/bin/python3 -B -c 'import setuptools.build_meta as build; build.build_wheel("dist")')
    cp "$scratch"/python/dist/*.whl "$folder/client/python"
    cp "$("$scratch/java/build.sh")" "$folder/client/java"
    cp -r "$folder/client/node" "$scratch/package"
    rm -r "$scratch/package/test"
    pack "$scratch" package >"$folder/client/node/bellwether-client-$version.tgz"
}

add_licences() {
    cp -r packaging/static/NOTICE "$RELEASE_SYSROOT/licences" "$folder"
    sort "$RELEASE_SYSROOT/versions" >"$folder/VERSIONS"
    # Debian's notices refer to these texts.
    mkdir "$folder/licences/common-licenses"
    cp /usr/share/common-licenses/{Apache-2.0,GPL-2,GPL-3,LGPL-2,LGPL-2.1,LGPL-3} "$folder/licences/common-licenses"
}

rm -rf "$work/archive"
mkdir -p "$folder" "$scratch"
add_programs
add_manual
adapt_readme
add_man_pages
add_client_packages
add_licences
pack "$work/archive" "$name" >"$scratch/packed"
mv "$scratch/packed" "$archive"
