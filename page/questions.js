// Asks the node that served this page (docs/http.md has the paths). All times here are in milliseconds.

const askEvery = 2000;
const patience = 5000;
const restOfListings = 10000;  // Between two questions for a listing, while /mesh shows no news for it.

// Metadata may have numbers of 64 bits, which JavaScript would round.
const keepDigits = (key, value, context) =>
  (typeof value === 'number' && !Number.isSafeInteger(value) ? context?.source ?? value : value);

// Returns the `reply` and the time `at` which it came, or the `failure` in words.
async function ask(path) {
  try {
    const answer = await fetch(path, { signal: AbortSignal.timeout(patience) });
    const isJson = answer.headers.get('Content-Type')?.includes('json');
    const reply = isJson ? JSON.parse(await answer.text(), keepDigits) : {};
    if (answer.ok && isJson) return { reply, at: Date.now(), failure: undefined };
    return { failure: reply.error ?? `the answer has the HTTP status ${answer.status}, and is not from bellwether` };
  } catch ({ name }) {
    return { failure: name === 'TimeoutError' ? `no reply came within ${patience / 1000} s` : 'the connection failed' };
  }
}

// What the node lists of one name, such as the runs of a job. The last reply stays until there is a new one.
class Listing {
  name;
  reply;
  at;
  failure;
  #path;
  #news;
  #newsAt;
  #awaited;

  constructor(path) {
    this.#path = path;
  }

  // A listing costs the node more than /mesh does. So it is asked often only after `news`, its part of /mesh, has
  // changed. Resolves to whether there is something new to show.
  async follow(name, news) {
    const now = Date.now();
    const words = JSON.stringify([name, news]);
    if (words !== this.#news) [this.#news, this.#newsAt] = [words, now];
    const isDue = this.failure || now - this.#newsAt < patience || now - this.at > restOfListings;
    if (!name || !isDue || this.#awaited === name) return false;
    this.#awaited = name;
    const answer = await ask(`${this.#path}/${name}`);
    if (this.#awaited !== name) return false;
    this.#awaited = undefined;
    Object.assign(this, name === this.name ? {} : { name, reply: undefined }, answer);
    return true;
  }
}

// Says so if a listing is not current.
function lagOf({ reply, at, failure }, noun) {
  const shown = reply ? ` These are the ${noun} as of ${moment(at * millisecond)}.` : '';
  return failure &&
    html('p', { class: 'bad', 'data-key': 'lag' }, `The node does not list the ${noun}: ${failure}.${shown}`);
}
