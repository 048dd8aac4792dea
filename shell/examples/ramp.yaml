name: ramp
target: builtin
datacenters: { count: 2 }
thresholds: [p95Ms < 200, errorRate < 0.01]
workflows:
  - name: browse
    kind: http
    stages: [{ duration: 10s, rate: 100 }, { duration: 10s, rate: 100 }]
    steps:
      - { name: list, url: "${TARGET}/products", extract: { id: "$.items[0].id" } }
      - { name: product, url: "${TARGET}/products/${id}" }
