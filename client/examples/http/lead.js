// Does a short step of the leader's work again and again while this process leads: node lead.js HTTP_SOCK
const http = require('http');
const readline = require('readline');

const post = (path, hear) => http.request({ socketPath: process.argv[2], path, method: 'POST' }, hear).end();

let token = 0;
let secret = '';
post('/lead/jobs', async (answer) => {
  for await (const line of readline.createInterface({ input: answer })) {
    const news = JSON.parse(line);
    if (news.event === 'joined') {
      secret = news.secret || '';
    } else if (news.event === 'granted') {
      token = news.token;
    } else if (news.event === 'revoke') {
      token = 0; // First stop, then say so.
      post(`/lead/jobs/stopped?token=${news.token}&secret=${secret}`);
    }
    const now = process.hrtime.bigint(); // CLOCK_MONOTONIC.
    if (news.token === token && news.monotonic_clock_ns <= now && now < news.monotonic_valid_until_ns) {
      console.log('a short step with token', token);
    }
    if (news.error || news.event === 'lost') console.error(line);
  }
  process.exit(1); // The session is over.
});
