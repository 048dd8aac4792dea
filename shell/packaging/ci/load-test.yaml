name: load-test
thresholds: [p95Ms < 1000, errorRate < 0.01]
workflows:
  - name: home
    kind: http
    duration: 30s
    rate: 50
    http: { url: "${TARGET}/" }
