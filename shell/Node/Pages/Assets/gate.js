// How a page asks its gate, and what it says when that fails.
const pause = milliseconds => new Promise(done => setTimeout(done, milliseconds));
const refreshMs = 2000;
const answerMs = 10000;

class ApiError extends Error {
  // status: of the response; null without one.
  constructor(message, status = null) {
    super(message);
    this.status = status;
  }

  // Asking again does not change a refusal.
  get isRefusal() { return this.status >= 400 && this.status < 500; }
}

// Asks the gate. Without a valid token it asks the user for one first, if the gate wants any.
// It has to answer in time, unless the answer is a stream.
async function ask(path, options = {}, isStream = false) {
  const token = sessionStorage.getItem('token');
  const headers = { ...options.headers, ...token ? { Authorization: `Bearer ${token}` } : {} };
  let response;
  try {
    const limit = isStream ? [] : [AbortSignal.timeout(answerMs)];
    const signal = AbortSignal.any([options.signal, ...limit]);
    // With its cache, Firefox holds a request back while a stream of the same address is open.
    response = await fetch(path, { ...options, headers, signal, cache: 'no-store' });
  } catch (error) {
    if (error.name === 'AbortError') throw error;
    throw new ApiError('The gate does not answer. Trying again.');
  }
  if (response.status === 401) {
    // Another request may have brought a new token meanwhile.
    if (token === sessionStorage.getItem('token')) await askForToken(token === null ? tokenPrompts.missing : tokenPrompts.wrong);
    return ask(path, options, isStream);
  }
  if (response.ok) return response;
  const problem = await response.json().catch(() => null);
  throw new ApiError(problem?.detail ?? `The gate responded with status ${response.status}.`, response.status);
}

const read = async (path, signal) => (await ask(path, { signal })).json();

const tokenPrompts = {
  missing: el('span', {}, 'This cluster needs a token:'),
  wrong: el('span', { class: 'bad', role: 'alert' },
    'This token is not valid. Check that it is complete, or ask the operator for a new one:'),
  other: el('span', {}, 'The token to use from now on:'),
};

let asked = null;
function askForToken(prompt) {
  return asked ??= new Promise(done => {
    const input = el('input', { type: 'password', autocomplete: 'off', 'aria-label': 'Token', required: true,
      pattern: '\\s*[!-~]+\\s*', title: 'A token has no spaces, and only ASCII characters.' });
    const form = el('form', { class: 'panel bar', onsubmit: event => {
      event.preventDefault();
      sessionStorage.setItem('token', input.value.trim());
      form.remove();
      asked = null;
      done();
    } }, prompt, input, el('button', {}, 'Continue'));
    document.querySelector('main').before(form);
    input.focus();
  });
}

// Yields the statuses in a stream of events, each with its id.
async function* statusesIn(response) {
  const reader = response.body.pipeThrough(new TextDecoderStream()).getReader();
  let text = '';
  for (let part = await reader.read(); !part.done; part = await reader.read()) {
    const blocks = (text + part.value).split('\n\n');
    text = blocks.pop();
    for (const block of blocks) {
      const fields = Object.fromEntries(block.split('\n').map(line => line.split(/: (.*)/s)));
      if (fields.event === 'problem') throw new ApiError(JSON.parse(fields.data).detail);
      if (fields.event === 'status') yield [fields.id, JSON.parse(fields.data)];
    }
  }
}

const eventsPath = id => `/v1/jobs/${id}/events?report=true`;

// The present status of a job, with its numbers so far.
async function firstEventOf(id, signal) {
  const closing = new AbortController();
  try {
    const response = await ask(eventsPath(id), { signal: AbortSignal.any([signal, closing.signal]) });
    for await (const [, status] of statusesIn(response)) return status;
    throw new ApiError('The connection broke. Trying again.');
  } finally {
    closing.abort();
  }
}

// Yields the events of a job until it has ended; comes back by itself when the connection breaks.
async function* eventsOf(id, signal, onTrouble) {
  let last = '';
  while (true) {
    try {
      const headers = last ? { 'Last-Event-ID': last } : {};
      const response = await ask(eventsPath(id), { headers, signal }, true);
      if (response.status === 204) return;
      for await (const [eventId, status] of statusesIn(response)) {
        last = eventId;
        onTrouble(null);
        yield status;
        if (status.isTerminal) return;
      }
    } catch (error) {
      if (signal.aborted) return;
      onTrouble(error instanceof ApiError ? error.message : 'The connection broke. Trying again.');
    }
    await pause(refreshMs);
  }
}

const trouble = el('p', { class: 'warn', role: 'status' });
const onTrouble = text => trouble.replaceChildren(text ?? '');

// Refreshes a view until the reader leaves it, and tells why that fails.
async function repeat(signal, refresh) {
  while (!signal.aborted) {
    const error = await refresh().then(() => null, reason => reason);
    if (signal.aborted) return;
    onTrouble(error && (error instanceof ApiError ? error.message : 'The gate does not answer. Trying again.'));
    await pause(refreshMs);
    while (document.hidden && !signal.aborted) await pause(refreshMs);
  }
}
