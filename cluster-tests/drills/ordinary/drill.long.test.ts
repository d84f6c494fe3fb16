/** One round of server events in real labs, on this tree and on keepalived with HAProxy. */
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
