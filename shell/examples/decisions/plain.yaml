# Three seconds of light load.
name: plain
target: builtin
variables: { datacenters: 1 }
datacenters: { count: "${datacenters}" }
workflows:
  - { name: browse, kind: http, rate: 10, duration: 3s, http: { url: "${TARGET}/products" } }
