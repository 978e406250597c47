#!/usr/bin/env bash
# Lists all Debian packages that bellwether needs. Installs the missing ones and changes nothing else.
set -euo pipefail

usage() {
    cat <<'EOF'
Usage: tools/install-dependencies.sh [OPTION...]

  --test     also install what tools/test.sh needs
  --gate     also install what the gate, .ci/run, needs: linters, clang, and the languages of the client packages
  --ci       also install what its stages need: a browser, and the servers HAProxy, nginx, PostgreSQL and PgBouncer,
             which Debian starts; cron, Prometheus, Alertmanager, OpenRC, supervisord and logrotate it only unpacks.
             With micromamba, it also installs Nomad, Bun, a new Go, a new Python with its web servers, and the oldest
             Python and Go that the clients promise, for the tests alone
  --archive  also install what tests/release/run.sh needs: qemu, and the server etcd, which Debian starts
  --programs also install what the stage `programs` runs: Celery, gunicorn, Sidekiq, and the server Redis, which Debian
             starts
  --package  also install what tools/package.sh needs
  --release=ARCH
             also install what tools/release.sh needs for amd64 or arm64. The compiler for another architecture
             than this host's comes from conda-forge, and needs micromamba
  --list     only print the names, one per line

Installs the Debian packages that bellwether needs and that are missing. It takes GCC 16, CMake 4.4 and Node.js 26 for
granted; tools/install-toolchain.sh installs these in a container.

Example: tools/install-dependencies.sh && cmake --preset release && cmake --build --preset release
EOF
}

build_packages=(
    binutils libc6-dev make ninja-build pkg-config       # GCC and CMake are your own: those of Debian are too old.
    cppzmq-dev libzmq3-dev libmsgpack-cxx-dev            # Messages between nodes.
    libcli11-dev libtomlplusplus-dev nlohmann-json3-dev  # Arguments, configuration files and JSON.
    libfmt-dev libspdlog-dev libsqlite3-dev              # The daemon's log and votes.
    libmicrohttpd-dev                                    # Its answers over HTTP.
    python3                                              # Used by the scripts to read JSON.
)
test_packages=(
    curl libgmock-dev libgtest-dev procps
    iproute2                     # Creates networks in which hosts can be cut off.
    python3-msgpack python3-zmq  # For a second, small implementation of the wire.
)
gate_packages=(
    git rsync
    clang-22 clang-format-22 clang-tidy-22 libclang-rt-22-dev  # Versions differ in their results.
    flake8 mypy shellcheck                                     # For Python and shell scripts.
    python3-z3                                                 # Checks the proof.
    zsh                                                        # Runs the blocks that users paste.
    checkstyle                                                 # For Java.
    python3-pip python3-setuptools python3-venv python3-wheel  # Install the Python package.
    default-jdk-headless golang-go jq                          # Run the clients and examples.
)
ci_packages=(
    maven libsurefire-java libpostgresql-jdbc-java             # For the Java client.
    libspring-context-java libspring-expression-java           # Run its example for Spring.
    libmaven-{compiler,install,jar,resources}-plugin-java
    twine                                                      # Checks the Python package for publishing.
    chromium                                                   # Shows the page.
    haproxy iputils-arping nginx-light pgbouncer postgresql    # Run the recipes.
    dnsmasq-base                                               # Reloads beside its floating address.
    faketime                                                   # Sets the clock of cron.
    libpopt0                                                   # For the unpacked logrotate.
    python3-psycopg                                            # For the relay between two databases.
    gunicorn python3-flask python3-starlette uvicorn           # Run the Python service under a server.
    python3-apscheduler                                        # Calls a scheduled job from inside a program.
    python3-gevent                                             # Blocks a whole process of Python.
    esbuild                                                    # Bundles a program of Node.js.
    nftables                                                   # Drops packets.
    strace                                                     # Lets reads fail.
    libarchive-tools                                           # Has the tar of macOS.
    busybox-static debootstrap groff-base lintian              # Test the archive and the packages.
    systemd                                                    # Checks the unit files; it need not run.
)
program_packages=(celery gunicorn python3-redis redis-server ruby-sidekiq) # For the lines of docs/run.md.
package_packages=(dpkg-dev file) # For the dependencies of a package, and the types of files.
release_packages=(
    dpkg-dev                                               # Unpack and build Debian's sources.
    default-jdk-headless python3-setuptools python3-wheel  # Build the jar and the wheel.
)
declare -A cross_binutils=([amd64]=binutils-x86-64-linux-gnu [arm64]=binutils-aarch64-linux-gnu)
# shellcheck source=packaging/static/compilers.sh
source "$(dirname "${BASH_SOURCE[0]}")/../packaging/static/compilers.sh"

