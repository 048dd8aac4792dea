// Place an order with SOAP, and read it back. Values in the templates are escaped for XML.
import { check } from 'k6';
import http from 'k6/http';

export const options = {
  vus: 2,
  iterations: 20,
  thresholds: { http_req_failed: ['rate<=0'], checks: ['rate>=1'] },
};
const { TARGET, PASSWORD: password } = __ENV;
const templates = { PlaceOrder: open('place-order.xml'), GetOrder: open('get-order.xml') };
const escape = value => String(value).replace(/[&<>]/g, sign => `&#${sign.charCodeAt(0)};`);

function call(action, values) {
  const body = templates[action].replace(/\$\{(\w+)\}/g, (_, name) => escape(values[name]));
  const headers = { 'Content-Type': 'text/xml; charset=utf-8', SOAPAction: `"${action}"` };
  return http.post(`${TARGET}/orders`, body, { headers }).html();
}

export default function () {
  const customer = `Müller & Söhne <${__VU}>`;
  const count = 1 + Math.floor(Math.random() * 5);
  const id = call('PlaceOrder', { password, customer, count }).find('shop\\:id').text();
  check(call('GetOrder', { password, id }), {
    'same customer': order => order.find('shop\\:customer').text() === customer,
    'same count': order => order.find('shop\\:count').text() === String(count),
  });
}
