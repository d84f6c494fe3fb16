import { call, test, type World } from '../../api/testing/api.ts'
import { commandsOn } from '../testing/commands.ts'

const siteWith = (ports: readonly number[], pool = 'shop', more = {}) => ({
  pools: [{ name: pool, members: ports.map((port, at) => ({ name: `m${at}`, address: '192.0.2.1', port })), ...more }],
  listeners: [{ name: 'front', address: '127.0.0.1', port: 80, pool }],
})

/** Only ports below 90 accept connections. */
async function setUp(world: World, ports = [80, 81]) {
  const probes: string[] = []
  world.node.tryMember = async ({ healthCheck }, { port }) => {
    probes.push(`${healthCheck.type} ${port}`)
    return { success: port < 90, detail: 'connection refused', durationMs: 1 }
  }
  return { ...(await commandsOn(world, siteWith(ports))), probes }
}

test('bug: a change that leaves a served pool only closed ports is refused, also under a new name', async (t) => {
  const { apply } = await setUp(t.context)
  for (const pool of ['shop', 'renamed']) {
    const { kinds, text } = await apply(siteWith([90, 91], pool))
    t.deepEqual(kinds, ['pool-down'])
    t.regex(text, /accepts connections.*192\.0\.2\.1:90: connection refused/)
  }
})

test('a move passes if one new address is open, and is not probed if a healthy member stays', async (t) => {
  const { apply, probes } = await setUp(t.context)
  t.is((await apply(siteWith([80, 91]))).code, 0)
  t.deepEqual(probes, [])
  t.is((await apply(siteWith([82, 92], 'shop', { healthCheck: { type: 'http', path: '/' } }))).code, 0)
  t.deepEqual(new Set(probes), new Set(['tcp 80', 'tcp 82', 'tcp 92']))
})

test('closed ports are no hard effect if the present servers accept no TCP connection either, as with UDP', async (t) => {
  const { apply } = await setUp(t.context, [95])
  t.is((await apply(siteWith([96]))).code, 0)
})

test("a viewer's plan opens no connection", async (t) => {
  const { probes } = await setUp(t.context)
  const request = { token: await t.context.token('viewer'), body: { haechi: 1, ...siteWith([90]) } }
  t.is((await call(t.context.api, 'POST', '/config/validate', request)).status, 200)
  t.deepEqual(probes, [])
})

test('plans open at most 128 connections a minute, and the change is still refused', async (t) => {
  const { apply, probes } = await setUp(t.context)
  const closed = siteWith(Array.from({ length: 60 }, (_, at) => 100 + at))
  for (let count = 0; count < 3; count++) await apply(closed, '--dry-run')
  t.is(probes.length, 122)
  t.deepEqual((await apply(closed)).kinds, ['pool-down'])
})
