import { once } from 'node:events'
import { connect } from 'node:net'
import { setImmediate, setTimeout as sleep } from 'node:timers/promises'
import test from 'ava'
import { isStorageStalled, setStorageStalled } from '../../../base/threads/storage-flag.ts'
import { keepWarm, warmUpTable } from '../control/warm-up-table.ts'
import { ListenerField } from '../shared/memory.ts'
import { transportWanted } from '../transport/choose.ts'
import { Peers } from './peers.ts'
import { Sandbox } from './sandbox.ts'
import { WarmUpSchedule } from './schedule.ts'
import { traitsOf } from './traits.ts'
import { WarmUp } from './warm-up.ts'

const transport = transportWanted(process.env, () => undefined)
const pace = { rounds: 3, clients: 2, requests: 16, reconnects: 0, pauseMs: 0, timeoutMs: 60_000 }
const everything = {
  plain: true,
  tls: true,
  sni: true,
  http2: true,
  routes: true,
  rules: true,
  sites: true,
  filters: ['access', 'ban', 'compression', 'cors'],
  headerEdits: true,
  rateLimit: true,
  requestId: true,
  cookie: true,
  logFormat: 'json',
  balance: 'least-connections',
} as const

async function open(t, index: number) {
  const table = warmUpTable(everything)
  const sandbox = new Sandbox(table, transport)
  const peers = new Peers(sandbox.cookie)
  t.teardown(() => {
    peers.close()
    sandbox.close()
  })
  return { sandbox, peers, port: await sandbox.listen(table.listeners[index], await peers.listen()) }
}

for (const protocol of ['plain', 'http/1.1', 'h2'] as const) {
  test.serial(`every sample gets a 2xx response from the warm-up's member: ${protocol}`, async (t) => {
    const { sandbox, peers, port } = await open(t, protocol === 'plain' ? 0 : 1)
    await peers.visit(port, protocol, 32)
    t.is(peers.responses, 32)
    t.is(sandbox.runtime.shared.listenerTotal(0, ListenerField.status1 + 1), 32)
  })
}

test.serial('the filters of a table without sites are warmed up on the listener', async (t) => {
  const traits = { ...everything, sites: false }
  t.deepEqual(traitsOf(warmUpTable(traits)), traits)
  t.is(await new WarmUp(warmUpTable(traits), transport).run({ ...pace, rounds: 1 }), 96)
})

test.serial('a reconnecting client resumes its TLS session', async (t) => {
  const { sandbox, peers, port } = await open(t, 1)
  const { transport: server } = sandbox.runtime
  const secure = server.secure.bind(server)
  const resumptions = []
  server.secure = (connection, tls, first, handshake) =>
    secure(connection, tls, first, {
      failed: (...cause) => handshake.failed(...cause),
      secured: (secured) => (resumptions.push(secured.tls.resumed), handshake.secured(secured)),
    })
  await peers.visit(port, 'http/1.1', 2)
  await peers.visit(port, 'http/1.1', 1, true)
  t.is(peers.responses, 3)
  t.deepEqual(resumptions, [false, true])
})

test.serial('each reconnect of a round gets a response', async (t) => {
  t.is(await new WarmUp(warmUpTable({ tls: true }), transport).run({ ...pace, reconnects: 4 }), 3 * 2 * (16 + 4))
})

test.serial('a client does not reconnect after its round has ended', async (t) => {
  const { sandbox, peers, port } = await open(t, 0)
  peers.close()
  await peers.visit(port, 'plain', 1)
  t.is(sandbox.runtime.shared.listenerTotal(0, ListenerField.requests), 0)
})

test.serial('another local client gets no response of the member', async (t) => {
  const socket = connect((await open(t, 0)).port, '127.0.0.1')
  socket.write('GET / HTTP/1.1\r\nHost: a\r\n\r\n')
  t.regex(String(await once(socket, 'data')), /^HTTP\/1.1 502/)
  socket.destroy()
})

test.serial('two warm-ups complete all their rounds at the same time', async (t) => {
  const run = (table) => new WarmUp(table, transport).run(pace)
  t.deepEqual(await Promise.all([run(warmUpTable()), run(warmUpTable(everything))]), [96, 3 * 96])
})

