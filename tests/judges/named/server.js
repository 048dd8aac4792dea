import jsonServer from 'json-server';
import { ready, server } from '../listen.js';

const items = Array.from({ length: 15 }, (_, id) => ({ id }));
server.on('request', jsonServer.create().use(jsonServer.router({ items, orders: [] })));
ready();
