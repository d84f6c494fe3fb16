/** Steering on loopback: between two workers with gtlsclient, and between nodes with this test as the other node. */
import { createCipheriv, createHash, createHmac, hkdfSync, randomBytes } from 'node:crypto'
import { createSocket } from 'node:dgram'
import { once } from 'node:events'
import type { Worker } from 'node:worker_threads'
import test, { type ExecutionContext } from 'ava'
import { Backend, TestProxy, until } from '../../../node/traffic/proxy/testing/proxy.ts'
import { loadQuicAddon } from '../../../node/traffic/proxy/transport/quic/load.ts'
import { Steering, type NativeSteering } from '../../../node/traffic/proxy/transport/quic/steering.ts'
import { skipIf, whyNoPrograms } from '../../../vip/testing/prerequisites.ts'
import { https, pairs } from '../http2/sites.ts'
import { gtlsclient } from './gtlsclient.ts'
import { whyNoHttp3 } from './prerequisites.ts'
import { freePort } from '../../../testing/ports.ts'

// Serial, because steering belongs to the process.
const withAddon = skipIf(test.serial, whyNoHttp3())
const withClient = skipIf(test.serial, whyNoHttp3(), whyNoPrograms('gtlsclient'))
/** No other test uses this address, so a port that is free for TCP is free for UDP too. */
const address = '127.84.0.1'
const key = randomBytes(32)

async function start(t: ExecutionContext, workers: number) {
  t.timeout(120_000)
  const steering = new Steering(loadQuicAddon<NativeSteering>(), key, 'a')
  const backend = await Backend.answering('ok')
  const proxy = await TestProxy.start(workers)
  t.teardown(async () => {
    steering.stop()
    await Promise.all([proxy.stop(), backend.close()])
  })
  const port = await freePort()
  await proxy.proxy.setTlsMaterial({ keyPairs: [pairs.local], authorities: [], ticketKeys: undefined })
  await proxy.apply(proxy.document([backend.port], { listener: { address, port, ...https, http3: true } }))
  return { steering, port }
}

withClient('a connection survives NAT rebinding and migration to the socket of another worker', async (t) => {
  const { steering, port } = await start(t, 2)
  for (const mode of [['--nat-rebinding'], []]) {
    const args = ['--change-local-addr=100ms', '--delay-stream=300ms', ...mode]
    const before = steering.counters()['to-worker']
    // The kernel gives the new port to the other worker in half of the cases.
    while (steering.counters()['to-worker'] === before) {
      const results = await Promise.all([1, 2, 3].map(() => gtlsclient(address, port, ['/a'], { args })))
      for (const { responses, log } of results) t.is(String(responses[0]!.body), 'ok', log)
    }
  }
  await until('the connections are no longer counted', () => steering.connections(address) === 0)
})

const keys = Buffer.from(hkdfSync('sha256', key, '', 'quic steering', 96))
const [forward, sendBack] = [1, 2]
const headerBytes = 55

function nodeNumber(id: string): Buffer {
  const number = createHash('sha256').update(id).digest().subarray(0, 4)
  number[0]! |= 0x80
  return number
}

/** A short-header packet of a connection of `node`. Its reset is shorter. */
function packetOf(node: string, length: number): Buffer {
  const plain = Buffer.concat([nodeNumber(node), randomBytes(10), Buffer.alloc(2)])
  const cid = createCipheriv('aes-128-ecb', keys.subarray(0, 16), null).update(plain)
  return Buffer.concat([Buffer.of(0x40), cid, randomBytes(length - 17)])
}

/** Turns a message of node `a` into one for it. */
function replyTo(message: Buffer, type: number, macKey = keys.subarray(64)): Buffer {
  const [own, senders] = [message.subarray(3, 11), message.subarray(11, 19)]
  const target = type === sendBack ? senders : Buffer.concat([nodeNumber('a'), randomBytes(4)])
  const body = Buffer.concat([Buffer.of(type), message.subarray(1, 3), target, own, message.subarray(19, -16)])
  return Buffer.concat([body, createHmac('sha256', macKey).update(body).digest().subarray(0, 16)])
}

async function openSocket(t: ExecutionContext) {
  const socket = createSocket('udp4').bind(0, address)
  t.teardown(() => void socket.close())
  const received: Buffer[] = []
  socket.on('message', (data) => received.push(data))
  await once(socket, 'listening')
  const next = async (): Promise<Buffer> => {
    await until('a datagram', () => received.length > 0)
    return received.shift()!
  }
  return {
    port: socket.address().port,
    received,
    next,
    send: (data: Buffer, port: number) => socket.send(data, port, address),
  }
}

