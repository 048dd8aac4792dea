name: named
thresholds:
  - errorRate < 0.2 # The server refuses some requests on purpose.
  - { condition: errorRate <= 0, step: "checkout::pay" }
  - { condition: checkRate >= 0.75, check: found }
  - { condition: sum >= 40, metric: orders }
  - { condition: max <= 19, metric: basket }
workflows:
  - { name: shop, kind: k6, duration: 60s, workers: 2, tool: { script: k6.js, url: "${TARGET}" } }
