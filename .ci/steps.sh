# What run and nightly share: the load tools, the sum of all results, and what repeats a failure.
export COYOTE_CLI_TELEMETRY_OPTOUT=1 DOTNET_CLI_TELEMETRY_OPTOUT=1 DOTNET_NOLOGO=1 DOTNET_CLI_UI_LANGUAGE=en

scratch=$(mktemp -d)
trap 'rm -rf "$scratch"' EXIT
# A test runner catches Ctrl+C, so the script would go on and count it as done. Background jobs ignore it.
trap 'kill $(jobs -p) 2>/dev/null; exit 130' INT
PATH="$PWD/.artifacts/bin/Hyperscale.Det.Sim/release:$PATH"

passed=0 failed=0 skipped=0 failures=
kept=.artifacts/failures

# The IETF's test data is not ours, so it can only lie beside the checkout.
cookies=$PWD/../shared/suites/cookies.json
if [ -e "$cookies" ]; then export COOKIE_SUITE=${COOKIE_SUITE:-$cookies}; fi

# A step can fail without a failed test, by not building or by dying: that counts as one failure.
broken() {
    echo "$1" >&2
    failed=$((failed + 1))
    failures+=$'\n'$1
}

# Runs a command that counts as one test.
check() {
    echo "\$ $*"
    if "$@" </dev/null; then passed=$((passed + 1)); else broken "failed with exit code $?: $*"; fi
}

build() {
    dotnet build -c Release -v quiet "$@" || { broken "$1 does not build"; return 1; }
}

