/** What Knot DNS cannot show: forged and broken responses, and the webhook's request. */
import { once } from 'node:events'
import { createServer as createHttpServer, type IncomingHttpHeaders } from 'node:http'
import { createServer, type AddressInfo, type Server, type Socket } from 'node:net'
import { text } from 'node:stream/consumers'
import test, { type ExecutionContext } from 'ava'
import * as fc from 'fast-check'
import { words } from '../../../../base/dns/message.ts'
import { signatureOf } from '../../../../base/http-client/webhook.ts'
import { decodeResponse, encodeUpdate } from './message.ts'
import { mayValidate } from './propagation.ts'
import { createDnsProvider } from './provider.ts'
import { sign, verify } from './tsig.ts'
import type { DnsNetwork, DnsResult } from './types.ts'

const record = { name: '_acme-challenge.example.test', value: 'value' }
const key = { name: 'key', algorithm: 'hmac-sha256', secret: Buffer.from('secret') } as const
const network: DnsNetwork = { resolvers: [], allowed: (address) => address === '127.0.0.1' }
const reasonOf = (result: DnsResult): string => (result.ok ? 'accepted' : result.reason.text)

async function listen(t: ExecutionContext, server: Server): Promise<number> {
  await once(server.listen(0, '127.0.0.1'), 'listening')
  t.teardown(() => void server.close())
  return (server.address() as AddressInfo).port
}

/** Sends an update to a server that reacts with `respond`. `request` starts with its length. */
async function update(
  t: ExecutionContext,
  respond: (socket: Socket, request: Buffer) => void,
  changes: Partial<DnsNetwork> = {},
): Promise<string> {
  const server = createServer((socket) =>
    socket.on('error', () => undefined).once('data', (data: Buffer) => respond(socket, data)),
  )
  const target = { server: '127.0.0.1', port: await listen(t, server), zone: 'example.test' }
  const settings = { type: 'rfc2136', ...target, keyName: key.name, secret: key.secret.toString('base64') } as const
  return reasonOf(await createDnsProvider(settings, { ...network, ...changes }).add(record))
}

const success = (request: Buffer): Buffer => words(12, request.readUInt16BE(2), 0xa800, 0, 0, 0, 0)

test('a successful response without the right signature is a failure', async (t) => {
  t.regex(await update(t, (socket, request) => socket.end(success(request))), /no valid TSIG signature/)
  const reflect = (socket: Socket, request: Buffer): void => void socket.end(request.fill(0xa8, 4, 5))
  t.regex(await update(t, reflect), /no valid TSIG signature/)
})

test('a server that is broken, silent or not permitted is a failure', async (t) => {
  t.regex(await update(t, (socket) => socket.end(words(2, 0))), /not a valid DNS response/)
  t.regex(await update(t, (socket, request) => socket.end(request)), /not a valid DNS response/)
  t.regex(await update(t, (socket) => socket.end(words(500))), /closed before/)
  t.regex(await update(t, () => undefined, { timeoutMs: 50 }), /within 0\.05 s/)
  const stop = new AbortController()
  t.regex(await update(t, () => stop.abort(), { signal: stop.signal }), /cancelled/)
  t.regex(await update(t, () => t.fail('it was called'), { allowed: () => false }), /failed: 127\.0\.0\.1/)
})

test('a damaged response neither throws nor verifies', async (t) => {
  const request = sign(encodeUpdate(1, 'example.test', 'add', record), key, 0)
  const damage = fc.array(fc.tuple(fc.nat(request.bytes.length - 1), fc.nat(255)), { maxLength: 6 })
  await fc.assert(
    fc.property(damage, fc.nat(20), (changes, cut) => {
      const bytes = Buffer.from(request.bytes).fill(0xa8, 2, 3)
      for (const [at, value] of changes) bytes[at] = value
      const response = decodeResponse(bytes.subarray(0, bytes.length - (cut > 10 ? cut : 0)), request.bytes)
      t.true(response === undefined || verify(response, key, request.mac, 0) !== 'valid')
    }),
    { numRuns: 500, seed: Number(process.env['HAECHI_SEED'] ?? 1) },
  )
  const loop = words(1, 0xa800, 1, 0, 0, 0, 0xc00c, 6, 1)
  t.is(decodeResponse(loop, request.bytes), undefined)
})

test('a webhook is signed like an alarm, and its error is quoted without secrets', async (t) => {
  const requests: { headers: IncomingHttpHeaders; body: string }[] = []
  const server = createHttpServer(async (request, response) => {
    requests.push({ headers: request.headers, body: await text(request) })
    response.writeHead(requests.length === 1 ? 200 : 403).end(`no access\nto ${request.url}`)
  })
  const url = `http://127.0.0.1:${await listen(t, server)}/dns/token-0123456789`
  const provider = createDnsProvider({ type: 'webhook', url, secret: 'shared' }, network)
  t.deepEqual(await provider.add(record), { ok: true })
  t.is(reasonOf(await provider.remove(record)), 'the DNS webhook returned HTTP 403: no access to /dns/[removed]')
  t.deepEqual(
    requests.map(({ body }) => JSON.parse(body)),
    ['add', 'remove'].map((action) => ({ action, ...record, type: 'TXT', ttl: 10 })),
  )
  const signature = String(requests[0]!.headers['x-haechi-signature'])
  t.is(signature, signatureOf(requests[0]!.body, 'shared', Number(/^t=(\d+)/.exec(signature)![1]) * 1000))
})

test('without name servers to ask, validation starts after a delay', async (t) => {
  const provider = createDnsProvider({ type: 'webhook', url: 'unused' }, network)
  t.is(await provider.recordName('*.example.test'), record.name)
  const unknown = await provider.propagation(record)
  if (unknown.state !== 'unknown') return t.fail(unknown.state)
  t.deepEqual([mayValidate(unknown, 59_999), mayValidate(unknown, 60_000)], [false, true])
  const pending = { ...unknown, state: 'pending' } as const
  t.deepEqual([mayValidate(pending, 599_999), mayValidate(pending, 600_000)], [false, true])
  t.true(mayValidate({ state: 'visible' }, 0))
})
