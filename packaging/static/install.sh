#!/bin/sh
# Installs, upgrades or removes the files of this archive. It starts no node; see docs/install.md.
set -eu

usage() {
    cat <<'END'
Usage: sudo ./install.sh [--remove] [/FOLDER]

Installs the programs, their systemd units and the manual, and restarts the nodes that run in these units. A node
on which a scheduled job runs is not restarted. Changes nothing while the mesh runs a daemon that is too old.

  /FOLDER   takes the programs; default: /usr/bin. For /opt/bin, the manual goes to /opt/share
  --remove  stops the units, and removes what was installed. /etc/bellwether, the state and the users stay
END
}

say() { printf 'install.sh: %s\n' "$*" >&2; }
fail() { say "$@" && exit 1; }

action=install_all bin=''
for word in "$@"; do
    case $bin:$word in
        *:--remove) action=remove_all ;;
        *:-h | *:--help) usage && exit 0 ;;
        :/*[!A-Za-z0-9/._+@-]*) say "a unit cannot name \"$word\": use letters, digits and ._+@-" && exit 2 ;;
        :/?*) bin=$word ;;
        *) usage >&2 && exit 2 ;;
    esac
done
bin=$(echo "${bin:-/usr/bin}" | sed 's,//*,/,g; s,\(.\)/$,\1,')
[ "$(readlink -f "$bin")" != /usr/bin ] || bin=/usr/bin
case $bin in
    /bin | /sbin) prefix=/usr ;;
    */bin | */sbin) prefix=${bin%/*} ;;
    *) prefix=$bin ;;
esac
# With another folder, /usr may be read-only.
if [ "$bin" = /usr/bin ]; then units=/usr/lib/systemd/system; else units=/etc/systemd/system; fi
manual=$prefix/share/doc/bellwether
completion=$prefix/share/bash-completion/completions/bellwether
drop_ins=$prefix/share/bellwether
needrestart=/etc/needrestart/conf.d/bellwether.conf
programs='bellwether bellwetherd bellwether-observe'
unit_names='bellwetherd@.service bellwether-run@.service bellwether.target'
# Of two units with one name, systemd takes the first.
unit_folders='/etc/systemd/system /run/systemd/system /usr/local/lib/systemd/system /usr/lib/systemd/system'

. packaging/old_daemons.sh

systemd_runs() { [ -d /run/systemd/system ]; }

refuse_debian_package() {
    dpkg-query --search /usr/bin/bellwetherd >/dev/null 2>&1 || return 0
    fail "the Debian package is installed: upgrade that, or first run \`apt remove bellwether\`, which keeps the votes"
}

# --- What would still be old after an upgrade ---

# is_new FILE PROGRAM: the file is that program of this archive, or the installation will replace it.
is_new() { [ "$1" = "$bin/$2" ] || [ "$(readlink -f "$1")" = "$(readlink -f "$bin")/$2" ] || cmp -s "$1" "$2"; }

# Prints the programs of ours that this unit or drop-in starts.
started_by() { sed -En 's,^ *Exec[A-Za-z]* *= *[-@:+!"]*(/[^ "]*/bellwetherd?)([ "].*)?$,\1,p' "$1"; }

# Prints the units and drop-ins that systemd will read beside, or instead of, those of this archive.
other_units() {
    replaced=''
    for folder in $unit_folders; do
        [ "$folder" != "$units" ] || replaced=$unit_names
        for file in "$folder"/*.service "$folder"/*.service.d/*.conf; do
            case " $replaced " in *" ${file##*/} "*) continue ;; esac
            [ ! -f "$file" ] || echo "$file"
        done
    done
}

# refuse REASON PROGRAM [ADVICE]
refuse() {
    fail "nothing was changed, because $1 $2, which this installation would not upgrade.
To upgrade it there, run: install.sh ${2%/*}
To remove it first, run:  install.sh --remove ${2%/*}${3:+
$3}"
}

refuse_other_installations() {
    other_units | while read -r file; do
        for program in $(started_by "$file"); do
            is_new "$program" "${program##*/}" ||
                refuse "$file starts" "$program" "If you wrote that file yourself, let it start the program in $bin."
        done
    done
    for file in /usr/bin/bellwether /bin/bellwether; do
        [ ! -f $file ] || is_new $file bellwether || refuse "cron finds" $file
    done
    # The PATH of sudo may lack /usr/local/bin, where all other users look first.
    for folder in /usr/local/bin $(echo "$PATH" | tr : ' '); do
        [ "$folder" != "$bin" ] || break
        for program in bellwether bellwetherd; do
            file=$folder/$program
            [ ! -f "$file" ] || is_new "$file" $program ||
                refuse "a shell finds" "$file" "If that is no installation, take its folder out of PATH."
        done
    done
}

old_processes_of() {
    for pid in $(processes_of "$1"); do
        cmp -s "/proc/$pid/exe" "$1" || [ ! -e "/proc/$pid/exe" ] || echo "$pid"
    done
}

# --- Installing ---

# Each file is replaced in one step, because cron may start it at any moment. None is replaced unless all fit the disk.
install_programs() {
    for program in $programs; do
        [ -e "$program" ] || continue
        if ! { mkdir -p "$bin" && cp -f "$program" "$bin/$program.new" && chmod 755 "$bin/$program.new"; }; then
            for each in $programs; do rm -f "$bin/$each.new" 2>/dev/null || true; done
            fail "cannot write to $bin: make room there, or name another folder, such as /opt/bin"
        fi
    done
    for program in $programs; do
        [ ! -e "$program" ] || mv -f "$bin/$program.new" "$bin/$program"
    done
}

# Prints this unit or drop-in with the folder of the programs.
adapted() { sed "s|=/usr/bin/|=$bin/|" "$1"; }

install_service() {
    mkdir -p $units /etc/sysusers.d /etc/bellwether/jobs
    for unit in $unit_names; do
        adapted "systemd/$unit" >"$units/$unit"
    done
    [ ! -d ${needrestart%/*} ] || [ -e $needrestart ] || cat systemd/needrestart.conf >$needrestart
    cat systemd/bellwether.sysusers >/etc/sysusers.d/bellwether.conf
    systemd-sysusers /etc/sysusers.d/bellwether.conf
    [ -e /etc/bellwether/keys ] || install -d -m 700 -o bellwether -g bellwether /etc/bellwether/keys
}

install_manual() {
    remove_manual &&
        mkdir -p "$manual" "$drop_ins" "$prefix/share/man" "${completion%/*}" &&
        cp -R ./*.md LICENSE NOTICE VERSIONS install.sh client configs docs licences packaging tools "$manual" &&
        chmod -R u=rwX,go=rX "$manual" &&
        cat completion.bash >"$completion" || return
    for file in systemd/drop-ins/*; do adapted "$file" >"$drop_ins/${file##*/}" || return; done
    for page in man/man?/*; do
        mkdir -p "$prefix/share/${page%/*}" && cat "$page" >"$prefix/share/$page" || return
    done
}

# A leader hands over first. The restart of a voter returns when that voter votes again.
restart_nodes() {
    # shellcheck source=packaging/restarts.sh
    . ./systemd/restarts.sh
    for unit in $(running_units); do
        would_start "$unit" ||
            fail "$unit keeps running the old version; correct the mistake above. $(drain_and_restart "$unit")"
        ! is_kept_for_job "$unit" || continue
        echo "Restarting $unit. For a voter this takes one lease."
        systemctl restart "$unit" || fail "$unit does not start; \`journalctl --unit $unit\` says why"
        pid=$(systemctl show --property MainPID "$unit" | cut -d = -f 2)
        ! old_processes_of bellwetherd | grep -qx "$pid" ||
            fail "$unit has started the old $(readlink "/proc/$pid/exe") again; see \`systemctl cat $unit\`"
    done
}

install_all() {
    cd "$(dirname "$0")"
    [ -e bellwetherd ] || fail "the programs are not beside this script: run the install.sh of an unpacked archive"
    version=$(./bellwether --version) || fail "the programs do not run here: is this archive for $(uname -m)?"
    refuse_debian_package
    refuse_other_installations
    refuse_old_daemons
    install_programs
    if command -v systemd-sysusers >/dev/null; then
        install_service
        about_units="Its units are in $units."
    else
        about_units="This host lacks systemd-sysusers, so it got no units and no users."
    fi
    install_manual || { say "cannot write the manual to $prefix/share; read it in $PWD" && manual=$PWD; }
    if systemd_runs; then
        systemctl daemon-reload
        restart_nodes
    fi
    echo "$version is in $bin. $about_units"
    echo "$manual/docs/install.md shows how to start a node."
    for program in bellwetherd bellwether; do
        pids=$(old_processes_of $program | xargs)
        [ -z "$pids" ] || say "not upgraded yet: drain this host, because a restart interrupts a running job. If \
the drain succeeds without a warning, restart these processes, which still run the old $program: $pids"
    done
}

# --- Removing ---

remove_manual() {
    rm -f "$drop_ins"/worker*.conf
    rmdir "$drop_ins" 2>/dev/null || true
    rm -rf "$manual" &&
        rm -f "$completion" "$prefix"/share/man/man1/bellwether.1.gz "$prefix"/share/man/man1/bellwether-*.1.gz \
            "$prefix"/share/man/man5/mesh.toml.5.gz "$prefix"/share/man/man8/bellwetherd.8.gz
}

is_own_unit() { started_by "$1" 2>/dev/null | grep -qxF "$bin/bellwetherd"; }

# Prints the folders whose units start the daemon in $bin: ours, and that of `cmake --install`.
own_unit_folders() {
    for folder in $units "$prefix/lib/systemd/system"; do
        ! is_own_unit "$folder/bellwetherd@.service" || echo "$folder"
    done
}

# Prints the unit of the daemon that systemd uses.
chosen_unit() {
    for folder in $unit_folders; do
        [ ! -e "$folder/bellwetherd@.service" ] || { echo "$folder/bellwetherd@.service" && return; }
    done
}

disable_units() {
    enabled=''
    for link in /etc/systemd/system/*.wants/bellwetherd@*.service /etc/systemd/system/*.wants/bellwether-run@*.service; do
        [ -L "$link" ] || continue
        rm "$link"
        case "$enabled " in *" ${link##*/} "*) ;; *) enabled="$enabled ${link##*/}" ;; esac
    done
    [ -z "$enabled" ] || echo "The units are disabled. After a new installation, run: systemctl enable --now$enabled"
}

remove_service() {
    # The jobs first, so that they stop cleanly. The units of another installation go on.
    if systemd_runs && is_own_unit "$(chosen_unit)"; then
        systemctl stop 'bellwether-run@*.service'
        systemctl stop 'bellwetherd@*.service' bellwether.target
    fi
    for folder in $(own_unit_folders); do
        for unit in $unit_names; do rm -f "$folder/$unit"; done
    done
    if [ -z "$(chosen_unit)" ] || is_own_unit "$(chosen_unit)"; then
        disable_units
        rm -f /etc/sysusers.d/bellwether.conf
        # After `apt remove`, this file still belongs to the package, which would not bring it back.
        dpkg-query --search $needrestart >/dev/null 2>&1 || rm -f $needrestart
    fi
    ! systemd_runs || systemctl daemon-reload
}

remove_all() {
    [ "$prefix" != /usr ] || refuse_debian_package
    [ -e "$bin/bellwetherd" ] || [ -e "$bin/bellwether" ] || [ -n "$(own_unit_folders)" ] ||
        fail "nothing is installed in $bin: name the folder of the programs, as in \`install.sh --remove /opt/bin\`"
    remove_service
    for program in $programs; do rm -f "$bin/$program"; done
    remove_manual
    echo "bellwether is removed from $bin. /etc/bellwether, /var/lib/bellwether and the users stay."
    pids=$({ processes_of bellwetherd && processes_of bellwether; } | xargs)
    [ -z "$pids" ] || say "these processes of bellwether still run: $pids"
}

[ "$(id -u)" = 0 ] || fail "only root can install or remove: run it with sudo"
umask 022
$action
