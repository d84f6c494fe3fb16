import { fork } from 'node:child_process'
import { once } from 'node:events'
import { join } from 'node:path'
import test from 'ava'
import type { HostEvent } from './host.ts'

test('bug: the runner hears at once of a timeout, and of each assertion that restarts it', async (t) => {
  const host = fork(join(import.meta.dirname, 'host.ts'), ['cluster-tests/runner/slow.fixture.ts'], { execArgv: [] })
  const events: HostEvent[] = []
  host.on('message', (event: HostEvent) => events.push(event))
  await once(host, 'close')
  t.deepEqual(
    events.flatMap((event) => (event.type === 'timeout' ? [event.ms] : [])),
    [600_000, 0, 0, 700_000],
  )
})
