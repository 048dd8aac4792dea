import Provider from 'oidc-provider';
import { ready, server, url } from '../listen.js';

// The library's own login and consent pages accept every user.
const provider = new Provider(url, {
  clients: [{ client_id: 'shop', token_endpoint_auth_method: 'none', redirect_uris: [`${url}/callback`] }],
  pkce: { required: () => true },
});
server.on('request', provider.callback());
ready();
