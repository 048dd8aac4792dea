# Users without a pause want more CPU than this budget allows.
name: guard
target: builtin
workflows:
  - name: browse
    kind: http
    vus: 2
    duration: 20s
    budget: { cpuPercent: 10 }
    http: { url: "${TARGET}/products" }
