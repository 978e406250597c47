#!/usr/bin/env bash
# The units, images and manifests on real systemd, Compose and Kubernetes, each inside the namespaces of box.sh.
set -euo pipefail
here=$(dirname "$(realpath "${BASH_SOURCE[0]}")")
root=$here/../../..

usage() {
    cat <<'EOT'
Usage: tests/release/platforms/run.sh [OPTIONS] [archive] [upgrade] [systemd] [restarts] [compose]
                                      [kubernetes] [deployment] [rollout] [nodes]

  --archive FILE      test this archive; default: build one with tools/release.sh
  --package FILE      test this package; default: build one with tools/package.sh, if a platform needs it
  --old-archive FILE  upgrade from this archive, and go back to it; default: build that of the last release
  --old-package FILE  upgrade from this package; default: build that of the last release
  --lab DIR           keep the Debian root in this directory for the next run, and the logs

Runs the commands of the manual on these platforms, or on all:

  archive     hosts with the archive
  upgrade     docs/versions.md, from the last release and back
  systemd     hosts with the package
  restarts    restarts of a patient mesh by systemctl, by both installers and by needrestart
  compose     Docker Compose
  kubernetes  the StatefulSet, on one node
  deployment  a consumer of shards that scales there, and goes back to the last release
  rollout     good and bad releases of that consumer
  nodes       drains, scaling and upgrades of the manifests, on three nodes that run no containers

Needs root on Debian 12, 4 GB of disk and about an hour. The engines were tried only on a host with cgroups version 1.

Compose and Kubernetes come from conda-forge. Add DIR/bin to the end of PATH after:
  micromamba create -p DIR -c conda-forge kubernetes-{server,client}=1.34 etcd coredns docker-compose
EOT
}

fail() {
    echo "platforms: $1" >&2
    exit 2
}

last_release=$(tail -n 1 "$root/tests/support/releases.txt")
archive='' package='' old_archive='' old_package='' kept_lab='' platforms=()
while (($# > 0)); do
    case $1 in
        archive | upgrade | systemd | restarts | compose | kubernetes | deployment | rollout | nodes)
            platforms+=("$1")
            ;;
        --archive) archive=$(realpath -e "${2:?$1 needs a file}") && shift || exit 2 ;;
        --package) package=$(realpath -e "${2:?$1 needs a file}") && shift || exit 2 ;;
        --old-archive) old_archive=$(realpath -e "${2:?$1 needs a file}") && shift || exit 2 ;;
        --old-package) old_package=$(realpath -e "${2:?$1 needs a file}") && shift || exit 2 ;;
        --lab) kept_lab=$(realpath -m "${2:?$1 needs a directory}") && shift ;;
        -h | --help) usage && exit 0 ;;
        *) usage >&2 && exit 2 ;;
    esac
    shift
