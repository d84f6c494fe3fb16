/** What Pebble cannot show: renewal information, rate limits and broken responses, from a mock CA. */
import 'reflect-metadata'
import { once } from 'node:events'
import type { OutgoingHttpHeaders, ServerResponse } from 'node:http'
import { createServer } from 'node:https'
import type { AddressInfo } from 'node:net'
import { text } from 'node:stream/consumers'
import * as x509 from '@peculiar/x509'
import test, { type ExecutionContext } from 'ava'
import { makeCertificate } from '../../../../traffic/certificates/testing/chain.ts'
import { readChain } from './chain.ts'
import { createAcmeClient } from './client.ts'
import { retryTime } from './failures.ts'
import { generateKey } from '../../../../base/x509/keys.ts'
import { renewalTime } from './renewal-time.ts'
import { readAuthorization, readOrder } from './resources.ts'
import { failureIn, valueIn } from './testing/results.ts'
import type { ClientSettings, Result } from './types.ts'

const hourMs = 3_600_000
const authority = await makeCertificate('authority', { ca: true })
const identity = await makeCertificate('ca', { issuer: authority, names: ['127.0.0.1'] })
const keyPem = await generateKey()
/** The example of RFC 9773 §4.1. */
const certificateId = 'aYhba4dGQEHhs3uEe6CuLN4ByNQ.AIdlQyE'

type Handler = (response: ServerResponse, payload: Record<string, unknown>) => void

const json =
  (status: number, body: unknown, headers: OutgoingHttpHeaders = {}): Handler =>
  (response) =>
    response.writeHead(status, headers).end(JSON.stringify(body))
const problem = (status: number, type: string, more = {}, headers = {}): Handler =>
  json(status, { type: `urn:ietf:params:acme:error:${type}`, detail: 'because', ...more }, headers)
const pending = { status: 'pending', authorizations: [], finalize: 'https://ca.test/finalize' }
const created = json(201, pending, { location: 'https://ca.test/order', 'retry-after': '3' })

/** Serves a directory and nonces, and passes every other request to `handler`. */
async function mockCa(t: ExecutionContext, handler: Handler, settings: Partial<ClientSettings> = {}, hasAri = true) {
  const requests: { path: string; nonce?: string; payload: object }[] = []
  let nonces = 0
  const server = createServer({ cert: identity.pem, key: identity.keyPem }, async (request, response) => {
    const path = request.url!
    if (path === '/directory') return json(200, directory)(response, {})
    response.setHeader('replay-nonce', `n${++nonces}`)
    if (path === '/nonce') return void response.end()
    const jws = JSON.parse((await text(request)) || '{}')
    const decode = (part = '') => JSON.parse(Buffer.from(part, 'base64url').toString() || '{}')
    requests.push({ path, nonce: decode(jws.protected).nonce, payload: decode(jws.payload) })
    handler(response, decode(jws.payload))
  })
  await once(server.listen(0, '127.0.0.1'), 'listening')
  t.teardown(() => void server.close().closeAllConnections())
  const origin = `https://127.0.0.1:${(server.address() as AddressInfo).port}`
  const directory = {
    newNonce: `${origin}/nonce`,
    newAccount: `${origin}/account`,
    newOrder: `${origin}/order`,
    meta: { profiles: { classic: 'Default', shortlived: 'Six days' } },
    ...(hasAri && { renewalInfo: `${origin}/renewal-info/` }),
  }
  const client = createAcmeClient({
    directoryUrl: `${origin}/directory`,
    authorities: authority.pem,
    allowed: (address) => address === '127.0.0.1',
    ...settings,
  })
  const account = { keyPem, url: `${origin}/account/1` }
  const order = (replaces?: string) => client.newOrder(account, ['example.com'], replaces)
  return { client, account, origin, requests, order }
}

