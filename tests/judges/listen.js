import { subscribe } from 'node:diagnostics_channel';
import { once } from 'node:events';
import { appendFileSync } from 'node:fs';
import { createServer } from 'node:http';

// Node itself reports each answer, so a library cannot keep one out of the log.
subscribe('http.server.response.finish', ({ request, response }) => {
  const path = request.originalUrl ?? request.url;
  appendFileSync('requests.log', `${request.method} ${path} ${response.statusCode}\n`);
});

export const server = createServer().listen(0, '127.0.0.1');
await once(server, 'listening');
export const url = `http://127.0.0.1:${server.address().port}`;

/** Tells the script `run` where the server is. */
export const ready = () => console.log(`listening at ${url}`);
