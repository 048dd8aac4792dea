import { readFileSync } from 'node:fs';
import soap from 'soap';
import { ready, server } from '../listen.js';

const orders = [];
const Orders = {
  PlaceOrder: ({ customer, count }) => ({ id: orders.push({ customer, count }) }),
  GetOrder: ({ id }) => orders[id - 1],
};
const wsdl = readFileSync(new URL('shop.wsdl', import.meta.url), 'utf8');
const service = soap.listen(server, '/orders', { Shop: { Orders } }, wsdl, ready);
service.authenticate = security => security?.UsernameToken?.Password === process.env.PASSWORD;
