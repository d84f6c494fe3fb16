/** `@grpc/grpc-js` as the client and as the members. */
import { randomBytes } from 'node:crypto'
import { once } from 'node:events'
import { createServer } from 'node:http2'
import type { AddressInfo } from 'node:net'
import { Metadata, status, type Client, type ClientUnaryCall } from '@grpc/grpc-js'
import type { ExecutionContext } from 'ava'
import { untilWith } from '../../../testing/until.ts'
import { testOnTransports } from '../haechi.ts'
import { openSession, send } from './clients.ts'
import { grpcClient, GrpcMember, same, unary } from './grpc.ts'
import { h2c, https, memberTls, startSites } from './sites.ts'
import { freePort } from '../../../testing/ports.ts'

const pool = { protocol: 'http2' }

const until = untilWith({ timeoutMs: 30_000, everyMs: 10, retriesErrors: true })

async function checkUnaryCalls(t: ExecutionContext, client: Client, member: GrpcMember): Promise<void> {
  const metadata = new Metadata()
  const bytes = randomBytes(3000)
  metadata.set('x-text', 'some text')
  metadata.set('x-bytes-bin', bytes)
  const outcome = await unary(client, { metadata })
  t.like(outcome, { code: status.OK, message: Buffer.from('hello') })
  for (const echoed of [outcome.headers, outcome.trailers])
    t.like(echoed?.getMap(), { 'x-text': 'some text', 'x-bytes-bin': bytes })

  for (const message of [Buffer.alloc(0), randomBytes(8_000_000)])
    t.true((await unary(client, { message })).message?.equals(message), `${message.length} bytes`)

  member.failure = status.NOT_FOUND
  t.like(await unary(client), { code: status.NOT_FOUND, details: 'failed: 100% 실패' })
  member.failure = undefined
  t.like(await unary(client, { method: 'Missing' }), { code: status.UNIMPLEMENTED })
}

async function checkStreamingCalls(t: ExecutionContext, client: Client): Promise<void> {
  const repeated = await client.makeServerStreamRequest('/test.Echo/Repeat', same, same, Buffer.from('n')).toArray()
  t.deepEqual(
    repeated.map(String),
    Array.from({ length: 100 }, (_, index) => `n ${index}`),
  )

  const parts = Array.from({ length: 100 }, () => randomBytes(10_000))
  const joined = await new Promise<Buffer | undefined>((resolve, reject) => {
    const call = client.makeClientStreamRequest('/test.Echo/Join', same, same, (error, message) =>
      error === null ? resolve(message) : reject(error),
    )
    for (const part of parts) call.write(part)
    call.end()
  })
  t.true(joined?.equals(Buffer.concat(parts)))

  // Each message waits for the echo of the one before, so neither direction may be buffered.
  for (const ending of ['end', 'fail']) {
    const chat = client.makeBidiStreamRequest('/test.Echo/Chat', same, same)
    for (let turn = 0; turn < 10; turn++) {
      chat.write(Buffer.from(`turn ${turn}`))
      t.is(String((await once(chat, 'data'))[0]), `turn ${turn}`)
    }
    if (ending === 'end') t.like((await once(chat.end(), 'status'))[0], { code: status.OK })
    else {
      chat.write(Buffer.from('fail'))
      t.like((await once(chat, 'error'))[0], { code: status.ABORTED, details: 'asked to fail' })
    }
  }
}

async function checkCancellation(t: ExecutionContext, client: Client, member: GrpcMember): Promise<void> {
  let call: ClientUnaryCall | undefined
  const outcome = unary(client, { method: 'Hold', timeoutMs: 3_600_000, started: (started) => (call = started) })
  const [held] = await once(member, 'held')
  const remainingMs = Number(held.getDeadline()) - Date.now()
  t.true(remainingMs > 3_500_000 && remainingMs < 3_700_000, `the member sees a deadline in ${remainingMs} ms`)
  call?.cancel()
  await once(held, 'cancelled')
  t.like(await outcome, { code: status.CANCELLED })

  t.like(await unary(client, { method: 'Hold', timeoutMs: 100 }), { code: status.DEADLINE_EXCEEDED })
  t.like(await unary(client), { code: status.OK })
}

testOnTransports([], 'gRPC: the four kinds of call, metadata, cancellation and deadlines', async (t, transport) => {
  const members = { clear: await GrpcMember.start(t), secure: await GrpcMember.start(t, 0, true) }
  const sites = await startSites(t, transport, {
    clear: { members: [members.clear.port], pool, listener: h2c },
    secure: { members: [members.secure.port], pool: { ...pool, ...memberTls }, listener: https },
  })
  for (const name of ['clear', 'secure'] as const) {
    const client = grpcClient(t, sites[name])
    await checkUnaryCalls(t, client, members[name])
    await checkStreamingCalls(t, client)
    await checkCancellation(t, client, members[name])
  }
})

