# The results of the night's parts. With them, a night that was stopped goes on where it was.

night=.artifacts/night

# A line for each run: part, commit, seconds, passed, failed, skipped.
results=$night/results.tsv
mkdir -p $night && touch $results

# What a result is about: the commit, and the settings of a deeper night. Changes that are not committed make it
# say nothing.
describe() {
    local words name
    words=$(git rev-parse --short=8 HEAD)
    for name in "${!NIGHTLY_@}" "${!PROPERTY_@}"; do words+=" $name=${!name}"; done
    if [ -n "$(git status --porcelain)" ]; then echo "$words dirty"; else echo "$words"; fi
}

find_last() { awk -F '\t' -v part="$1" '$1 == part { last = $0 } END { print last }' $results; }

record() {
    local began=$SECONDS before=("$passed" "$failed" "$skipped") words commit
    commit=$(describe)
    read -ra words <<<"$1"
    "${words[@]}"
    if [ "$(describe)" != "$commit" ]; then commit="${commit% dirty} dirty"; fi
    if [ $((passed + failed)) -eq $((before[0] + before[1])) ]; then broken "the part '$1' has checked nothing"; fi
    printf '%s\t%s\t%d\t%d\t%d\t%d\n' "$1" "$commit" $((SECONDS - began)) $((passed - before[0])) \
        $((failed - before[1])) $((skipped - before[2])) >>$results
}

# A part that has passed at this commit only adds its counts.
resume() {
    local at ok bad left
    IFS=$'\t' read -r _ at _ ok bad left < <(find_last "$1")
    if [ "$at" = "$(describe)" ] && [ "$bad" -eq 0 ] && [[ $at != *dirty ]]; then
        passed=$((passed + ok)) skipped=$((skipped + left))
    else
        record "$1"
    fi
}

print_table() {
    local part at seconds ok bad left
    printf '| Part | Commit | Minutes | Result |\n|---|---|---|---|\n'
    while IFS= read -r part; do
        IFS=$'\t' read -r _ at seconds ok bad left < <(find_last "$part")
        if [ -z "$at" ]; then
            echo "| $part | | | not run |"
        else
            echo "| $part | $at | $(((seconds + 59) / 60)) | $ok passed, $bad failed, $left skipped |"
        fi
    done < <(list_parts)
}
