# The parts of nightly that run the packages for real: tests/deployments/README.md.

publish_native() {
    [ -e "$scratch/new/hyperscale" ] || dotnet publish shell -v quiet -r linux-x64 -o "$scratch/new"
}

old_native=$PWD/.artifacts/releases/$(.ci/releases)-native

publish_old() {
    if [ -e "$old_native/hyperscale" ]; then return; fi
    mkdir -p "$scratch/packaged" && git archive "$(.ci/releases)" | tar -x -C "$scratch/packaged" &&
        dotnet publish "$scratch/packaged/shell" -v quiet -r linux-x64 "${as_released[@]}" -o "$old_native"
}

# prepare NAME 'DEBIAN PACKAGES' [FUNCTION...]
prepare() {
    local packages step
    read -ra packages <<<"gcc zlib1g-dev $2"
    is_root_on_debian || { broken "the trial $1 needs root on Debian"; return 1; }
    install_from_debian "${packages[@]}" || { broken "the trial $1 lacks its packages"; return 1; }
    for step in "${@:3}"; do "$step" || { broken "the trial $1 failed in $step"; return 1; }; done
}

# trial NAME 'DEBIAN PACKAGES' [ARGUMENTS]
trial() {
    prepare "$1" "mmdebstrap $2" publish_native publish_old &&
        check "tests/deployments/$1/run" "$scratch/new/hyperscale" "$old_native/hyperscale" "${@:3}"
}

processors() {
    prepare processors 'qemu-system-x86 cpio' publish_native &&
        check tests/deployments/processors/run "$scratch/new/hyperscale"
}

arm() {
    prepare arm 'qemu-user-static curl' && build shell && build sim &&
        check tests/deployments/arm/run .artifacts/bin
}

debian() { trial debian 'qemu-system-x86 e2fsprogs lintian' "$@"; }

kubernetes() {
    local containers='runc containerd containernetworking-plugins buildah busybox-static'
    if [ ! -d /sys/fs/cgroup/memory ] || ! command -v micromamba >/dev/null; then
        broken "the trial kubernetes needs cgroup v1 and micromamba"
    # Later kubelets refuse cgroup v1.
    elif timeout 900 micromamba create -qy -p "$scratch/kubernetes" --override-channels -c conda-forge \
        kubernetes-{client,node,server}=1.34 kubernetes-helm etcd coredns k6 >/dev/null; then
        PATH="$PATH:$scratch/kubernetes/bin" trial kubernetes "$containers iproute2 iptables conntrack jq" "$@"
    else
        broken "Kubernetes could not be installed"
    fi
}
