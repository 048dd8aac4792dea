# Runs before Helm applies a release, for the gates and then for the managers. Helm alone would replace the
# pods of all roles at once, and cannot tell a new cluster from one that has lost a disk.
set -euo pipefail
account=/var/run/secrets/kubernetes.io/serviceaccount
namespace=$(cat $account/namespace)

# call GROUP PATH [CURL_OPTIONS...]
call() {
    curl --silent --show-error --fail-with-body --max-time 30 --retry 5 --retry-connrefused \
        --cacert $account/ca.crt --header @<(echo "Authorization: Bearer $(cat $account/token)") \
        --output /tmp/response "https://kubernetes.default.svc/$1/namespaces/$namespace/$2" "${@:3}" ||
        { cat /tmp/response >&2; return 1; }
}

response() { jq --exit-status "$@" /tmp/response >/dev/null; }

# Under Helm's name, so that Helm then finds nothing left to change.
apply() {
    call "$1" "$2?fieldManager=helm&force=true" --request PATCH --data-binary "@/hook/$3" \
        --header 'Content-Type: application/apply-patch+yaml'
}

# A Job runs once. An init container would also run on the empty disk that replaces a lost one.
prepare_disks() {
    local file
    call api/v1 "persistentvolumeclaims?labelSelector=hyperscale%3D$1"
    if response '.items != []'; then return; fi
    echo "the ${1}s are new; Jobs create their data directories"
    for file in /hook/init-"$1"-*; do apply apis/batch/v1 "jobs/${file##*/}" "${file##*/}"; done
}

replace_pods() {
    if response --argjson wanted "$(jq .spec.replicas "/hook/$1")" '.items[0].spec.replicas != $wanted'; then
        echo "the number of ${1}s has changed, so their data must move; see 'Change the gates or managers'" >&2
        exit 2
    fi
    apply api/v1 "secrets/${1}s" "$1-files"
    apply apis/apps/v1 "statefulsets/$1" "$1"
    echo "waiting until all ${1}s are replaced and ready"
    until response '.status.observedGeneration == .metadata.generation
        and .status.updatedReplicas == .spec.replicas and .status.readyReplicas == .spec.replicas'; do
        sleep 2
        call apis/apps/v1 "statefulsets/$1"
    done
}

for role in "$@"; do
    call apis/apps/v1 "statefulsets?fieldSelector=metadata.name%3D$role"
    if response '.items == []'; then prepare_disks "$role"; else replace_pods "$role"; fi
done
