# The night's part for Windows and macOS. The programs for Windows run under Wine, beside a target and a
# cluster on Linux.

linux=$PWD/.artifacts/bin/Hyperscale.Det.Shell/release/hyperscale

install_wine() {
    install_from_debian wine wine64
    command -v wine >/dev/null || { broken "wine is missing; install it"; return 1; }
    export WINEPREFIX=$scratch/wine WINEDEBUG=-all
    # Else Wine offers to download a .NET and a browser of its own.
    WINEDLLOVERRIDES='mscoree,mshtml=' wine wineboot --init >/dev/null 2>&1 && wine winecfg -v win10
}

windows() {
    DOTNET_SYSTEM_GLOBALIZATION_INVARIANT=1 DOTNET_EnableWriteXorExecute=0 \
        timeout 3600 wine "$scratch/win/$1/$1.exe" "${@:2}"
}

# Starts a server of the Linux build, and sets url to the first address that it prints.
serve() {
    "$linux" "$@" >"$scratch/$1.out" 2>"$scratch/$1.log" &
    servers+=($!)
    for _ in $(seq 600); do
        url=$(grep -om1 'http://127[0-9.:]*' "$scratch/$1.out" | head -1)
        if [ -n "$url" ]; then return; fi
        sleep 0.1
    done
    return 1
}

# The number of the first JSON field with this name.
number_of() { grep -om1 "\"$1\": *[0-9]*" | head -1 | tr -dc 0-9; }

# Runs the README's job with this command. The target must have served what the result says.
is_counted_right() {
    local before served reported
    before=$(curl -s "$target/stats" | number_of served)
    windows hyperscale "$@" 'shell\examples\ramp.yaml' --target "$target" --report "Z:$scratch/$1.json" ||
        return
    served=$(($(curl -s "$target/stats" | number_of served) - before))
    reported=$(sed -n '/"totals"/,$p' "$scratch/$1.json" | number_of requests)
    echo "the result has $reported requests, and the target has served $served"
    [ "$served" -gt 0 ] && [ "$served" -eq "$reported" ]
}

is_refused() {
    local said
    said=$(windows hyperscale "$1" 2>&1)
    [ $? -eq 2 ] && grep 'only on Linux' <<<"$said"
}

# The others take too long, or need git under Wine.
has_equal_hashes() {
    local arguments=(hashes --seeds 200 --without large performance upgrade)
    hyperscale-sim "${arguments[@]}" >"$scratch/linux.hashes" || { grep breaks "$scratch/linux.hashes"; return 1; }
    windows hyperscale-sim "${arguments[@]}" | diff "$scratch/linux.hashes" -
}

publish() { dotnet publish "$1" -r "$2" --self-contained -v quiet -o "$scratch/$3"; }

laptop() {
    local servers=() target url
    # The build has the analyzer for calls into Linux.
    check publish shell osx-arm64 mac
    check publish shell win-x64 win/hyperscale
    check publish sim win-x64 win/hyperscale-sim
    build shell && build sim && install_wine || return
    check windows hyperscale run 'shell\examples\ramp.yaml' --report "Z:$scratch/report.html" --out "Z:$scratch"
    if serve target --port 0 && target=$url && serve dev --http 127.0.0.1:0; then
        check is_counted_right run --out "Z:$scratch"
        check is_counted_right submit --wait --gate "$url"
    else
        broken "the target or the cluster did not start"
    fi
    kill "${servers[@]}"
    wait "${servers[@]}"
    check is_refused gate
    check has_equal_hashes
    wineserver --wait
}
