#!/usr/bin/env bash
# sysroot.sh ARCH WORK: makes $RELEASE_SYSROOT, with the static libraries and the headers that the programs need, their
# licences, and the list of their versions. It does nothing if neither Debian's archive nor this recipe has changed.
# tools/release.sh calls it, and sets the compilers and their flags.
set -euo pipefail
here=$(dirname "$(realpath "${BASH_SOURCE[0]}")")
arch=$1 work=$2 sysroot=$RELEASE_SYSROOT
triplet=$RELEASE_CPU-linux-gnu
libraries=$sysroot/usr/lib/$triplet

# Taken as Debian has built them. The glibc of a cross compiler gets no security updates, but this one does.
packages=(
    libc6-dev linux-libc-dev libsodium-dev libsqlite3-dev
    cppzmq-dev libcli11-dev libmsgpack-cxx-dev libtomlplusplus-dev nlohmann-json3-dev
)
# Debian's builds of these are only shared, or need Kerberos, GnuTLS and more.
sources=(zeromq3 libmicrohttpd fmtlib spdlog)

apt() { "$here/apt.sh" "$arch" "$work/apt" "$@"; }

inputs() {
    apt download --print-uris "${packages[@]}"
    apt source --print-uris "${sources[@]}"
    "$CXX" --version
    echo "$CXXFLAGS $LDFLAGS"
    cat "$here"/{sysroot.sh,toolchain.cmake}
}

# note NAME VERSION COPYRIGHT_FILE
note() {
    printf '%-20s %s\n' "$1" "$2" >>"$sysroot/versions"
    install -D -m 644 "$3" "$sysroot/licences/$1"
}

unpack_packages() {
    local package
    apt download "${packages[@]}"
    for package in "${packages[@]}"; do
        dpkg-deb --extract "$package"_*.deb "$sysroot"
        note "$package" "$(dpkg-deb --field "$package"_*.deb Version)" "$sysroot/usr/share/doc/$package/copyright"
    done
    find "$sysroot" -name '*.so' -delete
    # Debian's CMake package of toml++ names its shared library. The headers alone will do.
    echo 'add_library(tomlplusplus::tomlplusplus INTERFACE IMPORTED)' \
        >"$libraries/cmake/tomlplusplus/tomlplusplusConfig.cmake"
    # GCC may come from anywhere, so this takes Debian's notice, which has the same licence and runtime exception.
    note gcc "$("$CXX" -dumpfullversion)" /usr/share/doc/libgcc-s1/copyright
}

unpack_sources() {
    local source
    apt source --download-only "${sources[@]}"
    for source in "${sources[@]}"; do
        dpkg-source --no-check --extract "$source"_*.dsc "$source" # apt has checked them.
        note "$source" "$(dpkg-parsechangelog -l "$source/debian/changelog" -S Version)" "$source/debian/copyright"
    done
}

# build_with_cmake SOURCE OPTION...
build_with_cmake() {
    local -x CMAKE_POLICY_VERSION_MINIMUM=3.5 # Debian's libzmq names a minimum that CMake 4 refuses.
    cmake -S "$1" -B "$1-build" -G Ninja --toolchain "$here/toolchain.cmake" -DCMAKE_BUILD_TYPE=None \
        -DCMAKE_INSTALL_PREFIX=/usr "-DCMAKE_INSTALL_LIBDIR=lib/$triplet" "${@:2}"
    DESTDIR=$sysroot cmake --build "$1-build" --target install
}

build_libzmq() {
    # A cross build cannot run the programs that find these features, and would silently leave them out.
    local features=({SOCK,EVENTFD,O}_CLOEXEC SO_{KEEPALIVE,BINDTODEVICE} TCP_KEEP{CNT,IDLE,INTVL} PTHREAD_SETNAME_2)
    features=("${features[@]/#/-DZMQ_HAVE_}")
    # With HAVE_FORK, libzmq calls getpid() around each signal between threads, in case a forked child uses a socket of
    # its parent. Ours never do, and these calls are a quarter of all that an idle daemon makes.
    build_with_cmake zeromq3 -D{ENABLE_CURVE,WITH_LIBSODIUM,WITH_LIBSODIUM_STATIC}=ON "${features[@]/%/=1}" \
        -D{BUILD_SHARED,BUILD_TESTS,ENABLE_CPACK,ENABLE_DRAFTS,ENABLE_WS,WITH_DOCS,WITH_LIBBSD,WITH_TLS}=OFF \
        -DHAVE_FORK=OFF
    # cppzmq links the target libzmq, which a static build does not define.
    cat >"$libraries/cmake/ZeroMQ/ZeroMQConfig.cmake" <<END
add_library(libzmq INTERFACE IMPORTED)
target_link_libraries(libzmq INTERFACE "$libraries/libzmq.a" "$libraries/libsodium.a")
END
    # node/guard/libc.cpp replaces recv(). Where the compiler fortifies a call, it goes to glibc past that replacement.
    if [[ $("$triplet-nm" --undefined-only "$libraries/libzmq.a") == *__recv_chk* ]]; then
        echo "libzmq calls __recv_chk, which node/guard/libc.cpp does not replace" >&2
        exit 1
    fi
}

build_libmicrohttpd() (
    mkdir libmicrohttpd-build && cd libmicrohttpd-build
    CC="$CC --sysroot=$sysroot" bash ../libmicrohttpd/configure "--host=$triplet" --prefix=/usr \
        "--libdir=/usr/lib/$triplet" \
        --disable-{shared,https,doc,examples,curl,bauth,dauth,postprocessor,httpupgrade}
    make --jobs "$(nproc)" "DESTDIR=$sysroot" install
)

apt update
wanted=$(inputs | sha256sum)
[[ ! -e $sysroot/complete || $(<"$sysroot/complete") != "$wanted" ]] || exit 0

# Packages keep the old times of their files, so an earlier build of the programs would not notice new headers.
rm -rf "$sysroot" "$work"/{libraries,programs}
mkdir -p "$sysroot" "$work/libraries"
cd "$work/libraries"
unpack_packages
unpack_sources
build_libzmq
build_libmicrohttpd
build_with_cmake fmtlib -DFMT_TEST=OFF -DFMT_DOC=OFF
build_with_cmake spdlog -DSPDLOG_FMT_EXTERNAL=ON -DSPDLOG_BUILD_EXAMPLE=OFF
echo "$wanted" >"$sysroot/complete"
