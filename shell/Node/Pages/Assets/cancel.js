// Cancels a job. Load that goes on unnoticed can do harm, so a failure has its own line, and no refresh clears it.
class Cancellation {
  element = el('div', { id: 'cancel', class: 'bar bad', role: 'alert' });
  #id;
  #signal;
  #isSending = false;

  // signal: tells that the reader has left, or that the job has ended.
  constructor(id, signal) {
    this.#id = id;
    this.#signal = signal;
  }

  start() {
    if (confirm('Cancel this job? Its load stops in every datacenter that the gates can reach.')) this.#send();
  }

  // Cancelling twice does no harm, so this goes on until the gate says yes or no.
  async #send() {
    if (this.#isSending) return;
    this.#isSending = true;
    this.#tell('Sending the cancel.');
    while (!this.#signal.aborted && !await this.#trySend()) await pause(refreshMs);
    this.#isSending = false;
  }

  // False if it is worth another try.
  async #trySend() {
    try {
      await ask(`/v1/jobs/${this.#id}`, { method: 'DELETE', signal: this.#signal });
      this.element.replaceChildren();
      return true;
    } catch (error) {
      if (error.isRefusal) this.#tellRefusal(error);
      else this.#tell('The cancel is not confirmed, and the load may go on. Keep this page open: it tries again.');
      return Boolean(error.isRefusal);
    }
  }

  #tellRefusal({ message, status }) {
    const forbidden = 403;
    const changeToken = () => askForToken(tokenPrompts.other).then(() => this.#send());
    this.#tell(`The job was not cancelled: ${message}.`);
    if (status === forbidden) this.element.append(el('button', { onclick: changeToken }, 'Cancel with another token'));
  }

  #tell(text) { update(this.element, el('span', {}, text)); }
}
