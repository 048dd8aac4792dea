# The parts of nightly that run the packages for real: tests/deployments/README.md.

# Publishes this tree and release 04a4f07 as native files, once.
publish_both() {
    if [ -e "$scratch/old/hyperscale" ]; then return; fi
    mkdir -p "$scratch/04a4f07" && git archive 04a4f07 | tar -x -C "$scratch/04a4f07" &&
        dotnet publish shell -v quiet -r linux-x64 -o "$scratch/new" &&
        dotnet publish "$scratch/04a4f07/shell" -v quiet -r linux-x64 -p:RunAnalyzers=false -o "$scratch/old"
}

# trial NAME 'DEBIAN PACKAGES' [ARGUMENTS]
trial() {
    local packages
    read -ra packages <<<"gcc zlib1g-dev mmdebstrap $2"
    if [ "$(id -u)" -ne 0 ] || ! command -v apt-get >/dev/null; then
        skip_trial "$1" "root on Debian"
    elif timeout 900 apt-get -o DPkg::Lock::Timeout=300 install -qq --no-install-recommends "${packages[@]}" \
        >/dev/null && publish_both; then
        check "tests/deployments/$1/run" "$scratch/new/hyperscale" "$scratch/old/hyperscale" "${@:3}"
    else
        broken "the trial $1 could not be prepared"
    fi
}

skip_trial() {
    echo "the trial $1 needs $2" >&2
    skipped=$((skipped + 1))
}

debian() { trial debian 'qemu-system-x86 e2fsprogs lintian' "$@"; }

kubernetes() {
    local containers='runc containerd containernetworking-plugins buildah busybox-static'
    if [ ! -d /sys/fs/cgroup/memory ] || ! command -v micromamba >/dev/null; then
        skip_trial kubernetes "cgroup v1 and micromamba"
    # Later kubelets refuse cgroup v1.
    elif timeout 900 micromamba create -qy -p "$scratch/kubernetes" --override-channels -c conda-forge \
        kubernetes-{client,node,server}=1.34 kubernetes-helm etcd coredns k6 >/dev/null; then
        PATH="$PATH:$scratch/kubernetes/bin" trial kubernetes "$containers iproute2 iptables conntrack jq" "$@"
    else
        broken "Kubernetes could not be installed"
    fi
}