done
((${#platforms[@]} > 0)) || platforms=(archive upgrade systemd restarts compose kubernetes deployment rollout nodes)

((EUID == 0)) || fail "only root can create the namespaces"
lent=() # The boxes get a copy of these programs.
[[ ${platforms[*]} != *compose* ]] || lent+=(docker-compose)
[[ ! ${platforms[*]} =~ kubernetes|deployment|rollout|nodes ]] ||
    lent+=(kube{ctl,let,-apiserver,-controller-manager,-scheduler} etcd coredns)
for program in debootstrap ip pgrep git /usr/bin/python3; do
    command -v "$program" >/dev/null || fail "$program is missing: run tools/install-dependencies.sh --ci"
done
for program in "${lent[@]}"; do
    command -v "$program" >/dev/null || fail "$program is missing: --help says how to get it from conda-forge"
done

# of_last_release SCRIPT: runs that script of the last release, and prints the paths of what it has built.
of_last_release() {
    local folder=$root/build/earlier/$last_release
    [[ -d $folder ]] || git clone --quiet --no-checkout "$root" "$folder"
    git -C "$folder" checkout --quiet --detach "$last_release" && "$folder/$1" | sed "s|^|$folder/|"
}

[[ $package || ! ${platforms[*]} =~ archive|systemd|restarts|compose|kubernetes ]] ||
    package=$root/$("$root/tools/package.sh" | grep /bellwether_)
[[ $archive ]] || archive=$root/$("$root/tools/release.sh")
[[ $old_archive || ! ${platforms[*]} =~ upgrade|compose|kubernetes|deployment ]] ||
    old_archive=$(of_last_release tools/release.sh)
[[ $old_package || ! ${platforms[*]} =~ systemd ]] ||
    old_package=$(of_last_release tools/package.sh | grep /bellwether_)

# Runs a command in a PID namespace, so that all its processes end with this script, even after SIGKILL.
confined() {
    setpriv --pdeathsig KILL unshare --pid --fork --kill-child --mount-proc bash -c '"$@"; exit' - "$@" &
    wait $!
}

remove_boxes() {
    for box in "$lab"/boxes/*/; do
        [[ -d $box ]] || continue
        rm -f "$box/pid" # Of a namespace that is gone.
        "$here/box.sh" "$lab" down "$(basename "$box")"
    done
}

clean_up() {
    jobs -pr | xargs --no-run-if-empty kill -KILL
    remove_boxes
    [[ $kept_lab ]] || rm -rf --one-file-system "$lab"
}

# What the boxes need of the repository. Its scripts that install and build have nothing left to do.
share() {
    local share=$lab/share
    rm -rf "${share:?}"/{source,bin,new.deb,old.*}
    mkdir -p "$share"/{bin,source/{tools,build/{archives,package}}}
    tar -C "$root" --exclude mesh.toml --exclude keys -c packaging client/{examples,python} tests/release/platforms |
        tar -C "$share/source" -x
    for script in install-toolchain package release; do
        echo '#!/bin/sh' | install /dev/stdin "$share/source/tools/$script.sh"
    done
    (cd "$share/source/build/archives" && cp "$archive" . && sha256sum ./*.tar.gz >SHA256SUMS)
    [[ -z $package ]] || cp "$package" "$share/source/build/package/bellwether_new.deb"
    [[ -z $package ]] || cp "$package" "$share/new.deb"
    [[ -z $old_archive ]] || cp "$old_archive" "$share/old.tar.gz"
    [[ -z $old_package ]] || cp "$old_package" "$share/old.deb"
    cp "$here/docker.sh" "$share/bin/docker"
    for program in "${lent[@]}"; do cp "$(command -v "$program")" "$share/bin/"; done
}

# Boxes have no route out, so apt's cache gets what the package needs, and needrestart.
cache_dependencies() {
    cp "$package" "$lab/root/tmp/package.deb" &&
        confined chroot "$lab/root" apt-get -qq --download-only install /tmp/package.deb needrestart &&
        rm "$lab/root/tmp/package.deb"
}

run_tests() {
    BELLWETHER_LAB=$lab BELLWETHER_PLATFORMS=${platforms[*]} PYTHONPATH=$here:$root/tests \
        confined /usr/bin/python3 -B -m unittest --verbose "$@"
}

umask 022
lab=${kept_lab:-$(mktemp -d /var/tmp/bellwether-platforms.XXXXXX)}
[[ ! -e $lab || -e $lab/lab.lock || -z $(ls -A "$lab") ]] || fail "$lab has other files: name a new directory"
mkdir -p "$lab"
exec {lock}>"$lab/lab.lock"
flock --nonblock "$lock" || fail "another run uses $lab"
trap clean_up EXIT
remove_boxes
share
if [[ ! -e $lab/root-is-complete ]]; then
    echo "Making a Debian root"
    rm -rf --one-file-system "${lab:?}/root"
    confined "$here/roots.sh" "$lab" || fail "no Debian root: $(tail "$lab/roots.log")"
fi
[[ -z $package ]] || cache_dependencies || fail "apt cannot fetch what the package needs"
[[ ! ${platforms[*]} =~ compose|kubernetes|deployment|rollout ]] || run_tests images
run_tests "${platforms[@]/#/on_}"