# run_tests FOLDER [ARGUMENTS]
run_tests() {
    local folder=tests/$1 name
    shift
    build "$folder" || return
    name=$(basename "$folder"/*.csproj .csproj)
    rm -f "$scratch/chosen.trx"
    ".artifacts/bin/$name/release/$name" -result-trx "$scratch/chosen.trx" "$@"
    add_run "$name" $? "$scratch/chosen.trx"
}

# add_run NAME EXIT_CODE RESULTS
add_run() {
    local before=$failed
    add_results "$3" || broken "$1 ran no test"
    if [ "$2" -ne 0 ] && [ "$failed" -eq "$before" ]; then broken "$1 ended with $2"; fi
    slowest_classes "$3"
}

# An earlier commit cannot be mended, so a later advisory or a later SDK's warning must not fail its build.
as_released=(-p:RunAnalyzers=false -p:NuGetAudit=false -p:TreatWarningsAsErrors=false)

# Builds an earlier commit once, and names its program for the tests of upgrades.
use_release() {
    local kept_build=$PWD/.artifacts/releases/$1
    export HYPERSCALE_BEFORE=$kept_build/hyperscale
    if [ -e "$kept_build" ]; then return; fi
    mkdir -p "$scratch/$1" .artifacts/releases
    git archive "$1" | tar -x -C "$scratch/$1" || { broken "commit $1 is missing; run git fetch --unshallow"; return 1; }
    build "$scratch/$1/shell" "${as_released[@]}" &&
        mv "$scratch/$1/.artifacts/bin/Hyperscale.Det.Shell/release" "$kept_build"
}

# Profiling costs the runtime 20 seconds, and then makes a long search about 15% faster.
simulate() {
    DOTNET_TieredPGO=1 hyperscale-sim "$@" | tee "$scratch/simulated" && return
    local code=$?
    keep_replays <"$scratch/simulated"
    return $code
}

# Reads the output of a failure. It keeps the first commands that replay it, each with its schedule or its plan.
keep_replays() {
    local line words file
    mkdir -p $kept
    while IFS= read -r line; do
        read -ra words <<<"$line"
        if [ "${words[1]}" = replay ]; then
            file=$kept/${words[5]}-${words[3]}.json
            # Its exit code is that of the failure.
            hyperscale-sim shrink "${words[@]:2}" --within 20 --out "$file" </dev/null >/dev/null
            [ -s "$file" ] || echo "seed ${words[3]} has left no plan" >&2
        else
            file=$(sed "s/.* --replay ['\"]\?//; s/\.schedule.*/.schedule/" <<<"$line")
            cp "$file" $kept
            line=${line/"$file"/$kept/${file##*/}}
        fi
        failures+=$'\n'"to repeat it: dotnet run -c Release --project sim -- ${line#* }"
    done < <(grep -aoE 'hyperscale-sim (replay --seed|explore --coyote --replay) [^<&]*' |
        awk '!/ --html / && !seen[$0]++' | sed -n 1,5p)
}

# Adds the tests of a .trx file to the sum. It fails if no test ran.
add_results() {
    local counters total executed ok line
    counters=$(grep -o '<Counters [^>]*>' "$1" 2>/dev/null)
    count() { sed -n "s/.* $1=\"\([0-9]*\)\".*/\1/p" <<<"$counters"; }
    total=$(count total) executed=$(count executed) ok=$(count passed)
    [ "${executed:-0}" -gt 0 ] || return 1
    while IFS= read -r line; do failures+=$'\n'$line; done < <(
        grep -zoP '(?s)<UnitTestResult [^>]*outcome="Failed".*?</UnitTestResult>' "$1" | tr '\n\0' ' \n' |
            sed -E 's/.* testName="([^"]*)".*<ErrorInfo> *(<Message>([^<]{0,400}))?.*/failed: \1: \3/')
    if [ "$ok" -lt "$executed" ]; then keep_replays < <(grep -zoP '(?s)<ErrorInfo>.*?</ErrorInfo>' "$1"); fi
    # The tests that a dead process did not run are in no counter.
    if grep -q 'FATAL ERROR' "$1"; then broken "the process of ${1##*/} has died; its other tests did not run"; fi
    passed=$((passed + ok))
    failed=$((failed + executed - ok))
    # Tests that the command did not choose are not runnable.
    skipped=$((skipped + total - executed - $(count notRunnable)))
}

# Prints the 20 classes whose tests took longest in these .trx files.
slowest_classes() {
    echo "The slowest classes, in seconds:"
    grep -ho '<UnitTestResult [^>]*>' "$@" |
        sed -n 's/.* testName="Hyperscale\.Det\.Tests\.\([^("]*\)\.[^.("]*[("].* duration="\([^"]*\)".*/\1:\2/p' |
        awk -F: '{ sum[$1] += $2 * 3600 + $3 * 60 + $4 } END { for (one in sum) printf "%6.1f %s\n", sum[one], one }' |
        sort -rn | sed -n 1,20p
}

# The failures come again here, because a long log is often cut to its end.
finish() {
    rm -f $kept/failures.txt
    if [ -n "$failures" ]; then
        mkdir -p $kept
        tee $kept/failures.txt <<<"$failures"
        sed 's/^/    /' <<<"$failures" >>"${GITHUB_STEP_SUMMARY:-/dev/null}"
    fi
    echo "$passed passed, $failed failed, $skipped skipped"
    [ "$failed" -eq 0 ]
}

is_root_on_debian() { [ "$(id -u)" -eq 0 ] && command -v apt-get >/dev/null; }

# A fresh machine has no package lists.
update_packages() {
    if [ -z "${has_lists:-}" ]; then timeout 120 apt-get update -qq >/dev/null 2>&1 && has_lists=1; fi
}

# Elsewhere, the user installs them.
install_from_debian() {
    if ! is_root_on_debian || dpkg -s "$@" >/dev/null 2>&1; then return; fi
    update_packages
    timeout 900 apt-get -o DPkg::Lock::Timeout=300 install -qq --no-install-recommends "$@" >/dev/null 2>&1 ||
        { echo "$* could not be installed" >&2; return 1; }
}

# GitHub's runners have Chrome. Ubuntu's package is a snap, which the tests cannot use.
install_browser() {
    command -v google-chrome >/dev/null || grep -qsx ID=ubuntu /etc/os-release || install_from_debian chromium
}

# Small load tools. The tests of those that are missing are skipped.
install_tools() {
    install_from_debian wrk hey apache2-utils strace
    # The tests of pages come late, so a browser is there by then.
    install_browser &
    if ! type k6 locust helm >/dev/null 2>&1 && command -v micromamba >/dev/null; then
        timeout 120 micromamba create -qy -p "$scratch/conda" --override-channels -c conda-forge k6 locust \
            kubernetes-helm >/dev/null 2>&1 || echo "k6, Locust and Helm could not be installed" >&2
        PATH="$PATH:$scratch/conda/bin"
    fi
}
