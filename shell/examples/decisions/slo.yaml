# A datacenter needs 100 requests before gates compare its latencies.
name: slo
target: builtin
variables: { datacenters: 1 }
datacenters: { count: "${datacenters}" }
slo: { p50Ms: 50 }
workflows:
  - { name: browse, kind: http, rate: 50, duration: 12s, http: { url: "${TARGET}/products" } }
