#!/usr/bin/env bash
# Builds the jar with a JDK alone.
set -euo pipefail
cd "$(dirname "${BASH_SOURCE[0]}")"

usage() {
    cat <<'END'
Usage: client/java/build.sh [--docs]

Builds client/java/target/bellwether-client-VERSION.jar. It needs a JDK 17 or later, and neither Maven nor a network.

  --docs  also build the jars with the sources and the Javadoc

Example: client/java/build.sh --docs
END
}

case $* in
    '' | --docs) ;;
    -h | --help) usage && exit 0 ;;
    *) usage >&2 && exit 2 ;;
esac

version=$(sed -n 's|^  <version>\(.*\)</version>$|\1|p' pom.xml)
name=target/bellwether-client-$version
sources=(src/main/java/module-info.java src/main/java/bellwether/*.java src/main/java/bellwether/*/*.java)
rm -rf target/jar target/apidocs
javac --release 17 -encoding UTF-8 --module-version "$version" -g -d target/jar "${sources[@]}"
mkdir -p target/jar/META-INF/maven/bellwether/bellwether-client
cp pom.xml target/jar/META-INF/maven/bellwether/bellwether-client # For `mvn install:install-file`.
cp LICENSE target/jar/META-INF
# For a build that gives the same bytes each time.
dated=()
[[ -z ${SOURCE_DATE_EPOCH:-} ]] || dated=(--date 2000-01-01T00:00:00Z)
jar --create --file "$name.jar" "${dated[@]}" -C target/jar .
if [[ $* == --docs ]]; then
    javadoc -quiet -Xdoclint:all,-missing -d target/apidocs "${sources[@]}"
    jar --create --file "$name-javadoc.jar" -C target/apidocs .
    jar --create --file "$name-sources.jar" -C src/main/java .
fi
echo "$PWD/$name.jar"
