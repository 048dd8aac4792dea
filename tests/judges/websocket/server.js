import { appendFileSync } from 'node:fs';
import { WebSocketServer } from 'ws';
import { ready, server } from '../listen.js';

function verifyClient({ req }) {
  const isOpen = !req.url.startsWith('/closed');
  appendFileSync('requests.log', `WS ${req.url} ${isOpen ? 101 : 401}\n`);
  return isOpen;
}

new WebSocketServer({ server, verifyClient })
  .on('connection', socket => socket.on('message', text => socket.send(String(text))));
ready();
