/** One round of server events beside keepalived with HAProxy, and one of operator events, in real labs. */
import test from 'ava'
import { demand } from '../../../testing/demands.ts'
import { skipIf, whyNoPrograms, whyNoRoot } from '../../../vip/testing/prerequisites.ts'
import { drawRounds, type EventName } from './draw.ts'
import { ordinaryDrill } from './drill.ts'

demand('real-timing')

const rootTest = skipIf(
  test.serial,
  whyNoRoot(),
  whyNoPrograms('ip', 'nft', 'ping', 'socat', 'openssl', 'haproxy', 'keepalived'),
)

const names: readonly EventName[] = ['database-away', 'polled-url', 'refused-database', 'broken-server']

rootTest('shared faults and a refused connection harm nobody, and a broken server is ejected', async (t) => {
  t.timeout(400_000)
  const rounds = drawRounds(1, 8, 'servers')
    .map((round) => round.filter(({ name }) => names.includes(name)))
    .filter((round) => round.length > 0)
  const options = { rounds, systems: ['tree', 'peer'], labName: `ordinary${process.pid}`, watchMs: 0 }
  const results = await ordinaryDrill(t, { ...options, log: (line) => t.log(line) })
  t.is(results.length, names.length)
  for (const { event, problems } of results) t.deepEqual(problems, { tree: [] }, event.name)
})

rootTest("an operator's canary, new servers and renamed pool harm nobody", async (t) => {
  t.timeout(400_000)
  const rounds = drawRounds(1, 3, 'operator')
  const options = { rounds, systems: ['tree'], labName: `operator${process.pid}`, watchMs: 0 }
  const results = await ordinaryDrill(t, { ...options, log: (line) => t.log(line) })
  t.deepEqual(Object.fromEntries(results.map(({ event, problems }) => [event.name, problems['tree']])), {
    canary: [],
    'switch-servers': [],
    'rename-pool': [],
  })
})