/** Asserts that the step's retry time is `waitMs` after some moment of the step. */
async function waits<T>(t: ExecutionContext, waitMs: number, step: () => Promise<Result<T>>): Promise<Result<T>> {
  const before = Date.now()
  const result = await step()
  const from = result.retryAtEpochMs! - waitMs
  t.true(before <= from && from <= Date.now(), `the wait is off by ${from - before} ms`)
  return result
}

test('the renewal information of RFC 9773 §4.2 is read, and its Retry-After is bounded', async (t) => {
  const suggestedWindow = { start: '2025-01-02T04:00:00Z', end: '2025-01-03T04:00:00Z' }
  const body = { suggestedWindow, explanationURL: 'https://acme.example.com/docs/ari' }
  let headers = {}
  const { client, requests } = await mockCa(t, (response) => json(200, body, headers)(response, {}))
  const ask = () => client.renewalInfo(certificateId)
  t.deepEqual(valueIn(await waits(t, 6 * hourMs, ask)), {
    startEpochMs: Date.UTC(2025, 0, 2, 4),
    endEpochMs: Date.UTC(2025, 0, 3, 4),
    explanationUrl: body.explanationURL,
  })
  t.is(requests[0]!.path, `/renewal-info/${certificateId}`)
  headers = { 'retry-after': '7200' }
  await waits(t, 2 * hourMs, ask)
  headers = { 'retry-after': '0' }
  await waits(t, 60_000, ask)
  headers = { 'retry-after': '999999' }
  await waits(t, 24 * hourMs, ask)
  suggestedWindow.end = suggestedWindow.start
  t.regex(failureIn(await ask()).reason.text, /no valid "suggestedWindow"/)
})

test('of renewal information, only timeouts, broken connections and server errors are temporary', async (t) => {
  const kindOf = async (handler: Handler, settings = {}): Promise<string> =>
    failureIn(await (await mockCa(t, handler, settings)).client.renewalInfo(certificateId)).kind
  t.is(await kindOf(json(503, {})), 'temporary')
  t.is(await kindOf((response) => response.destroy()), 'temporary')
  t.is(await kindOf(() => undefined, { timeoutMs: 50 }), 'temporary')
  t.is(await kindOf(json(200, {})), 'rejected')
  t.is(await kindOf(json(404, {})), 'notFound')
  t.is(await kindOf(created, { allowed: () => false }), 'rejected')
})

test('replaces is sent only to a CA with ARI, and is dropped when the CA refuses it', async (t) => {
  const identifiers = [{ type: 'dns', value: 'example.com' }]
  const payloadsOf = async (handler: Handler, hasAri = true): Promise<object[]> => {
    const { order, requests } = await mockCa(t, handler, {}, hasAri)
    t.is(valueIn(await waits(t, 3000, () => order(certificateId))).url, 'https://ca.test/order')
    return requests.map(({ payload }) => payload)
  }
  t.deepEqual(await payloadsOf(created), [{ identifiers, replaces: certificateId }])
  t.deepEqual(await payloadsOf(created, false), [{ identifiers }])
  const refusing: Handler = (response, payload) =>
    ('replaces' in payload ? problem(409, 'alreadyReplaced') : created)(response, payload)
  t.deepEqual(await payloadsOf(refusing), [{ identifiers, replaces: certificateId }, { identifiers }])
})

test('a rate limit is not retried, and says when to try again', async (t) => {
  const limited = await mockCa(t, problem(429, 'rateLimited', {}, { 'retry-after': '120' }))
  t.like(await waits(t, 120_000, () => limited.order(certificateId)), {
    kind: 'rateLimited',
    reason: { text: 'the CA reports rateLimited: because' },
  })
  t.is(limited.requests.length, 1)
  const silent = await mockCa(t, (response) => response.writeHead(429).end('<html>'))
  t.like(await waits(t, hourMs, silent.order), { kind: 'rateLimited', reason: { text: 'the CA returned HTTP 429' } })
})

