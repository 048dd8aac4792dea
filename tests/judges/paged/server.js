import jsonServer from 'json-server';
import { ready, server } from '../listen.js';

const books = Array.from({ length: 12 }, (_, index) => ({ id: index + 1, title: `Volume ${index + 1}` }));
server.on('request', jsonServer.create().use(jsonServer.router({ books, carts: [] })));
ready();
