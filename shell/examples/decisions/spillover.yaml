# It takes all four cores of a datacenter of 'hyperscale dev'.
name: spillover
target: builtin
variables: { duration: 3s }
datacenters: { preferred: [dc-a] }
workflows:
  - name: browse
    kind: http
    workers: 2
    cores: 2
    rate: 10
    duration: ${duration}
    http: { url: "${TARGET}/products" }
