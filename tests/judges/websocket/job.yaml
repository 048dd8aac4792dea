name: websocket
thresholds:
  # The server refuses these connections on purpose.
  - { condition: errorRate <= 1, step: WS /closed/rooms }
  - { condition: errorRate <= 1, step: WS /closed/news }
  - { condition: errorRate <= 0, step: "WS /rooms/:id" }
  - { condition: sum >= 40, metric: ws_msgs_received }
workflows:
  - { name: chat, kind: k6, duration: 60s, workers: 2, tool: { script: k6.js, url: "${TARGET}" } }
