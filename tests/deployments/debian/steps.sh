# shellcheck shell=bash
# What the parts share: checks, the cluster, jobs, and the comparison with nginx's log.
gates=(hyperscale-gate@gate-{1,2,3})
managers=(hyperscale-manager@east.manager-{1,2,3})
workers=(hyperscale-worker@east.worker-{1,2})
units=("${gates[@]}" "${managers[@]}" "${workers[@]}")
worker=${workers[0]}
log=/var/log/target.log
passed=0 failed=0

# check SENTENCE COMMAND...
check() {
    if "${@:2}" >said 2>&1; then
        echo "ok      $1"
        passed=$((passed + 1))
    else
        echo "FAILED  $1"
        tail -n 25 said | cut -c-600 | sed 's/^/        /'
        failed=$((failed + 1))
    fi
}

not() { ! "$@"; }

equal() { [ "$1" = "$2" ] || { echo "expected '$1', found '$2'"; return 1; }; }

soon() {
    local deadline=$((SECONDS + 30))
    until "$@"; do
        [ $SECONDS -lt $deadline ] || return 1
        sleep 1
    done
}

client() { timeout 300 hyperscale "$@"; }

property() { systemctl show -p "$1" --value "${@:2}" | grep .; }

# Runs the line of the manual that has this text.
manual() {
    local line
    line=$(sed -n '/```sh/,/```/p' deploy.md | grep -m1 -F "$1") && bash -c "$line"
}

install_package() { cp "$1.deb" hyperscale_package.deb && manual 'sudo apt install'; }

has_nodes() {
    client status --cluster --json | jq -e "[.nodes[] | select(.state | IN(\"up\", \"pressed\"))] | length >= $1"
}

new_cluster() {
    systemctl stop 'hyperscale-*'
    systemctl reset-failed
    dpkg --purge hyperscale
    rm -rf /etc/hyperscale /var/lib/hyperscale bundles bundle
    # shellcheck source=/dev/null
    install_package "$1" && client setup cluster.yaml && cp -r bundles/hosts/127.0.0.1 bundle &&
        manual 'cp -r' && manual 'chown' && manual 'hyperscale init' && manual 'systemctl enable' &&
        property StatusText "${gates[0]}" | cat >first-status &&
        systemctl enable --now "${units[@]}" && . bundles/clients/admin/env && soon has_nodes 8
}

need_cluster() { [ -x /usr/bin/hyperscale ] || check "a new cluster starts" new_cluster new; }

# Leaves only the first worker, with these lines added to its unit.
one_worker() {
    systemctl stop "${workers[@]}"
    mkdir -p "/run/systemd/system/$worker.service.d"
    printf '%s\n' '[Service]' "$@" >"/run/systemd/system/$worker.service.d/judge.conf"
    systemctl daemon-reload
    systemctl start "$worker"
}

# Without a user for commands, a worker runs only those that its file names.
allow_shell() { jq '.commands.allowed = ["sh"]' bundle/east.worker-1.json >/etc/hyperscale/east.worker-1.json; }

both_workers() { one_worker; systemctl start "${workers[1]}"; }

# submit_command SCRIPT [FIELDS]
submit_command() {
    jq -n --arg script "$1" '{ name: "command", retryBudget: 0, workflows: [{ name: "command", kind: "exec",
        cores: 1, duration: "3m", exec: { command: ["sh", "-ec", $script] }, '"${2:-}"' }] }' >command.json
    client submit command.json
}

run_command() { client watch "$(submit_command "$@")"; }

served() { wc -l <$log; }

serves_over() { [ "$(served)" -gt "$1" ]; }

# It has no retry, so a lost attempt fails the job.
submit_load() {
    : >$log
    jq -n --arg duration "$1" '{ name: "load", retryBudget: 0, workflows: [{ name: "load", kind: "http",
        cores: 1, duration: $duration, rate: 20, http: { url: "http://127.0.0.1:8080/" } }] }' >load.json
    load=$(client submit load.json 2>said) || cat said
}

begin_load() {
    submit_load 1h
    check "the load begins" soon serves_over 20
}

# end_load STOPS: each stop of the generator may cut off two requests, which count as sent.
end_load() {
    check "the load goes on without a retry" soon serves_over $(($(served) + 40))
    client cancel "$load" >/dev/null
    soon not pgrep -f load-http >/dev/null
    sleep 5 # The last numbers follow the cancellation.
    compare cancelled $(($1 * 2))
}

# compare STATE CUT_OFF_MAX
compare() {
    local reported gap
    client status "$load" --json >status.json
    reported=$(jq 'first(.. | .totals? | objects).requests' status.json)
    gap=$(awk 'NR > 1 && $1 - last > gap { gap = $1 - last } { last = $1 } END { printf "%.1f", gap }' $log)
    echo "        the result has $reported requests; nginx has logged $(served), with a longest gap of $gap s"
    check "the job is $1" equal "$1" "$(jq -r .state status.json)"
    check "the result agrees with the log" test $((reported >= $(served) && reported <= $(served) + $2)) = 1
}