test.serial('a waiting table interrupts a round', async (t) => {
  const warmUp = new WarmUp(warmUpTable(), transport)
  const running = warmUp.run({ ...pace, rounds: 1, requests: Infinity })
  warmUp.interrupt()
  t.is(await running, 0)
})

test.serial('real traffic ends a warm-up after its current round', async (t) => {
  let rounds = 0
  const schedule = new WarmUpSchedule(transport, {
    requests: () => (rounds > 1 ? 1e6 : 0),
    askForTable: () => undefined,
    betweenTables(work) {
      rounds++
      return work()
    },
  })
  t.teardown(() => schedule.stop())
  await schedule.start(warmUpTable())
  t.is(await schedule.runIdle(warmUpTable(), everything, pace), 32)
})

/** A schedule whose worker records the calls that it gets. */
async function recordingSchedule(t, { requests = 0, usesHttps = true } = {}) {
  const calls = []
  let onPreload
  const schedule = new WarmUpSchedule(transport, {
    requests: () => requests,
    usesHttps: () => usesHttps,
    preload: () => (calls.push('preload'), onPreload()),
    askForTable: (warmed) => calls.push({ warmed }),
    betweenTables: (work) => work(),
  })
  // The schedule's own timers do not keep a process running.
  const timer = setInterval(() => undefined, 1000)
  t.teardown(() => (schedule.stop(), clearInterval(timer)))
  await schedule.start(undefined)
  const afterTable = async () => {
    schedule.scheduleEarly(20)
    await new Promise((resolve) => (onPreload = resolve))
    return calls.splice(0)
  }
  return { schedule, afterTable }
}

test.serial(
  'a new worker with HTTPS warms up briefly after its first table, and only preloads after later ones',
  async (t) => {
    const { schedule, afterTable } = await recordingSchedule(t)
    t.deepEqual(await afterTable(), ['preload', { warmed: undefined }])
    const responses = await schedule.runIdle(warmUpTable({ tls: true }), everything)
    t.true(responses > 0 && responses <= 192, `${responses} responses`)
    t.deepEqual(await afterTable(), ['preload'])
  },
)

test.serial('a worker sends no early warm-up requests without HTTPS, or after real traffic', async (t) => {
  for (const worker of [{ usesHttps: false }, { requests: 1000 }])
    t.deepEqual(await (await recordingSchedule(t, worker)).afterTable(), ['preload'])
})

test.serial('an idle worker asks for the thorough warm-up soon after a table', async (t) => {
  const { promise: asked, resolve } = Promise.withResolvers()
  const worker = { requests: () => 0, usesHttps: () => false, preload: () => undefined, askForTable: resolve }
  const schedule = new WarmUpSchedule(transport, worker, 200)
  // Tables keep arriving, which also keeps the process running.
  const timer = setInterval(() => schedule.scheduleEarly(20), 50)
  t.teardown(() => (schedule.stop(), clearInterval(timer)))
  await schedule.start(undefined)
  t.timeout(30_000)
  t.is(await asked, undefined)
})

test.serial('a busy worker postpones the early warm-up', async (t) => {
  const { afterTable } = await recordingSchedule(t)
  let isBusy = true
  const wasBusy = afterTable().then(() => isBusy)
  for (const untilMs = performance.now() + 100; performance.now() < untilMs;) await setImmediate()
  isBusy = false
  t.false(await wasBusy)
})

test.serial('stalled storage postpones the early warm-up', async (t) => {
  const { afterTable } = await recordingSchedule(t)
  setStorageStalled(true)
  const wasStalled = afterTable().then(isStorageStalled)
  await sleep(100)
  setStorageStalled(false)
  t.false(await wasStalled)
})

test('a worker warms up once for the traits of a table, and not without HTTP listeners', (t) => {
  const messages = []
  const worker = { postMessage: (message) => messages.push(structuredClone(message)) }
  for (const active of [warmUpTable({}), warmUpTable(), warmUpTable(), warmUpTable(everything)])
    keepWarm(worker, active, messages.at(-1)?.traits)
  t.is(messages.length, 2)
  t.deepEqual(traitsOf(messages[1].table), everything)
})
