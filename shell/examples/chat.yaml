# Guests of a chat. 'hyperscale run chat.yaml' starts a target that returns each message.
name: chat
target: builtin
thresholds: [p95Ms < 200, errorRate < 0.01]

workflows:
  - name: talk
    kind: http
    duration: 5s
    vus: 50
    ramp: 1s
    steps:
      - name: join
        webSocket:
          url: ${TARGET}/chat
          send: { type: join, guest: "${vu}" }
          await: { json: $.type, is: join }
        extract: { guest: $.guest }
      - name: say hello
        webSocket:
          send: { type: say, text: "hello from ${guest}" }
          await: "hello from ${guest}"
        check: { is quick: { latency: 100ms } }
        think: [200ms, 400ms]
        repeat: 5
