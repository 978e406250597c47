# What both installers ask before they replace a file: would the new daemon ignore one that runs? They set `bin` to the
# folder of the installed programs, which may be of any release, and define `say`. See standalone.sh.
# shellcheck shell=sh disable=SC2154

# That of the daemon. tools/cut_release.sh sets both.
oldest_peer=0.16.0

# Prints the pids of the processes that run this program, but for those in containers.
processes_of() {
    for process in /proc/[0-9]*; do
        { read -r name <"$process/comm"; } 2>/dev/null || continue
        # shellcheck disable=SC3013 # Every sh on Linux has -ef.
        if [ "$name" = "$1" ] && [ "$process/root" -ef / ]; then echo "${process#/proc/}"; fi
    done
}

# run_dir_of PID: an option, a variable or a default may have chosen it, so this looks where the daemon listens.
run_dir_of() {
    sed -n 's,^\([^ ]*  *\)\{6\}\([0-9]*\) \(/.*\)/control\.sock$,\2 \3,p' "/proc/$1/net/unix" 2>/dev/null |
        while read -r inode folder; do
            for file in "/proc/$1"/fd/*; do
                if [ "$(readlink "$file")" = "socket:[$inode]" ]; then echo "$folder" && return; fi
            done
        done
}

# ask SUBCOMMAND RUN_DIR: prints the reply, with a line for each named object. A host need not have a JSON parser.
ask() { "$bin/bellwether" "$1" --json --timeout 10s --run-dir "$2" 2>/dev/null | sed 's/{"name":"/\n/g'; }

# Prints the first value of this key in its input.
value_of() { grep -o "\"$1\":[^,}]*" | sed -n '1{s/^[^:]*://; s/"//g; p;}'; }

# versions_known_to PID: prints the version and the name of this daemon, and of each peer and worker that it hears.
versions_known_to() {
    run_dir=$(run_dir_of "$1")
    status=$([ -z "$run_dir" ] || ask status "$run_dir")
    lease=$(printf '%s\n' "$status" | value_of lease_ms)
    if [ -z "$lease" ]; then
        say "the daemon with the pid $1 does not answer, so the versions of its peers are unknown"
        echo "$("$bin/bellwether" --version | cut -d , -f 1 | cut -d ' ' -f 2) the daemon with the pid $1"
        return
    fi
    echo "$(printf '%s\n' "$status" | value_of version) $(printf '%s\n' "$status" | value_of node)"
    printf '%s\n' "$status" | grep '"heard_ago_ms":[0-9]' | while read -r peer; do
        [ "$(printf '%s\n' "$peer" | value_of heard_ago_ms)" -lt "$lease" ] || continue
        peer_version=$(printf '%s\n' "$peer" | value_of version)
        echo "${peer_version:-unknown} ${peer%%\"*}"
    done
    # A daemon that refuses old peers and workers does not hear them, but names them.
    printf '%s\n' "$status" | sed -n 's/^\([^"]*\)".*"version":"\([^"]*\)".*"link_fault":"too_old".*/\2 \1/p' |
        sed 's/^ /unknown /'
    printf '%s\n' "$status" | sed -n 's/.*"code":"worker_too_old","text":"\([^ "]*\) (version \([^)]*\)).*/\2 the worker \1/p'
    ask workers "$run_dir" | sed -n 's/^\([^"]*\)".*"version":"\([^"]*\)".*/\2 the worker \1/p'
}

# Sorts lines by the version with which they begin, and prints those before `oldest_peer`. Only the first release
# tells no version, and "unknown" sorts as 0.
too_old() { { echo "$oldest_peer" && cat; } | LC_ALL=C sort -t . -k 1,1n -k 2,2n | sed "/^$oldest_peer\$/,\$d" | uniq; }

refuse_old_daemons() {
    # The command may be missing. It may also lack a library, because a preinst runs before the dependencies are there.
    "$bin/bellwether" --version >/dev/null 2>&1 || return 0
    daemons=$(processes_of bellwetherd | xargs)
    old=$(for pid in $daemons; do versions_known_to "$pid"; done | too_old)
    [ -n "$old" ] || return 0
    say "nothing was changed, because this version ignores daemons older than $oldest_peer, and these run:
$(printf '%s\n' "$old" | sed 's/^\([^ ]*\) \(.*\)/    \2: version \1/; 21s/.*/    and more/; 22,$d')
Upgrade all hosts, also the workers, to $oldest_peer first, one release at a time, and then install this version.
Or stop all daemons on all hosts, install this version on each, and start them again.
If only this host is too old, it is enough to stop its daemons (pids: $daemons).
See docs/versions.md of this version."
    exit 1
}
