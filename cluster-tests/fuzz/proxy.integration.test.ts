/** A short run through a real proxy on each transport with a new seed, and that what it looks for would be noticed. */
import test from 'ava'
import { chooseTransport } from '../../node/traffic/proxy/transport/choose.ts'
import { fuzzProxy, judge } from './proxy.ts'
import { skipIf } from '../../vip/testing/prerequisites.ts'
import { inputCount } from '../../testing/input-count.ts'

const count = inputCount(2000)

for (const transport of ['net', 'io_uring'] as const) {
  const one = skipIf(test.serial, chooseTransport(transport).reason)
  one(
    `${transport}: of ${count} inputs only valid requests reach the member, and each client gets its own responses`,
    async (t) => {
      const seed = Number(process.env['HAECHI_SEED'] ?? Date.now() % 1_000_000_000)
      t.log(`replay: HAECHI_TRANSPORT=${transport} npm run fuzz -- --target proxy --seed ${seed} --count ${count}`)
      const { fault, taken } = await fuzzProxy(transport, seed, 0, count)
      t.is(fault, undefined)
      t.true(taken > count / 20, `only ${taken} were right: the run would say little`)
    },
  )
}

test('the checker detects a misdelivered, extra or missing response, and a hung connection', (t) => {
  const request = 'POST /x HTTP/1.1\r\nHost: a\r\nContent-Length: 1\r\n\r\nx'
  const answer = 'HTTP/1.1 204 No Content\r\nX-Seen: 127.0.1.1 POST 78.\r\n\r\n'
  t.deepEqual(judge('127.0.1.1', request, answer), { taken: 1, fault: '' })
  t.regex(judge('127.0.1.2', request, answer).fault, /not asked/)
  t.regex(judge('127.0.1.1', request, answer + answer).fault, /not asked/)
  t.regex(judge('127.0.1.1', request + request, `${answer}HTTP/1.1 400 Bad Request\r\n\r\n`).fault, /no answer/)
  t.regex(judge('127.0.1.1', request, `${answer}\n(the connection was not closed)`).fault, /did not end/)
})
