# What both installers ask before they restart a daemon. They set `bin` to the folder of the new programs, and define
# `say`. The running daemon may be of any earlier version.
# shellcheck shell=sh disable=SC2154

# drain_and_restart UNIT: prints how an operator restarts that unit without a loss.
drain_and_restart() {
    echo "Run \`bellwether drain\`, because a restart interrupts a running job, and then \`systemctl restart $1\`" \
        'if the drain succeeds without a warning (see docs/maintenance.md)'
}

# A voter that has just started is "activating" for a lease, and runs the old program, too.
running_units() {
    systemctl list-units --state=active,activating,reloading --plain --no-legend 'bellwetherd@*.service' |
        cut -d ' ' -f 1
}

# file_of UNIT: prints the name of its configuration.
file_of() { systemctl show --property ExecStart "$1" | grep -ow 'workers\.toml' || echo mesh.toml; }

# would_start UNIT: the new daemon accepts the files of this node or worker. Otherwise the mistake is printed.
would_start() {
    node=${1#*@}
    runuser -u bellwether -- "$bin/bellwether" check "/etc/bellwether/$(file_of "$1")" --node "${node%.service}" \
        --state-dir /var/lib/bellwether >/dev/null
}

# options_for UNIT: prints the options with which `bellwether` finds the daemon of this unit.
options_for() { systemctl show --property ExecStart "$1" | grep -Eo -e '--(node|run-dir)[ =][^ ]+' | xargs; }

# running_jobs OPTION...: names each scheduled job and lock whose token a process of that daemon holds. The last
# result of a job would not show a run that makes up for an earlier slot. A host need not have a JSON parser.
running_jobs() {
    status=$("$bin/bellwether" status --json --timeout 10s "$@" 2>/dev/null) || true
    [ -n "$status" ] || say "the daemon does not answer, so its restart may interrupt a scheduled job or a lock" >&2
    printf '%s\n' "$status" | sed 's/{"name":"/\n/g' | grep '"session":[1-9]' | grep -v '"service":"wanted"' |
        while IFS='"' read -r election fields; do
            case $fields in *'"lock":true'*) echo "the command that holds the lock $election" ;; esac
            case $status in *'{"election":"'"$election"'","period_s":'*) echo "the scheduled job $election" ;; esac
        done
}

# is_kept_for_job UNIT: a restart would end a scheduled job or a lock, and no host repeats those. Says what to do then.
is_kept_for_job() {
    options=$(options_for "$1")
    # shellcheck disable=SC2086 # These are several words.
    job=$(running_jobs $options | sed -n 1p)
    [ -n "$job" ] || return 1
    # Another voter may fail while the drain waits for the job. No majority needs a worker.
    check=''
    [ "$(file_of "$1")" != mesh.toml ] || check="$bin/bellwether status --wait 2m $options && "
    say "$1 keeps running the old version, because a restart would interrupt $job.
To wait for its end and then restart the daemon, run this as root:
    $bin/bellwether drain $options && ${check}systemctl restart $1
The drain is refused if no other host can take some work. Then restart the daemon after that end; see:
    $bin/bellwether status $options"
}
