import { check } from 'k6';
import exec from 'k6/execution';
import { WebSocket } from 'k6/experimental/websockets';
import ws from 'k6/ws';

export const options = { vus: 4, iterations: 20 };

const url = path => __ENV.HYPERSCALE_URL.replace('http', 'ws') + path;

function withCallback(path) {
  ws.connect(url(path), socket => {
    socket.on('open', () => socket.send('hello'));
    socket.on('message', text => {
      check(text, { echoed: () => text === 'hello' });
      socket.close();
    });
  });
}

function withEvents(path) {
  const socket = new WebSocket(url(path));
  socket.onopen = () => socket.send('hello');
  socket.onmessage = () => socket.close();
  socket.onerror = () => {};
}

export default function () {
  const run = exec.scenario.iterationInTest;
  withCallback(`/rooms/${run}?token=secret`);
  withEvents('/news');
  if (run % 4 === 0) withCallback('/closed/rooms');
  if (run % 5 === 0) withEvents('/closed/news');
}