withAddon(
  'a packet of another node is forwarded, and reset only when its connection is known to be gone',
  async (t) => {
    const { steering, port } = await start(t, 1)
    const [client, peer] = [await openSocket(t), await openSocket(t)]
    const forwardingPort = steering.listen({ address, port: 0 }) as number
    const at = { address, port: peer.port }
    const setNodes = (isGone: boolean, drainers?: readonly string[]): void =>
      steering.setNodes([{ id: 'b', at, isGone }], drainers === undefined ? [] : [{ address, drainers }])
    const isForwarded = async (): Promise<Buffer> => {
      const packet = packetOf('b', 100)
      client.send(packet, port)
      const message = await peer.next()
      t.deepEqual(message.subarray(headerBytes, -16), packet)
      return message
    }
    // One worker keeps the order, so a reset for an earlier and longer packet would arrive first.
    const isReset = async (): Promise<void> => {
      client.send(packetOf('b', 30), port)
      t.true((await client.next()).length < 30)
    }

    setNodes(false)
    client.send(packetOf('unknown', 100), port)
    client.send(Buffer.concat([Buffer.of(0x40), Buffer.alloc(99)]), port)
    await isForwarded()
    setNodes(false, [])
    await isReset()
    setNodes(true, ['b'])
    const message = await isForwarded()
    setNodes(true)
    await isReset()

    setNodes(false)
    const rejected = steering.counters().rejected
    for (const bad of [replyTo(message, sendBack, randomBytes(32)), replyTo(message, 3), message, Buffer.of(1)])
      peer.send(bad, forwardingPort)
    peer.send(replyTo(message, forward), forwardingPort)
    t.is((await peer.next())[0], sendBack, 'a packet for an owner that is gone is sent back')
    t.is(steering.counters().rejected, rejected + 4)
    t.is(client.received.length, 0)
    peer.send(replyTo(message, sendBack), forwardingPort)
    t.true((await client.next()).length < 100, 'a packet that comes back gets a reset')
    t.is(peer.received.length, 0)
  },
)

withAddon('an Initial packet whose id looks like that of an unknown node is handled here', async (t) => {
  const { port } = await start(t, 1)
  const client = await openSocket(t)
  const cid = packetOf('unknown', 17).subarray(1)
  // An invalid Retry token gets a refusal before the packet is decrypted.
  const token = Buffer.alloc(62, 0x68)
  const payload = Buffer.concat([Buffer.of(0x44, 0xb0), Buffer.alloc(1200)])
  client.send(Buffer.concat([Buffer.of(0xc0, 0, 0, 0, 1, 16), cid, Buffer.of(0, token.length), token, payload]), port)
  t.deepEqual((await client.next()).subarray(7, 23), cid)
})

withAddon('a listener drops a forwarded packet that was sent to another address or port', async (t) => {
  const { steering, port } = await start(t, 1)
  const [client, peer] = [await openSocket(t), await openSocket(t)]
  const forwardingPort = steering.listen({ address, port: 0 }) as number
  steering.setNodes([{ id: 'b', at: { address, port: peer.port }, isGone: false }], [])
  // The last bytes of the local address and of its port.
  for (const at of [34, 36]) {
    client.send(packetOf('b', 100), port)
    const message = await peer.next()
    message[at]! ^= 2
    peer.send(replyTo(message, sendBack), forwardingPort)
  }
  client.send(packetOf('b', 30), port)
  peer.send(replyTo(await peer.next(), sendBack), forwardingPort)
  t.true((await client.next()).length < 30, 'only the last packet gets a reset')
})

withClient('the connections of a worker that has ended are not counted, and its successor resets them', async (t) => {
  const workers: Worker[] = []
  const note = (worker: Worker): void => void workers.push(worker)
  process.on('worker', note)
  t.teardown(() => void process.off('worker', note))
  const { steering, port } = await start(t, 1)
  let cid = ''
  let isConnected = false
  // The client logs the server's id as a transport parameter.
  const onLine = (line: string): void => {
    cid = /initial_source_connection_id=0x(\w{32})$/.exec(line)?.[1] ?? cid
    isConnected ||= line.includes('handshake has been confirmed')
  }
  const result = gtlsclient(address, port, ['/a'], { staysOpen: true, onLine })
  await until('the handshake', () => isConnected)
  t.is(steering.connections(address), 1)
  await workers[0]!.terminate()
  t.is(steering.connections(address), 0)
  const token = /stateless_reset_token=0x(\w{32})/.exec((await result).log)?.[1]

  const client = await openSocket(t)
  await until('a reset', () => {
    client.send(Buffer.concat([Buffer.from(`40${cid}`, 'hex'), randomBytes(30)]), port)
    return client.received.length > 0
  })
  t.is(token, client.received[0]!.subarray(-16).toString('hex'))
})
