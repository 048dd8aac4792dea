# What both trials do with a cluster. The target's log judges each result.
set -Eeuo pipefail
root=$(realpath "$here/../../..")
chart=$root/shell/packaging/helm/hyperscale
target=http://$NODE_ADDRESS:8080
cd "$(mktemp -d -p "$PWD")"
export XDG_STATE_HOME=$PWD XDG_CACHE_HOME=$PWD KUBECACHEDIR=$PWD/cache
kubectl config set-context --current --namespace hyperscale >/dev/null
node "$here/target.js" >target.log &
trap '[ $? = 0 ] || show_pods >&2; kill $(jobs -p)' EXIT
trap 'echo "failed: $BASH_COMMAND" >&2' ERR

# With the last words of those that have crashed.
show_pods() {
    kubectl get pods --all-namespaces
    kubectl get pods -o name | xargs -n1 kubectl logs --previous --prefix --tail 5 2>/dev/null || true
}

hyperscale() { "$NEW" "$@"; }

disks() { "$chart/disks" hyperscale "$@"; }

step() { printf '\n== %s (%d s)\n' "$1" "$SECONDS"; }

# same WHAT EXPECTED ACTUAL
same() {
    echo "$1: expected $2, actual $3"
    [ "$2" = "$3" ]
}

await() {
    local deadline=$((SECONDS + 300))
    while [ $SECONDS -le $deadline ]; do
        if "$@" >/dev/null 2>&1; then return; fi
        sleep 1
    done
    # The last try shows its error.
    "$@" >/dev/null
}

# has_workers COUNT
has_workers() {
    hyperscale status --cluster --all --json |
        jq -e "[.nodes[] | select(.role == \"worker\" and .state != \"stopped\" and .state != \"silent\")]
            | length == $1 and all(.state != \"unknown\")"
}

logged() { grep -c " /$1/" target.log; }

# write_load NAME DURATION [FIELDS]
write_load() {
    cat >"$1.yaml" <<END
name: $1
variables: { n: { counter: 1 } }
${3:-}
workflows:
  - { name: load, kind: http, cores: 1, rate: 50, duration: $2, http: { url: "\${TARGET}/$1/\${n}" } }
END
}

requests_of() { hyperscale report "$1" report.json >/dev/null && jq .totals.requests report.json; }

# whole_job NAME [FIELDS]
whole_job() {
    write_load "$1" 4s "${2:-}"
    job=$(hyperscale submit "$1.yaml" --target "$target")
    hyperscale watch "$job" >"$1.log"
    same "requests in the target's log and in the result" "$(logged "$1")" "$(requests_of "$job")"
}

# under_load NAME COMMAND... The job has no retries, so it would not survive a lost attempt.
under_load() {
    local load
    write_load "$1" 30m "retryBudget: 0"
    load=$(hyperscale submit "$1.yaml" --target "$target")
    await logged "$1"
    "${@:2}"
    sleep 10
    hyperscale cancel "$load" >/dev/null
    hyperscale watch "$load" >"$1.log" || true
    same "the job's end" cancelled "$(hyperscale status "$load" --json | jq -r .state)"
    sleep 3
    grep " /$1/" target.log | awk -v result="$(requests_of "$load")" '
        NR > 1 && $1 - last > gap { gap = $1 - last }
        NR == 1 { first = $1 }
        { last = $1; twice += seen[$2]++ > 0 }
        END {
            missing = (last - first) / 1000 - (NR - 1) / 50
            printf "log %d, result %d, sent twice %d; longest gap %.2f s, missing %.2f s of %d s\n",
                NR, result, twice, gap / 1000, missing, (last - first) / 1000
            # A worker that stops may cut a request off.
            exit !(gap < 3000 && missing < 3 && twice == 0 && result >= NR && result - NR <= 2)
        }'
}

# run_command SCRIPT. Its result is in command.log.
run_command() {
    jq -n --arg script "$1" '{ name: "command", retryBudget: 0, workflows: [
        { name: "sh", kind: "exec", cores: 1, duration: "1m", exec: { command: ["sh", "-c", $script] } } ] }' \
        >command.json
    hyperscale submit command.json --wait >command.log 2>&1
}

# The leak ends at 2 GiB, also if nothing stops it.
leak() {
    if run_command 'head -c 2G /dev/zero | tail >/dev/null'; then return 1; fi
    grep -m1 memory command.log
    same "restarts of workers" 0 "$(kubectl get pods -l hyperscale=worker -o json |
        jq '[.items[].status.containerStatuses[].restartCount] | add')"
}

keys_are_closed() {
    run_command '! grep -aE "hsj[_]|PRIVATE[ ]KEY" /proc/*/environ /etc/hyperscale/*/* && [ $(id -u) = 1654 ]'
    echo "a command reads no key and no token"
}

waits_for_data() { kubectl logs "$1" | grep 'hyperscale recover'; }

lose_disks() {
    local pod
    for pod in gate-1 manager-0; do
        kubectl delete pvc "data-$pod" --wait=false
        kubectl delete pod "$pod"
        await waits_for_data "$pod"
        disks recover "$pod"
    done
}

# Each role's first new pod came after the last pod of the role before was ready.
rolled_by_role() {
    same "replaced by role" true "$(kubectl get pods -l hyperscale -o json | jq '
        [.items[] | select(.metadata.deletionTimestamp | not)] | group_by(.metadata.labels.hyperscale)
        | map((map(.metadata.creationTimestamp) | min),
            (map(.status.conditions[] | select(.type == "Ready").lastTransitionTime) | max)) | . == sort')"
}
