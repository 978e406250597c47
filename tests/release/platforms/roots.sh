#!/usr/bin/env bash
# roots.sh LAB: makes LAB/share/base.tar and base13.tar (they stand in for debian:12-slim and 13-slim) and LAB/root
# (Debian with systemd and the container engines). The engines are installed only there, never on the host.
# Needs root and debootstrap.
set -euo pipefail
lab=$(realpath -m "$1") root=$(realpath -m "$1")/root
# shellcheck disable=SC2016 # apt fills it in.
mirror=$(apt-get indextargets --format '$(REPO_URI)' 'Created-By: Packages' 'Codename: bookworm' | sed -n 1p)
mkdir -p "$lab/share" "$root/etc/dpkg/dpkg.cfg.d"
echo force-unsafe-io >"$root/etc/dpkg/dpkg.cfg.d/fast"
unshare --mount debootstrap --variant=minbase bookworm "$root" "$mirror" >"$lab/roots.log"
rm -f "$root"/var/cache/apt/archives/*.deb
tar -C "$root" -cf "$lab/share/base.tar" .
unshare --mount debootstrap --variant=minbase trixie "$root-13" "$mirror" >>"$lab/roots.log"
tar -C "$root-13" --exclude '*.deb' -cf "$lab/share/base13.tar" .
rm -rf --one-file-system "$root-13"
printf '#!/bin/sh\nexit 101\n' | install /dev/stdin "$root/usr/sbin/policy-rc.d"
chroot "$root" env DEBIAN_FRONTEND=noninteractive apt-get -qq --no-install-recommends install \
    systemd systemd-sysv dbus sudo iproute2 procps curl jq \
    podman runc netavark aardvark-dns catatonit iptables containerd containernetworking-plugins openssl postgresql \
    >>"$lab/roots.log" 2>&1
rm "$root/usr/sbin/policy-rc.d"
# A booted copy starts no engine, no database, and no timer that would call the mirror.
rm -f "$root"/etc/systemd/system/*.wants/{podman,containerd,cni,postgresql,apt-,e2scrub,fstrim}*
cat >"$root/etc/containers/containers.conf" <<EOT
[containers]
default_ulimits = ["nofile=4096:4096", "nproc=4096:4096"] # Within our own limits, which root may be unable to raise.
[engine]
cgroup_manager = "cgroupfs"
events_logger = "file"
runtime = "runc"
[network]
network_backend = "netavark"
EOT
printf '[storage]\ndriver = "overlay"\nrunroot = "/run/containers"\ngraphroot = "/var/lib/containers"\n' >"$root/etc/containers/storage.conf"
printf 'APT::Get::Assume-Yes "true";\nAPT::Install-Recommends "false";\n' >"$root/etc/apt/apt.conf.d/unattended"
touch "$lab/root-is-complete"