test('Retry-After is seconds or an HTTP date', (t) => {
  const now = Date.UTC(2026, 0, 1)
  const waitOf = (value: string, date?: string) =>
    retryTime({ 'retry-after': value, ...(date && { date }) }, now)! - now
  t.is(waitOf('90'), 90_000)
  for (const date of ['Thu, 01 Jan 2026 01:00:00 GMT', 'Thursday, 01-Jan-26 01:00:00 GMT', 'Thu Jan  1 01:00:00 2026'])
    t.is(waitOf(date), hourMs)
  t.is(waitOf('Thu, 01 Jan 2026 05:00:00 GMT', 'Thu, 01 Jan 2026 04:00:00 GMT'), hourMs)
  t.is(waitOf('Wed, 31 Dec 2025 00:00:00 GMT'), 0)
  t.is(waitOf('9'.repeat(400)), 7 * 24 * hourMs)
  for (const value of ['', '-5', '1.5', 'soon']) t.is(retryTime({ 'retry-after': value }, now), undefined)
})

test('badNonce is retried with the nonce of the error, ten times in all', async (t) => {
  const { order, requests } = await mockCa(t, problem(400, 'badNonce'))
  t.like(await order(), { kind: 'temporary', type: 'badNonce' })
  t.deepEqual(
    requests.map(({ nonce }) => nonce),
    Array.from({ length: 10 }, (_, index) => `n${index + 1}`),
  )
})

test('a reason has the subproblems, on one line of bounded length', async (t) => {
  const subproblems = [{ detail: 'CAA\r\nforbids it', identifier: { type: 'dns', value: 'a.example' } }, { type: 'x' }]
  const compound = await mockCa(t, problem(403, 'compound', { subproblems }))
  t.is(failureIn(await compound.order()).reason.text, 'the CA reports compound: because; a.example: CAA forbids it; x')
  const detail = 'x'.repeat(2000)
  const long = await mockCa(t, problem(500, 'serverInternal', { detail, subproblems: Array(50).fill({ detail }) }))
  const failure = failureIn(await long.order())
  t.is(failure.kind, 'temporary')
  t.true(failure.reason.text.length < 3200)
  const terms = await mockCa(t, problem(403, 'userActionRequired', { instance: 'https://ca.test/terms' }))
  t.regex(failureIn(await terms.order()).reason.text, /https:\/\/ca\.test\/terms$/)
})

test('broken responses are failures', async (t) => {
  const reasonOf = async (handler: Handler): Promise<string> =>
    failureIn(await (await mockCa(t, handler)).order()).reason.text
  t.regex(await reasonOf((response) => response.end(Buffer.alloc(300_000))), /larger than 262144 bytes/)
  t.regex(await reasonOf((response) => response.write('{', () => response.destroy())), /closed before/)
  t.regex(await reasonOf(json(201, pending)), /no valid "Location"/)
  t.regex(await reasonOf(json(201, null, { location: 'https://ca.test/order' })), /no valid "status"/)
  t.regex(await reasonOf(json(307, {}, { location: '/order' })), /HTTP 307/)
})

test('a request ends at its time limit, or when it is cancelled', async (t) => {
  const slow = await mockCa(t, (response) => response.write('{'), { timeoutMs: 100 })
  t.regex(failureIn(await slow.order()).reason.text, /within 0\.1 s/)
  const stop = new AbortController()
  const { order, requests } = await mockCa(t, () => stop.abort(), { signal: stop.signal })
  t.regex(failureIn(await order()).reason.text, /cancelled/)
  t.regex(failureIn(await order()).reason.text, /cancelled/)
  t.is(requests.length, 1)
})

test('requests go only by https to permitted addresses that the directory lists', async (t) => {
  const [ca, other] = [await mockCa(t, created), await mockCa(t, created)]
  t.like(await ca.client.order(ca.account, `${other.origin}/order`), { reason: { code: 'acmeProtocol.foreignUrl' } })
  const plain = `${ca.origin.replace('https', 'http')}/order`
  t.like(await ca.client.order(ca.account, plain), { reason: { code: 'acmeProtocol.notHttps' } })
  const blocked = await mockCa(t, created, { allowed: () => false })
  t.like(await blocked.order(), { reason: { params: { cause: { code: 'certificates.blockedAddress' } } } })
  t.like(await ca.client.register({ keyPem: 'damaged', agreeToTerms: true }), {
    reason: { code: 'acmeProtocol.unusableKey' },
  })
  t.deepEqual([...ca.requests, ...other.requests, ...blocked.requests], [])
})

