/**
 * A client of TLS 1.3 that changes its keys (RFC 8446 §4.6.3), on each transport. Node's own client cannot, so its
 * records are made here.
 */
import { createCipheriv, createHmac } from 'node:crypto'
import { once } from 'node:events'
import { connect as connectPlain } from 'node:net'
import { Duplex } from 'node:stream'
import { connect as connectTls, createSecureContext } from 'node:tls'
import test, { type ExecutionContext } from 'ava'
import { until } from '../testing/proxy.ts'
import { TestAuthority } from '../testing/certificates.ts'
import { chooseTransport } from './choose.ts'
import { Recorder } from '../testing/transport-contract.ts'
import { offendersInTurn } from './key-updates.ts'
import type { Transport } from './transport.ts'
import { skipIf } from '../testing/prerequisites.ts'
import { freePort } from '../../../../testing/ports.ts'

const authority = await TestAuthority.create('key updates')
const pair = await authority.issue('server', ['server.test'])
const certificate = () => ({
  context: createSecureContext({ cert: pair.chain, key: pair.key }),
  ocspResponse: undefined,
})

/** HKDF-Expand-Label with SHA-256 and no context (§7.1). */
function expand(secret: Buffer, label: string, length: number): Buffer {
  return createHmac('sha256', secret)
    .update(Buffer.of(0, length, 6 + label.length))
    .update(`tls13 ${label}`)
    .update(Buffer.of(0, 1))
    .digest()
    .subarray(0, length)
}

/** Record number `sequence` of a key (§5.2), below 256. `inner` ends with its type. */
function record(secret: Buffer, sequence: number, inner: Buffer): Buffer {
  const nonce = expand(secret, 'iv', 12)
  nonce[11]! ^= sequence
  const header = Buffer.of(23, 3, 3, 0, inner.length + 16)
  const cipher = createCipheriv('aes-128-gcm', expand(secret, 'key', 16), nonce).setAAD(header)
  return Buffer.concat([header, cipher.update(inner), cipher.final(), cipher.getAuthTag()])
}

/** A client that can send an `x` and many key updates in one write, and the events that the server gets. */
async function prepared(
  t: ExecutionContext,
  transport: Transport,
  updates: number,
): Promise<{ recorder: Recorder; send: () => void }> {
  const [port, recorder, named] = [await freePort(), new Recorder(), certificate()]
  const tls = {
    default: certificate(),
    select: () => named,
    needsName: false,
    clientCertificate: 'none',
    alpn: [],
  } as const
  let isSecured = false
  const acceptor = await transport.listen({ host: '127.0.0.1', port, backlog: 8 }, (accepted) => {
    transport.secure(accepted, tls, undefined, {
      secured: (connection) => {
        connection.owner = recorder
        isSecured = true
        t.teardown(() => connection.close())
      },
      failed: (error) => t.fail(error),
    })
  })
  const raw = connectPlain(port, '127.0.0.1').on('error', () => undefined)
  t.teardown(() => {
    raw.destroy()
    acceptor.close()
  })
  const between = new Duplex({
    read: () => undefined,
    write: (data: Buffer, _encoding, done) => void raw.write(data, done),
  })
  raw.on('data', (data) => between.push(data))
  let secret: Buffer = Buffer.alloc(0)
  const client = connectTls({
    socket: between,
    ca: authority.pem,
    servername: 'server.test',
    ciphers: 'TLS_AES_128_GCM_SHA256',
  }).on('keylog', (line) => {
    const [label, , hex = ''] = line.toString().trim().split(' ')
    if (label === 'CLIENT_TRAFFIC_SECRET_0') secret = Buffer.from(hex, 'hex')
  })
  await once(client, 'secureConnect')
  client.on('error', () => undefined)
  await until('the server has the handshake', () => isSecured)
  const [data, keyUpdate] = [Buffer.of(0x78, 23), Buffer.of(24, 0, 0, 1, 0, 22)]
  const records: Buffer[] = []
  for (let i = 0; i < updates; i++, secret = expand(secret, 'traffic upd', 32))
    records.push(record(secret, 0, data), record(secret, 1, keyUpdate))
  const all = Buffer.concat([...records, record(secret, 0, data)])
  return { recorder, send: () => void raw.write(all) }
}

async function heard(t: ExecutionContext, transport: Transport, updates: number): Promise<Recorder> {
  const { recorder, send } = await prepared(t, transport, updates)
  send()
  await until(
    'all has arrived, or the connection is closed',
    () => recorder.bytes > updates || recorder.closedWith !== undefined,
  )
  return recorder
}

for (const name of ['net', 'io_uring'] as const) {
  const { transport, reason } = chooseTransport(name)
  const one = skipIf(test, reason)

  one(`${name}: occasional key updates are accepted`, async (t) => {
    const { text, closedWith } = await heard(t, transport, 32)
    t.deepEqual([text, closedWith], ['x'.repeat(33), undefined])
  })

  one(`${name}: bug: a flood of key updates closes the connection`, async (t) => {
    const { bytes, closedWith } = await heard(t, transport, 2000)
    t.is(closedWith, 'EPROTO')
    t.true(bytes < 100, `${bytes} bytes arrived`)
  })
}

test.serial('net: bug: key update floods from many clients do not block the timers of a worker', async (t) => {
  const { transport } = chooseTransport('net')
  const offenders = await Promise.all(Array.from({ length: 5 * offendersInTurn }, () => prepared(t, transport, 100)))
  const honest = await prepared(t, transport, 1)
  for (const { send } of [...offenders, honest]) send()
  const closed = (): number => offenders.filter(({ recorder }) => recorder.closedWith === 'EPROTO').length
  let mostInTurn = 0
  for (let before = 0; before < offenders.length; before = closed()) {
    await new Promise(setImmediate)
    mostInTurn = Math.max(mostInTurn, closed() - before)
  }
  t.true(mostInTurn <= offendersInTurn, `${mostInTurn} in one turn`)
  await until('the others are read again', () => honest.recorder.text === 'xx')
})
