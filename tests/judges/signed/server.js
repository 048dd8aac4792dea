import { buffer } from 'node:stream/consumers';
import { jwtVerify } from 'jose';
import { Webhook } from 'standardwebhooks';
import { ready, server } from '../listen.js';

const webhook = new Webhook(process.env.WEBHOOK_KEY);
const jwtKey = Buffer.from(process.env.JWT_KEY);
const jwtRules = { algorithms: ['HS256'], audience: 'orders', requiredClaims: ['sub', 'exp'] };

server.on('request', async (request, response) => {
  response.setHeader('Content-Type', 'application/json');
  try {
    const order = webhook.verify(await buffer(request), request.headers);
    const token = request.headers.authorization.replace(/^Bearer /, '');
    const { payload } = await jwtVerify(token, jwtKey, jwtRules);
    response.end(JSON.stringify({ user: payload.sub, order }));
  } catch (error) {
    response.writeHead(401).end(JSON.stringify({ error: error.message }));
  }
});
ready();
