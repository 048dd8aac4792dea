import { check, group } from 'k6';
import exec from 'k6/execution';
import http from 'k6/http';
import { Counter, Trend } from 'k6/metrics';

export const options = { vus: 4, iterations: 20 };

const url = __ENV.HYPERSCALE_URL;
const orders = new Counter('orders');
const basket = new Trend('basket');

export default function () {
  const run = exec.scenario.iterationInTest;
  check(http.get(`${url}/items/${run}?token=secret`), { found: answer => answer.status === 200 });
  group('checkout', () => {
    http.get(`${url}/orders`);
    http.post(`${url}/orders`, { item: run }, { tags: { name: 'pay' } });
    orders.add(2);
    basket.add(run);
  });
}
