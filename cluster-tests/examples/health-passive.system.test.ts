/** Passive health checks with their ejection limit, the panic threshold, and the circuit breaker. */
import test, { type ExecutionContext } from 'ava'
import { allUp, startExample, until, type Example, type Seen } from './example.ts'

interface Started {
  readonly example: Example
  /** Sends requests, and returns each one's member, or the status of a local reply. */
  members(requests: number, listener?: string): Promise<string[]>
}

/** `fails`: whether a client request gets 500. `sick`: whether a health check does. */
async function start(
  t: ExecutionContext,
  fails: (seen: Seen) => boolean,
  sick = (): boolean => false,
): Promise<Started> {
  const example = await startExample(t, 'health-passive', {
    answer: (seen, response) => {
      if (seen.target === '/healthz' ? !sick() : !fails(seen)) return false
      response.statusCode = 500
      response.end()
      return true
    },
  })
  await allUp(example)
  const members = async (requests: number, listener = 'front'): Promise<string[]> => {
    const answered: string[] = []
    for (let i = 0; i < requests; i++) {
      const { seen, status } = await example.request({ listener })
      answered.push(seen?.member ?? String(status))
    }
    return answered
  }
  return { example, members }
}

test.serial('health-passive: failing members are ejected up to the limit, and return later', async (t) => {
  const failing = new Set<string>()
  const { example, members } = await start(t, ({ member }) => failing.has(member))
  await until('all four answer', async () => new Set(await members(8)).size === 4)

  failing.add('web1')
  await until('web1 is ejected', async () => (await members(4), example.log().includes('member web/web1 is ejected')))
  t.false((await members(6)).includes('500'))
  // At most half may be ejected, so one of three failing members keeps getting traffic.
  failing.add('web2').add('web3').add('web4')
  await until(
    'another one is ejected',
    async () => (await members(8), (example.log().match(/is ejected/g) ?? []).length >= 2),
  )
  t.deepEqual([...new Set(await members(8))], ['500'])
  failing.clear()
  await until('web1 is back', () => example.log().includes('member web/web1 is not ejected any more'))
  await until('all four answer again', async () => new Set(await members(16)).size === 4)
})

test.serial('health-passive: members keep their traffic when all health checks fail', async (t) => {
  let sick = false
  const { example, members } = await start(
    t,
    () => false,
    () => sick,
  )
  sick = true
  await until('all four are down', () =>
    [1, 2, 3, 4].every((i) => example.log().includes(`member web/web${i} is down`)),
  )
  t.deepEqual((await members(8)).toSorted(), ['web1', 'web1', 'web2', 'web2', 'web3', 'web3', 'web4', 'web4'])
  // The other pool has no such threshold.
  await until('that one has nobody left', () =>
    [1, 2, 3, 4].every((i) => example.log().includes(`member unsteady/web${i} is down`)),
  )
  t.deepEqual(await members(1, 'unsteady'), ['503'])
})

test.serial('health-passive: a member that fails every second request is ejected, and returns gradually', async (t) => {
  let unsteady = true
  let turn = 0
  const { example, members } = await start(t, ({ member }) => unsteady && member === 'web1' && turn++ % 2 === 0)
  const share = async (): Promise<number> =>
    (await members(16, 'unsteady')).filter((member) => member === 'web1').length
  await until(
    'web1 is ejected',
    async () => (await members(8, 'unsteady'), example.log().includes('member unsteady/web1 is ejected')),
  )
  t.is(await share(), 0)
  unsteady = false
  await until('web1 is back', () => example.log().includes('member unsteady/web1 is not ejected any more'))
  t.true((await share()) <= 2, 'it has less than the others')
  await until('it has as much as they', async () => (await share()) === 4)
})

test.serial('health-passive: the circuit opens, and closes when trials succeed', async (t) => {
  let fails = true
  const { example } = await start(t, ({ member }) => fails && member === 'fragile1')
  const ask = () => example.request({ listener: 'fragile' })
  for (let i = 0; i < 5; i++) t.is((await ask()).status, 500)
  t.is((await ask()).headers['x-haechi-error'], 'circuit-open')
  fails = false
  await until(
    'the circuit is closed',
    async () => (await ask(), example.log().includes('the circuit of pool fragile is closed')),
  )
  t.is((await ask()).status, 200)
})
