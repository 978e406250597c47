#!/usr/bin/env python3
"""The README's way to run a service of Node.js beside other code that can fail, with a real daemon."""

import subprocess

import harness
from harness import manual, until
from integration.clients.fake import order
from integration.script_examples_test import node_command

# The step goes on for a second after its signal. A line of input lets `failure` reject.
AROUND = """import { once } from 'node:events';
import { setTimeout as sleep } from 'node:timers/promises';
import { lead } from 'bellwether-client';

const stopping = new AbortController();
process.on('SIGTERM', () => stopping.abort());

async function work({ signal }) {
  console.log('the step begins');
  await once(signal, 'abort');
  await sleep(1000);
  console.log('the step ends');
}

async function failure({ signal }) {
  console.log('the other code runs');
  await once(process.stdin, 'data', { signal }).catch(() => {}).finally(() => process.stdin.destroy());
  if (!signal.aborted) throw new Error('no database');
}
"""
PLAIN = "const otherCode = (signal) => failure({ signal });\n"
SECOND_SERVICE = "const otherCode = (signal) => lead('mail', failure, { signal });\n"


class BesideOtherCode(harness.SteadyCase):
    def begin(self, other_code):
        advice, = (each for each in manual.blocks("client/node/README.md", "js") if "otherCode" in each)
        a, = self.mesh("a")
        program = a.spawn(*node_command(self.folder(), AROUND + other_code + advice), stdin=subprocess.PIPE)
        program.until_says("the step begins")
        program.until_says("the other code runs")
        return a, program

    def test_the_step_ends_before_an_error_of_other_code_or_of_a_second_service_ends_the_process(self):
        for other_code in PLAIN, SECOND_SERVICE:
            a, program = self.begin(other_code)
            order(program, "fail")
            self.assertEqual(program.wait(), 1)
            self.assertRegex(program.output(), "(?s)the step ends.*Error: no database")
            until(lambda: not a.leads("jobs"), "the service has given up the lead")
            self.assertNotRegex(a.cli("history", "--election", "jobs").out, "killed|died")

    def test_sigterm_still_ends_the_program_cleanly(self):
        _, program = self.begin(SECOND_SERVICE)
        self.assertEqual(program.stop(), 0, program.output())
        self.assertIn("the step ends", program.output())


if __name__ == "__main__":
    harness.main()
