#!/usr/bin/env bash
# archive.sh WORK FILE.tar.gz: packs the programs that tools/release.sh has built in WORK, with all that a host needs.
# The same files give the same bytes: the archive has no owners, and one time for all.
set -euo pipefail
work=$1 archive=$2
name=$(basename "$archive" .tar.gz)
folder=$work/archive/$name

rm -rf "$work/archive"
mkdir -p "$folder/systemd"
for program in bellwether bellwetherd; do
    "$RELEASE_CPU-linux-gnu-strip" -o "$folder/$program" "$work/programs/bin/$program"
done
cp README.md CHANGELOG.md LICENSE packaging/completion.bash packaging/static/{install.sh,NOTICE} "$folder"
cp -r docs configs "$RELEASE_SYSROOT/licences" "$folder"
cp packaging/{*.service,*.target,*.sysusers} "$folder/systemd"
sort "$RELEASE_SYSROOT/versions" >"$folder/VERSIONS"

# Debian's notices refer to these texts.
mkdir "$folder/licences/common-licenses"
cp /usr/share/common-licenses/{Apache-2.0,GPL-2,GPL-3,LGPL-2,LGPL-2.1,LGPL-3} "$folder/licences/common-licenses"

tar --create --directory "$work/archive" --format=gnu --sort=name --mtime="@$SOURCE_DATE_EPOCH" \
    --owner=0 --group=0 --numeric-owner --mode=u=rwX,go=rX,a-s --exclude '*.secret*' "$name" |
    gzip -9n >"$work/archive/packed"
mv "$work/archive/packed" "$archive"
