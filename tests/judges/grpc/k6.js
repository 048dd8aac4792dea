import { check } from 'k6';
import exec from 'k6/execution';
import grpc from 'k6/net/grpc';

export const options = { vus: 4, iterations: 20 };

const client = new grpc.Client();
client.load([], 'stock.proto');

function stream(method, items) {
  const opened = new grpc.Stream(client, `shop.Stock/${method}`);
  opened.on('data', () => {});
  opened.on('error', () => {});
  for (const item of items) opened.write(item);
  opened.end();
}

export default function () {
  if (__ITER === 0) client.connect(__ENV.HYPERSCALE_URL.replace('http://', ''), { plaintext: true });
  const item = { id: exec.scenario.iterationInTest };
  check(client.invoke('shop.Stock/Get', item), { found: answer => answer.status === grpc.StatusOK });
  client.invoke('shop.Stock/Reserve', item);
  stream('Watch', [item]);
  stream('Trade', [item, item]);
}
