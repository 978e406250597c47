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
        "docs/platforms.md has one command that runs the demo in a container with Debian 13." >&2
    exit 1
}

# configure PRESET OPTION...: shows what CMake says only if it fails.
configure() {
    local said
    said=$(cmake --preset "$@" 2>&1) || { echo "$said" && return 1; }
}

# A clang may be too old, or too old for the C++ library of its host.
has_fitting_clang() {
    clang++ -std=c++20 -x c++ -o /dev/null - 2>/dev/null <<'END'
#include <chrono>
static_assert(__clang_major__ >= 14);
int main() {}
END
}

# configure_for_users OPTION...: configures build/dev for the two commands of the README. A new folder gets clang, which
# builds much faster than gcc, unless CXX names a compiler.
configure_for_users() {
    if [[ -z ${CXX:-} ]] && ! grep -qs '^CMAKE_CXX_COMPILER:' build/dev/CMakeCache.txt && has_fitting_clang; then
        set -- "$@" -DCMAKE_CXX_COMPILER=clang++
    fi
    configure dev "$@" && return
    echo "If CMake or a library is too old: bellwether needs CMake 3.25 or later. Debian 12 and 13 have all that it" \
        "needs, and docs/platforms.md has one command that runs the demo in a container." >&2
    return 1
}

# say_build_time WITH_CLANG WITH_GCC: the minutes of a first build.
say_build_time() {
    local compiler=gcc minutes=$2
    if grep -qs 'COMPILER_ID "Clang"' build/dev/CMakeFiles/*/CMakeCXXCompiler.cmake; then
        compiler=clang minutes=$1
    fi
    echo "With $compiler on two cores, the first build takes about $minutes minutes." \
        "For another compiler, remove build/dev and set CXX."
}
