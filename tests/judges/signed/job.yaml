# Send a JWT, and sign the body as Standard Webhooks does.
name: signed
thresholds: [errorRate <= 0]
variables:
  webhookKey: { env: WEBHOOK_KEY, secret: true } # Base64, without the prefix whsec_
  jwtKey: { env: JWT_KEY, secret: true }
  id: { uuid: true }
  now: { time: unix }
  count: { random: [1, 5] }
  head: '{"alg":"HS256","typ":"JWT"}'
  claims: '{"sub":"user-${vu}","aud":"orders","exp":${now + 60}}'
  unsigned: ${base64url(head)}.${base64url(claims)}
  message: ${id}.${now}.${body()}
workflows:
  - name: order
    kind: http
    vus: 2
    iterations: 20
    steps:
      - url: ${TARGET}/orders
        body: { item: Crème brûlée, count: "${json(count)}" }
        auth: { bearer: "${unsigned}.${base64url(hmacSha256(jwtKey, unsigned))}" }
        headers:
          webhook-id: ${id}
          webhook-timestamp: ${now}
          webhook-signature: v1,${base64(hmacSha256(fromBase64(webhookKey), message))}
        check:
          same user: { json: $.user, is: "user-${vu}" }
          same count: { json: $.order.count, is: "${count}" }