test('resources with unusable fields are refused, and unknown challenges are left out', (t) => {
  const url = 'https://ca.test/1'
  t.like(readOrder({ ...pending, status: 'valid' }, url), { reason: { params: { field: 'certificate' } } })
  t.like(readOrder({ ...pending, authorizations: [1] }, url), { reason: { params: { field: 'authorizations' } } })
  const challenge = { type: 'http-01', url, status: 'pending', token: 'a-_0' }
  const read = (...challenges: unknown[]) =>
    readAuthorization({ status: 'pending', identifier: { value: 'A.example' }, wildcard: true, challenges }, url)
  t.like(valueIn(read(null, { type: 'future-01' }, challenge)), {
    host: 'a.example',
    wildcard: true,
    challenges: [challenge],
  })
  t.like(read({ ...challenge, token: '../x' }), { reason: { params: { field: 'token' } } })
})

test('a chain gives the identifier of RFC 9773 §4.1, and must match the key and the hosts', async (t) => {
  const hosts = ['*.example.com']
  const own = await makeCertificate('leaf', { names: hosts })
  const leaf = await x509.X509CertificateGenerator.createSelfSigned({
    serialNumber: '0087654321',
    keys: own.keys,
    signingAlgorithm: { name: 'ECDSA', hash: 'SHA-256' },
    extensions: [
      new x509.SubjectAlternativeNameExtension([{ type: 'dns', value: hosts[0]! }]),
      new x509.AuthorityKeyIdentifierExtension('69885b6b87464041e1b37b847ba0ae2cde01c8d4'),
    ],
  })
  const pem = `${leaf.toString('pem')}\n${authority.pem}`
  t.like(valueIn(readChain(pem, hosts, own.keyPem)), { certificateId, chainPem: pem })
  t.is(valueIn(readChain(own.pem, hosts, own.keyPem)).certificateId, undefined)
  t.like(readChain(pem, hosts, keyPem), { reason: { code: 'acmeProtocol.wrongKey' } })
  t.like(readChain(pem, ['a.example.com'], own.keyPem), { reason: { code: 'acmeProtocol.missingHost' } })
  for (const bad of ['', pem + keyPem, pem.repeat(6), pem.replace('MII', 'AAA')])
    t.like(readChain(bad, hosts, own.keyPem), { reason: { code: 'acmeProtocol.invalidChain' } })
})

test('renewal is due in the window, else at two thirds of the lifetime', (t) => {
  const lifetime = { notBeforeEpochMs: 1000, notAfterEpochMs: 1900 }
  const within = (startEpochMs: number, endEpochMs: number) => renewalTime(lifetime, { startEpochMs, endEpochMs }, 0.25)
  t.is(renewalTime(lifetime, undefined, 0.25), 1600)
  t.is(within(1700, 1800), 1725)
  t.is(within(0, 100), 25)
  t.is(within(1850, 2050), 1600)
  t.is(within(1000, 2000), 1250)
})

test('an order names its profile, and one that the CA does not offer is not ordered', async (t) => {
  const { client, account, requests } = await mockCa(t, created)
  valueIn(await client.newOrder(account, ['shop.test'], certificateId, 'shortlived'))
  const refused = failureIn(await client.newOrder(account, ['shop.test'], undefined, 'short'))
  t.is(refused.reason.text, 'the CA does not offer the profile "short"; choose one of classic, shortlived')
  t.like(requests, [{ payload: { profile: 'shortlived', replaces: certificateId } }])
  t.is(requests.length, 1)
})
