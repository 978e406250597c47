# Completes the subcommands and options that `bellwether --help` lists, so it is always up to date.
# shellcheck shell=bash
_bellwether() {
    local word=${COMP_WORDS[COMP_CWORD]} before=${COMP_WORDS[COMP_CWORD - 1]} subcommand=() help words=''
    ((COMP_CWORD == 1)) || subcommand=("${COMP_WORDS[1]}")
    if ((COMP_CWORD > 2)) && [[ ${COMP_WORDS[1]} == member ]]; then subcommand+=("${COMP_WORDS[2]}"); fi
    case $before in
        --config | --mesh | --out | --run-dir) ;; # A file name: the default completion of readline.
        *)
            help=$(bellwether "${subcommand[@]}" --help 2>/dev/null)
            if [[ $word == -* ]]; then
                words=$(grep -oE '^  (-., ?)?--[a-z-]+' <<<"$help" | grep -oE -- '--[a-z-]+')
            else
                words=$(sed -n '/^Subcommands.*:$/,/^$/s/^  \([a-z-]\+\) .*/\1/p' <<<"$help")
            fi
            ;;
    esac
    mapfile -t COMPREPLY < <(compgen -W "$words" -- "$word")
}
complete -o default -F _bellwether bellwether
