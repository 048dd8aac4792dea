// Make a cart, read each book of each page, and delete the cart even after a failure.
import { check } from 'k6';
import http from 'k6/http';

export const options = {
  vus: 2,
  iterations: 20,
  thresholds: { http_req_failed: ['rate<=0'], checks: ['rate>=1'] },
};
const { TARGET } = __ENV;
const json = { headers: { 'Content-Type': 'application/json' } };

export default function () {
  const cart = http.post(`${TARGET}/carts`, JSON.stringify({ owner: `user-${__VU}` }), json).json('id');
  try {
    let next = `${TARGET}/books?_page=1&_limit=5`;
    while (next) {
      const page = http.get(next);
      for (const book of page.json()) {
        const answer = http.get(http.url`${TARGET}/books/${book.id}`);
        check(answer, { 'same title': () => answer.json('title') === book.title });
      }
      next = page.headers.Link?.match(/<([^>]+)>; rel="next"/)?.[1];
    }
  } finally {
    http.del(http.url`${TARGET}/carts/${cart}`);
  }
}
