name: page
variables: { path: products }
thresholds: [p95Ms < 200, errorRate < 0.01]
workflows:
  - name: browse
    kind: http
    rate: 50
    duration: 6s
    warmUp: 1s
    steps: [{ name: get, url: "${TARGET}/${path}", expect: [200] }]
