// Customers of a shop. Each account of ../accounts.csv buys once, in one of the datacenters.
import http from 'k6/http';
import exec from 'k6/execution';
import { SharedArray } from 'k6/data';
import { check, sleep } from 'k6';

const shop = __ENV.HYPERSCALE_URL;

// The accounts of this datacenter: every second one if there are two.
const accounts = new SharedArray('accounts', () =>
  open('../accounts.csv').trim().split('\n').slice(1)
    .filter((_, row) => row % __ENV.HYPERSCALE_DATACENTERS == __ENV.HYPERSCALE_SLOT)
    .map((line) => line.split(',')));

// The workers of the datacenter share the users and the iterations.
export const options = {
  scenarios: {
    buy: { executor: 'shared-iterations', vus: 4, iterations: accounts.length },
  },
  thresholds: { checks: ['rate == 1'] },
};

export default function () {
  // Unique among the workers.
  const [user, password] = accounts[exec.scenario.iterationInTest];
  const login = http.post(`${shop}/login`, { user, password });
  const headers = { Authorization: `Bearer ${login.json('token')}` };

  http.get(`${shop}/products`);
  const product = String(1 + Math.floor(Math.random() * 10));
  http.get(`${shop}/products/${product}`, { tags: { name: 'a product' } });
  sleep(0.1);

  http.post(`${shop}/cart`, { product }, { headers });
  const payment = http.post(`${shop}/pay`, null, { headers });
  check(payment, { 'is paid': (response) => response.json('account') === user });
}
