/** The rule of `runtime/closing.ts`, as the clients of each protocol see it. */
import test from 'ava'
import { Flag, Frame } from '../../base/http2/frames.ts'
import { FakeProxy } from './testing/fake-transport.ts'
import { clientPreface, codesOf, frame, headers, requestFields, turn } from './testing/http2-peer.ts'

const request = 'POST / HTTP/1.1\r\nHost: a\r\nContent-Length: 0\r\n\r\n'
const head = 'HTTP/1.1 200 OK\r\nContent-Length: 1000\r\n\r\n'
const body = 'x'.repeat(1000)
const pingAck = frame(Frame.ping, Flag.ack, 0, '\0'.repeat(8))

/** A client whose first request has reached its member. */
function start(version: 1 | 2, roundTripMs = 0) {
  const proxy = FakeProxy.with(1)
  const records: { status: number; bytesOut: number; code: string }[] = []
  proxy.listener.observer.finished = ({ status, bytesOut }, code) => void records.push({ status, bytesOut, code })
  proxy.listener.observer.logConnection = (code) => void records.push({ status: 0, bytesOut: 0, code })
  const client = version === 1 ? proxy.client() : proxy.http2Client()
  const deliver = (acknowledged: number, unsent: number) => {
    const path = { roundTripMs, minRoundTripMs: roundTripMs, isRetransmitting: false }
    client.delivery = { acknowledged, unacknowledged: unsent, unsent, ...path }
  }
  const wait = (ms: number) => {
    for (let i = 0; i < ms; i += 100) proxy.passes(100)
  }
  deliver(0, 0)
  client.receives(version === 1 ? request : clientPreface + headers(1, requestFields()))
  proxy.last.connects()
  const drain = () => {
    client.owner.drain(30_000)
    if (version === 2) client.receives(pingAck)
  }
  return { proxy, client, member: proxy.last, records, deliver, wait, drain }
}

for (const [roundTripMs, idleMs] of [
  [0, 1000],
  [20, 15_000],
]) {
  test(`bug: in a drain, an idle connection ${roundTripMs} ms away takes one more request for ${idleMs} ms`, (t) => {
    const [active, silent] = [start(1, roundTripMs), start(1, roundTripMs)]
    for (const { member, drain, wait } of [active, silent]) {
      member.receives(head + body)
      drain()
      wait(idleMs - 100)
    }
    active.client.receives(request)
    active.member.receives(head + body)
    t.regex(active.client.sent, /connection: close/i)
    t.true(active.client.isEnded)
    silent.wait(200)
    t.true(silent.client.isEnded)
  })
}

test('bug: a response that began before the drain is not followed by an unannounced close', (t) => {
  const { client, member, drain, wait, deliver } = start(1, 300)
  member.receives(head)
  drain()
  deliver(0, 500)
  member.receives(body)
  wait(20_000)
  deliver(500, 0)
  wait(2000)
  t.false(client.isEnded)
  wait(400)
  t.true(client.isEnded)
})

test('a relayed VIP moves without waiting for an idle connection; another one closes it first', (t) => {
  const { client, member } = start(1)
  member.receives(head + body)
  t.false(client.owner.finish(0, 30_000))
  t.false(client.isEnded)
  t.true(client.owner.finish(0, 0))
  t.false(client.owner.finish(11, 0))
  t.true(client.isEnded)
})

test('the keep-alive time begins when the response has been delivered', (t) => {
  const { client, member, deliver, wait } = start(1)
  deliver(0, 500)
  member.receives(head + body)
  wait(65_000)
  t.false(client.isEnded || client.isClosed)
  deliver(500, 0)
  wait(60_000)
  t.true(client.isClosed)
})

for (const version of [1, 2] as const) {
  const startUndelivered = () => {
    const scene = start(version)
    scene.drain()
    scene.deliver(400, 700)
    scene.member.receives(head + body)
    scene.wait(20_000)
    return scene
  }

  test(`bug: HTTP/${version} closes and logs only after the client has acknowledged the last response`, (t) => {
    const { client, records, deliver, wait } = startUndelivered()
    t.deepEqual(records, [])
    deliver(1100, 0)
    wait(1800)
    t.false(client.isClosed)
    t.like(records, [{ status: 200, code: '' }])
    wait(400)
    t.like(client, { isClosed: true, isAborted: false })
  })

  for (const [cause, code, cut] of [
    ['the deadline', 'drain-timeout', ({ client }) => client.owner.close('drain-timeout')],
    ['the end of a hand-over', 'drain-timeout', ({ client }) => client.breaks('ECONNABORTED')],
    ['a stall', 'client-timeout', ({ wait }) => wait(60_000)],
  ] as const) {
    test(`bug: an HTTP/${version} response that ${cause} cuts is recorded as cut`, async (t) => {
      const scene = startUndelivered()
      cut(scene)
      await turn()
      t.like(scene.records, [{ status: 200, code }])
      t.true(scene.records.length === 1 && scene.records[0].bytesOut < 400)
      t.deepEqual(scene.proxy.errors(), { [code]: 1 })
    })
  }

  test(`bug: an HTTP/${version} client that stops reading in a drain without a deadline is never closed`, async (t) => {
    const { client, member, records, drain, wait } = start(version)
    drain()
    client.stuck = true
    member.receives(head + body)
    await turn()
    wait(59_000)
    t.false(client.isClosed)
    wait(3000)
    t.true(client.isAborted)
    t.like(records, [{ status: 200, code: 'client-timeout' }])
  })

  test(`the deadline resets an HTTP/${version} response in progress, and does not blame the client`, async (t) => {
    const { proxy, client, member, records, deliver } = start(version)
    member.receives(head + body.slice(100))
    deliver(300, 700)
    client.owner.close('drain-timeout')
    await turn()
    t.true(client.isAborted)
    t.true(records[0].bytesOut < 300)
    t.deepEqual(proxy.errors(), { 'drain-timeout': 1 })
    t.is(proxy.active(), 0)
  })

  test(`the cut of an HTTP/${version} response that was logged before the drain gets a line of its own`, (t) => {
    const { client, member, records, deliver } = start(version)
    deliver(400, 700)
    member.receives(head + body)
    client.owner.close('drain-timeout')
    t.like(records, [{ code: '' }, { code: 'drain-timeout' }])
  })
}

test('bug: an HTTP/2 client gets time to read what a front proxy has acknowledged for it', (t) => {
  const { client, member, drain, deliver, wait } = start(2)
  drain()
  member.receives(head + body)
  deliver(5e6, 0)
  wait(20_000)
  t.false(client.isClosed)
  wait(41_000)
  t.true(client.isClosed)
})

test('a new HTTP/2 connection gets its GOAWAY with its first request, or after a silence', async (t) => {
  const proxy = FakeProxy.with(1)
  const clients = [proxy.http2Client(), proxy.http2Client()]
  const goaways = () => turn().then(() => clients.map((client) => codesOf(client, Frame.goaway).length))
  for (const client of clients) {
    client.owner.drain(30_000)
    client.receives(clientPreface)
  }
  clients[0].receives(headers(1, requestFields()))
  t.deepEqual(await goaways(), [1, 0])
  proxy.passes(1100)
  t.deepEqual(await goaways(), [1, 1])
})
