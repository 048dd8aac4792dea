name: websocket
thresholds:
  - errorRate < 0.2 # The server refuses some requests on purpose.
  - { condition: errorRate <= 0, step: "WS /rooms/:id" }
  - { condition: sum >= 40, metric: ws_msgs_received }
workflows:
  - { name: chat, kind: k6, duration: 60s, workers: 2, tool: { script: k6.js, url: "${TARGET}" } }
