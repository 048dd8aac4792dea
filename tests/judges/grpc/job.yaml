name: grpc
files: [stock.proto]
thresholds:
  - { condition: errorRate <= 0.25, step: /shop.Stock/Reserve }
  - { condition: errorRate <= 0.2, step: /shop.Stock/Watch }
  - { condition: sum >= 88, metric: grpc_streams_msgs_received }
workflows:
  - { name: stock, kind: k6, duration: 60s, workers: 2, tool: { script: k6.js, url: "${TARGET}" } }
