/**
 * Truncated and corrupted packets cost at most their own connection. `cluster-tests/sanitized.ts` runs this under
 * sanitizers.
 */
import { randomBytes } from 'node:crypto'
import { createSocket, type RemoteInfo, type Socket } from 'node:dgram'
import { once } from 'node:events'
import ava, { type ExecutionContext } from 'ava'
import { skipIf } from '../../../node/traffic/proxy/testing/prerequisites.ts'
import { gtlsclient, requestOverHttp3 } from './gtlsclient.ts'
import { openInitial, readIds, readVarint, sealInitial, type InitialPacket } from './initial-packet.ts'
import { whyNoGtlsclient, whyNoHttp3 } from './prerequisites.ts'
import { startTlsSite } from './tls-site.ts'

const test = skipIf(ava.serial, whyNoHttp3(), whyNoGtlsclient())
const address = '127.84.0.2'

async function openSocket(t: ExecutionContext): Promise<Socket> {
  const socket = createSocket('udp4').bind(0, address)
  t.teardown(() => void socket.close())
  await once(socket, 'listening')
  return socket
}

function flipped(bytes: Buffer, at: number, bits: number): Buffer {
  const copy = Buffer.from(bytes)
  copy[at]! ^= bits
  return copy
}

/** The first packet of a real client. */
async function captureInitial(t: ExecutionContext): Promise<InitialPacket> {
  const socket = await openSocket(t)
  const [[datagram]] = await Promise.all([
    once(socket, 'message'),
    gtlsclient(address, socket.address().port, ['/'], { args: ['--handshake-timeout=200ms'] }),
  ])
  return openInitial(datagram as Buffer)
}

/** Sends a datagram, again if it is lost, until a response arrives. */
async function exchange(socket: Socket, port: number, datagram: Buffer): Promise<Buffer> {
  const send = (): void => socket.send(datagram, port, address)
  const timer = setInterval(send, 1000).unref()
  send()
  const [response] = await once(socket, 'message')
  clearInterval(timer)
  return response as Buffer
}

/** The error code of the CONNECTION_CLOSE frame that the server responds with. */
async function refusalOf(socket: Socket, port: number, packet: InitialPacket): Promise<number | undefined> {
  const { frames } = openInitial(await exchange(socket, port, sealInitial(packet)), packet.destinationId)
  return frames[0] === 0x1c ? readVarint(frames, 1)[0] : undefined
}

test('a request succeeds although damaged copies precede each of its datagrams', async (t) => {
  const { port, complaints } = await startTlsSite(t, address)
  const [front, back] = [await openSocket(t), await openSocket(t)]
  let client: RemoteInfo
  let count = 0
  front.on('message', (datagram, from) => {
    client = from
    const { length } = datagram
    for (let i = 0; i < 4; i++, count++) {
      back.send(datagram.subarray(0, i < 2 ? count % 64 : (count * 37) % length), port, address)
      back.send(flipped(datagram, (i < 2 ? count % 48 : count * 41) % length, 1 << (count % 7)), port, address)
    }
    back.send(datagram, port, address)
  })
  back.on('message', (datagram) => {
    // A damaged version gets Version Negotiation, which would end the client.
    if (datagram[0]! < 0x80 || datagram.readUInt32BE(1) !== 0) front.send(datagram, client.port, client.address)
  })
  const { status } = await requestOverHttp3(address, front.address().port, '/', { body: randomBytes(100_000) })
  t.is(status, 200)
  t.deepEqual(complaints, [])
})

test('a ClientHello that QUIC does not allow is refused with the right error', async (t) => {
  const { port } = await startTlsSite(t, address)
  const real = await captureInitial(t)
  const replacing = async (hex: string, by: string): Promise<number | undefined> => {
    const frames = Buffer.from(real.frames)
    // The last match, because the random value and the key shares come first.
    frames.write(by, frames.lastIndexOf(hex, undefined, 'hex'), 'hex')
    return refusalOf(await openSocket(t), port, { ...real, destinationId: randomBytes(8), frames })
  }
  const alpn = '001000050003026833'
  t.is(await replacing(alpn, '001000050003026832'), 0x178, 'h2 instead of h3')
  t.is(await replacing(alpn, 'fafa'), 0x178, 'no ALPN')
  // The CRYPTO frame has four bytes before the message.
  const long = { ...real, frames: flipped(real.frames, 5, 1) }
  t.is(await refusalOf(await openSocket(t), port, long), 0x12f, 'longer than 16 KiB')
  const otherId = { ...real, destinationId: randomBytes(8), sourceId: randomBytes(8) }
  t.is(await refusalOf(await openSocket(t), port, otherId), 0x8, 'transport parameters of another connection')
})

test('damage at every byte of a ClientHello is survived, and Retry tokens cannot be altered or moved', async (t) => {
  const { port, complaints } = await startTlsSite(t, address)
  const real = await captureInitial(t)
  const [sender, probe] = [await openSocket(t), await openSocket(t)]
  const unknownVersion = flipped(sealInitial(real), 1, 0x0a)
  const used = real.frames.findLastIndex((byte) => byte !== 0) + 1
  for (let at = 0; at < used; at++) {
    for (const frames of [flipped(real.frames, at, at % 2 === 0 ? 0xff : 1), real.frames.subarray(0, at)])
      sender.send(sealInitial({ ...real, destinationId: randomBytes(8), frames }), port, address)
    // The response shows that the server has read the earlier packets, so its queue does not overflow.
    if (at % 8 === 0) await exchange(probe, port, unknownVersion)
  }
  t.is((await requestOverHttp3(address, port, '/')).status, 200)

  // Unfinished handshakes add up until the server asks for proof of the address.
  let [socket, response]: [Socket, Buffer] = [probe, Buffer.of(0)]
  while ((response[0]! & 0xb0) !== 0xb0) {
    socket = await openSocket(t)
    response = await exchange(socket, port, sealInitial({ ...real, destinationId: randomBytes(8) }))
  }
  const { sourceId, end } = readIds(response)
  const retried = { ...real, destinationId: sourceId, token: response.subarray(end, -16) }
  const invalidToken = 0xb
  t.is(await refusalOf(await openSocket(t), port, retried), invalidToken, 'from another port')
  t.is(await refusalOf(socket, port, { ...retried, token: flipped(retried.token, 20, 1) }), invalidToken, 'altered')
  t.is(await refusalOf(socket, port, retried), undefined)
  t.deepEqual(complaints, [])
})