testOnTransports([], 'gRPC: local errors are gRPC statuses', async (t, transport) => {
  // It ignores grpc-timeout, as the client below does, so that only Haechi can end the call.
  const silent = createServer().listen(0, '127.0.0.1')
  silent.on('stream', (stream) => stream.on('error', () => undefined))
  silent.on('session', (session) => t.teardown(() => session.destroy()))
  t.teardown(() => void silent.close())
  await once(silent, 'listening')
  const members = [(silent.address() as AddressInfo).port]
  const sites = await startSites(t, transport, {
    down: { members: [await freePort()], pool, listener: h2c },
    unrouted: {
      members,
      pool,
      listener: { ...h2c, pool: undefined, routes: [{ name: 'other', paths: ['/other'], pool: 'unrouted' }] },
    },
    silent: { members, pool, listener: h2c },
  })
  /** Without grpc-js, which derives a status from the HTTP status where there is none. */
  const call = async (origin: string, more: object = {}): Promise<object> => {
    const head = { ':method': 'POST', ':path': '/test.Echo/Unary', 'content-type': 'application/grpc', te: 'trailers' }
    const reply = await send(openSession(t, origin), { ...head, ...more }, Buffer.alloc(5))
    t.like(reply, { status: 200, fields: { 'content-type': 'application/grpc' }, body: Buffer.alloc(0) })
    return { code: Number(reply.fields['grpc-status']) }
  }
  for (const [origin, code] of [
    [sites.down, status.UNAVAILABLE],
    [sites.unrouted, status.UNIMPLEMENTED],
  ] as const) {
    t.deepEqual(await call(origin), { code })
    t.like(await unary(grpcClient(t, origin)), { code })
  }
  t.deepEqual(await call(sites.silent, { 'grpc-timeout': '50m' }), { code: status.DEADLINE_EXCEEDED })
})

/** The statuses of `count` calls, one after the other. */
async function codes(client: Client, count: number): Promise<status[]> {
  const found: status[] = []
  while (found.length < count) found.push((await unary(client)).code)
  return found
}

testOnTransports([], 'gRPC: retries and passive health checks go by grpc-status', async (t, transport) => {
  const [bad, good] = [await GrpcMember.start(t), await GrpcMember.start(t)]
  const members = [bad.port, good.port]
  const retries = { grpcStatuses: ['unavailable'], budgetPercent: 100 }
  const sites = await startSites(t, transport, {
    plain: { members, pool, listener: h2c },
    retried: { members, pool, listener: { ...h2c, routes: [{ name: 'all', pool: 'retried', retries }] } },
    watched: { members, pool: { ...pool, passiveHealth: { failures: 3 } }, listener: h2c },
  })
  const [plain, retried, watched] = [sites.plain, sites.retried, sites.watched].map((origin) => grpcClient(t, origin))
  const failures = async (client: Client, count: number): Promise<number> =>
    (await codes(client, count)).filter((code) => code !== status.OK).length

  // An error of the application is not retried and ejects no member.
  bad.failure = status.NOT_FOUND
  t.is(await failures(retried!, 10), 5)
  t.is(await failures(watched!, 40), 20)

  bad.failure = status.UNAVAILABLE
  t.is(await failures(plain!, 10), 5)
  bad.calls = good.calls = 0
  t.is(await failures(retried!, 10), 0)
  t.is(good.calls, 10)
  t.true(bad.calls >= 5)

  await until('the member is ejected', async () => (await failures(watched!, 4)) === 0)
  bad.calls = 0
  t.is(await failures(watched!, 20), 0)
  t.is(bad.calls, 0)
})

testOnTransports([], 'gRPC: calls of one connection spread evenly, and restarts fail none', async (t, transport) => {
  const members: GrpcMember[] = []
  while (members.length < 3) members.push(await GrpcMember.start(t, await freePort()))
  const { front } = await startSites(t, transport, {
    front: { members: members.map(({ port }) => port), pool, listener: { ...https, maxConnections: 1 } },
  })
  const client = grpcClient(t, front)
  const first = await Promise.all(Array.from({ length: 20 }, () => codes(client, 50)))
  t.deepEqual(new Set(first.flat()), new Set([status.OK]))
  t.deepEqual(members.map(({ calls }) => calls).sort(), [333, 333, 334])

  // Calls are in progress on a member whenever it shuts down.
  for (const member of members) member.delayMs = 5
  const failed: string[] = []
  let succeeded = 0
  const stop = new AbortController()
  const callers = Array.from({ length: 20 }, async () => {
    while (!stop.signal.aborted) {
      const { code, details } = await unary(client)
      if (code === status.OK) succeeded++
      else failed.push(`${status[code]}: ${details}`)
    }
  })
  try {
    for (const member of [...members, ...members]) {
      await member.restart()
      const before = member.calls
      await until('the member gets calls again', () => member.calls > before + 20)
    }
  } finally {
    stop.abort()
    await Promise.all(callers)
  }
  t.deepEqual(failed, [])
  t.is(
    members.reduce((sum, { calls }) => sum + calls, 0),
    1000 + succeeded,
    'no call ran twice',
  )
})
