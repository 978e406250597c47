# Sourced by the scripts that run checks one after the other, and report all results at the end.
# shellcheck shell=bash

failed_steps=()
step_results=()

# step NAME COMMAND...: runs the command, and records its result and time. A function fails with its first command that
# fails. Never call this in a condition (`if`, `&&`, `||`): there bash ignores `set -e`, also inside functions.
step() {
    local name=$1 begin=$SECONDS result=passed status
    shift
    echo "== $name"
    set +e
    (
        set -e
        shopt -s inherit_errexit
        "$@"
    )
    status=$?
    set -e
    ((status != 130)) || exit 130 # Ctrl-C
    if ((status != 0)); then
        result=FAILED
        failed_steps+=("$name")
    fi
    step_results+=("$(printf '%-24s %s, %4d s' "$name" "$result" $((SECONDS - begin)))")
}

# Prints all results; fails if a step has failed.
report_steps() {
    printf '%s\n' "== results of $0" "${step_results[@]}"
    ((${#failed_steps[@]} == 0))
}

need_linux() {
    [[ $(uname -s) != Linux ]] || return 0
    echo "bellwether needs Linux 5.3 or later, and this is $(uname -s)." \
        "docs/platforms.md has one command that runs the demo in a container with Debian 12." >&2
    exit 1
}

# configure PRESET OPTION...: shows what CMake says only if it fails.
configure() {
    local said
    said=$(cmake --preset "$@" 2>&1) || { echo "$said" && return 1; }
}

# configure_for_users OPTION...: configures build/dev for the two commands of the README.
configure_for_users() {
    configure dev "$@" && return
    echo "If a tool or a library is too old: bellwether needs GCC 16, CMake 4.4 and the libraries of Debian 12 or 13." \
        "docs/platforms.md has one command that runs the demo in a container." >&2
    return 1
}

say_build_time() { echo "On two cores, the first build takes about $1 minutes."; }
