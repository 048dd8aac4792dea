import { appendFileSync } from 'node:fs';
import grpc from '@grpc/grpc-js';
import { loadSync } from '@grpc/proto-loader';

const { Stock } = grpc.loadPackageDefinition(loadSync('stock.proto', { defaults: true })).shop;
// The log has the status that HTTP would give.
const log = (method, status) => appendFileSync('requests.log', `GRPC /shop.Stock/${method} ${status}\n`);
const GONE = { code: grpc.status.NOT_FOUND, details: 'sold out' };

const server = new grpc.Server();
server.addService(Stock.service, {
  Get({ request }, answer) {
    log('Get', 200);
    answer(null, request);
  },
  Reserve({ request }, answer) {
    const isGone = request.id % 4 === 0;
    log('Reserve', isGone ? 404 : 200);
    answer(isGone ? GONE : null, request);
  },
  Watch(stream) {
    const isGone = stream.request.id % 5 === 0;
    log('Watch', isGone ? 404 : 200);
    if (isGone) return stream.emit('error', GONE);
    for (const id of [1, 2, 3]) stream.write({ id });
    stream.end();
  },
  Trade(stream) {
    log('Trade', 200);
    stream.on('data', item => stream.write(item)).on('end', () => stream.end());
  },
});
server.bindAsync('127.0.0.1:0', grpc.ServerCredentials.createInsecure(), (error, port) => {
  if (error) throw error;
  console.log(`listening at http://127.0.0.1:${port}`);
});
