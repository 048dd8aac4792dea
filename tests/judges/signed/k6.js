// Send a JWT, and sign the body as Standard Webhooks does.
import { check } from 'k6';
import { hmac } from 'k6/crypto';
import { b64decode, b64encode } from 'k6/encoding';
import http from 'k6/http';

export const options = {
  vus: 2,
  iterations: 20,
  thresholds: { http_req_failed: ['rate<=0'], checks: ['rate>=1'] },
};
const { TARGET, JWT_KEY, WEBHOOK_KEY } = __ENV;
const part = value => b64encode(JSON.stringify(value), 'rawurl');

export default function () {
  const id = crypto.randomUUID();
  const now = Math.floor(Date.now() / 1000);
  const count = 1 + Math.floor(Math.random() * 5);
  const claims = { sub: `user-${__VU}`, aud: 'orders', exp: now + 60 };
  const unsigned = `${part({ alg: 'HS256', typ: 'JWT' })}.${part(claims)}`;
  const body = JSON.stringify({ item: 'Crème brûlée', count });
  const headers = {
    'Content-Type': 'application/json',
    Authorization: `Bearer ${unsigned}.${hmac('sha256', JWT_KEY, unsigned, 'base64rawurl')}`,
    'webhook-id': id,
    'webhook-timestamp': now,
    'webhook-signature': `v1,${hmac('sha256', b64decode(WEBHOOK_KEY), `${id}.${now}.${body}`, 'base64')}`,
  };
  check(http.post(`${TARGET}/orders`, body, { headers }), {
    'same user': answer => answer.json('user') === claims.sub,
    'same count': answer => answer.json('order.count') === count,
  });
}
