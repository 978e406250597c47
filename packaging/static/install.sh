#!/bin/sh
# Installs or upgrades the programs and systemd units of this archive. It starts no node; see docs/install.md.
set -eu

fail() {
    echo "install.sh: $1" >&2
    exit 1
}

case $#:${1:-} in
    0: | 1:/*) bin=${1:-/usr/bin} ;;
    *)
        echo "Usage: sudo ./install.sh [/FOLDER]    FOLDER takes the programs; default: /usr/bin"
        case $1 in -h | --help) exit 0 ;; *) exit 2 ;; esac
        ;;
esac
# With another folder, /usr may be read-only.
if [ "$bin" = /usr/bin ]; then units=/usr/lib/systemd/system; else units=/etc/systemd/system; fi
cd "$(dirname "$0")"
umask 022

# Each file is replaced in one step, because cron may start it at any moment.
install_programs() {
    mkdir -p "$bin"
    for program in bellwether bellwetherd; do
        cp -f $program "$bin/$program.new" || fail "cannot write to $bin: name another folder, such as /opt/bin"
        chmod 755 "$bin/$program.new"
        mv -f "$bin/$program.new" "$bin/$program"
    done
}

install_service() {
    mkdir -p $units /etc/sysusers.d /etc/bellwether/jobs
    for unit in bellwetherd@.service bellwether-run@.service bellwether.target; do
        sed "s|=/usr/bin/|=$bin/|" systemd/$unit >$units/$unit
    done
    cat systemd/bellwether.sysusers >/etc/sysusers.d/bellwether.conf
    systemd-sysusers /etc/sysusers.d/bellwether.conf
    [ -e /etc/bellwether/keys ] || install -d -m 700 -o bellwether -g bellwether /etc/bellwether/keys
}

# Restarts each running node that would start again. A leader hands over first.
restart_nodes() {
    systemctl list-units --state=active --plain --no-legend 'bellwetherd@*.service' | while read -r unit _; do
        node=${unit#*@}
        if runuser -u bellwether -- "$bin/bellwether" check /etc/bellwether/mesh.toml --node "${node%.service}" \
            --state-dir /var/lib/bellwether >/dev/null; then
            systemctl try-restart "$unit"
        else
            fail "$unit keeps running the old version; correct the mistake above, then restart it"
        fi
    done
}

[ "$(id -u)" = 0 ] || fail "only root can install: run it with sudo"
version=$(./bellwether --version) || fail "the programs do not run here: is this archive for $(uname -m)?"
if dpkg-query --search /usr/bin/bellwetherd >/dev/null 2>&1; then
    fail "the Debian package is installed: upgrade that, or first run \`apt remove bellwether\`, which keeps the votes"
fi
install_programs
if ! command -v systemd-sysusers >/dev/null; then
    echo "$version is in $bin. This host lacks systemd-sysusers, so it got no units and no users."
    exit 0
fi
install_service
if [ -d /run/systemd/system ]; then
    systemctl daemon-reload
    restart_nodes
fi
echo "$version is in $bin, and its units are in $units. docs/install.md shows how to start a node."