packages=("${build_packages[@]}")
list_only=false unpacked=()
cron=/usr/local/libexec/bellwether-tests/cron
monitoring=/usr/local/libexec/bellwether-tests/monitoring
oldest=/usr/local/libexec/bellwether-tests/oldest
new_python=/usr/local/libexec/bellwether-tests/new-python
supervisors=/usr/local/libexec/bellwether-tests/supervisors
nomad=/usr/local/libexec/bellwether-tests/nomad
new_go=/usr/local/libexec/bellwether-tests/new-go
bun=/usr/local/libexec/bellwether-tests/bun
for argument in "$@"; do
    case $argument in
        --test) packages+=("${test_packages[@]}") ;;
        --gate | --ci)
            packages+=("${test_packages[@]}" "${gate_packages[@]}")
            [[ $argument == --ci ]] || continue
            packages+=("${ci_packages[@]}")
            command -v promtool >/dev/null || unpacked+=(promtool)
            [[ -x $monitoring/usr/bin/amtool ]] || unpacked+=(monitoring)
            [[ -x /usr/sbin/cron || -x $cron ]] || unpacked+=(cron)
            [[ -x $oldest/bin/python3 ]] || ! command -v micromamba >/dev/null || unpacked+=(oldest-runtimes)
            [[ -x $new_python/bin/uvicorn ]] || ! command -v micromamba >/dev/null || unpacked+=(new-python)
            [[ -x $supervisors/usr/sbin/logrotate ]] || unpacked+=(supervisors)
            [[ -x $nomad/bin/nomad ]] || ! command -v micromamba >/dev/null || unpacked+=(nomad)
            [[ -x $new_go/bin/go ]] || ! command -v micromamba >/dev/null || unpacked+=(new-go)
            [[ -x $bun/bin/bun ]] || ! command -v micromamba >/dev/null || unpacked+=(bun)
            ;;
        --programs) packages+=("${program_packages[@]}") ;;
        --archive) packages+=(cpio etcd-server qemu-system-arm) ;;
        --package) packages+=("${package_packages[@]}") ;;
        --release=amd64 | --release=arm64)
            packages+=("${release_packages[@]}")
            arch=${argument#*=}
            [[ $arch != "$(dpkg --print-architecture 2>/dev/null)" ]] || continue
            packages+=("${cross_binutils[$arch]}" qemu-user)
            [[ -d $cross_compilers ]] || unpacked+=(cross-compiler)
            ;;
        --list) list_only=true ;;
        -h | --help) usage && exit 0 ;;
        *) usage >&2 && exit 2 ;;
    esac
done
if $list_only; then
    printf '%s\n' "${packages[@]}"
    exit 0
fi

if ! command -v dpkg-query >/dev/null || ! command -v apt-get >/dev/null; then
    echo "install-dependencies: this system does not use apt-get; bellwether needs what these Debian packages contain:" >&2
    printf '  %s\n' "${packages[@]}" >&2
    exit 1
fi

is_installed() {
    [[ $(dpkg-query --show --showformat='${db:Status-Status}' "$1" 2>/dev/null) == installed ]]
}

missing=()
for package in "${packages[@]}"; do
    is_installed "$package" || missing+=("$package")
done
wanted=("${missing[@]}" "${unpacked[@]}")
if ((${#wanted[@]} == 0)); then
    exit 0
fi

as_root=()
if ((EUID != 0)); then
    if ! command -v sudo >/dev/null; then
        echo "install-dependencies: packages are missing, and installing them needs root or sudo. Run as root:" >&2
        echo "  apt-get install --no-install-recommends ${missing[*]}" >&2
        exit 1
    fi
    as_root=(sudo)
fi

# An unattended upgrade may hold the lock, so wait for it.
apt() {
    "${as_root[@]}" env DEBIAN_FRONTEND=noninteractive apt-get -qq -o DPkg::Lock::Timeout=300 -o Dpkg::Use-Pty=0 "$@"
}

# unpack PACKAGE PATH DESTINATION: takes a file or folder from a package, and starts no service.
unpack() (
    cd "$directory" || return
    [[ -d $1 ]] || { apt-get -qq download "$1" && dpkg-deb --extract "$1"_*.deb "$1"; } || return
    umask 022
    "${as_root[@]}" mkdir -p "${3%/*}" && "${as_root[@]}" cp -RT "$1/$2" "$3"
)

# Debian has one version of each. That of Go is the oldest in Debian 12.
install_oldest_runtimes() {
    local runtimes=(python=3.9)
    [[ $(go version) == *" go1.19"* ]] || runtimes+=(go-nocgo=1.19)
    "${as_root[@]}" "$(command -v micromamba)" create --quiet --yes --prefix "$oldest" \
        --channel conda-forge "${runtimes[@]}"
}

# Installed, these packages would replace the init scripts of this host, start a server, and rotate its logs.
unpack_supervisors() {
    local package libraries
    libraries=$(apt-cache depends openrc | grep -oE 'lib(rc|einfo)[0-9]\w*') || return
    for package in openrc $libraries supervisor logrotate; do
        unpack "$package" . "$supervisors" || return
    done
}

# From Python 3.14 on, a pool of processes imports the program again. Debian 12's uvicorn cannot limit its shutdown.
install_new_python() {
    "${as_root[@]}" "$(command -v micromamba)" create --quiet --yes --prefix "$new_python" \
        --channel conda-forge python=3.14 'uvicorn>=0.22' uvloop starlette httpx gunicorn django
}

install_cross_compiler() {
    local -A platforms=([amd64]=64 [arm64]=aarch64)
    command -v micromamba || { echo "the compiler for $arch needs micromamba" && return 1; }
    "${as_root[@]}" "$(command -v micromamba)" create --quiet --yes --prefix "$cross_compilers" \
        --channel conda-forge "gxx_impl_linux-${platforms[$arch]}>=15" || return
    # Its file `specs` adds a search path for libraries, with which a static program crashes at its start.
    "${as_root[@]}" rm -f "$cross_compilers"/lib/gcc/*/*/specs
}

install_missing() {
    ((${#missing[@]} == 0)) || apt install --yes --no-install-recommends "${missing[@]}" || return
    local program
    for program in "${unpacked[@]}"; do
        case $program in
            # Installed, these packages would start a server, and the jobs in /etc/cron.d of this host.
            promtool) unpack prometheus usr/bin/promtool /usr/local/bin/promtool ;;
            monitoring) unpack prometheus . "$monitoring" && unpack prometheus-alertmanager . "$monitoring" ;;
            cron) unpack cron usr/sbin/cron "$cron" ;;
            oldest-runtimes) install_oldest_runtimes ;;
            cross-compiler) install_cross_compiler ;;
            new-python) install_new_python ;;
            supervisors) unpack_supervisors ;;
            nomad) "${as_root[@]}" "$(command -v micromamba)" create -qy -p "$nomad" -c conda-forge nomad ;;
            bun) "${as_root[@]}" "$(command -v micromamba)" create -qy -p "$bun" -c conda-forge bun ;;
            new-go) "${as_root[@]}" "$(command -v micromamba)" create -qy -p "$new_go" -c conda-forge 'go-nocgo>=1.26' ;;
        esac || return
    done
}

echo "Installing: ${wanted[*]}"
directory=$(mktemp -d)
trap 'rm -rf "$directory"' EXIT
# Try first without `apt-get update`, which takes longer than everything else and is often not needed.
if ! install_missing >"$directory/log" 2>&1; then
    if ! { apt update && install_missing; } >"$directory/log" 2>&1; then
        tail -n 20 "$directory/log" >&2
        echo "install-dependencies: apt-get failed, see above" >&2
        exit 1
    fi
fi
