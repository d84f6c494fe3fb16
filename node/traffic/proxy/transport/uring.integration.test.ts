/** The io_uring transport: the contract, plain and with TLS, and the cases specific to io_uring. */
import { spawnSync } from 'node:child_process'
import { randomBytes } from 'node:crypto'
import { once } from 'node:events'
import {
  appendFileSync,
  cpSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  readlinkSync,
  rmSync,
  symlinkSync,
  writeFileSync,
} from 'node:fs'
import { connect, createServer, type AddressInfo, type Server, type Socket } from 'node:net'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { Worker } from 'node:worker_threads'
import test from 'ava'
import koffi from 'koffi'
import { Backend, TestProxy, until } from '../testing/proxy.ts'
import { connectNarrow, contract, narrow, plain, setOption, type Variant } from '../testing/transport-contract.ts'
import { insideTls } from '../testing/transport-contract-tls.ts'
import type { Connection, ConnectionOwner, DescriptorCount } from './transport.ts'
import { largeBlocks, Op, Ring, threadRing, type RingUser } from './uring/ring.ts'
import { createRingTransport } from './uring.ts'
import { skipIf } from '../testing/prerequisites.ts'
import { freePort } from '../../../../testing/ports.ts'

let missing = ''
try {
  createRingTransport()
} catch (error) {
  missing = (error as Error).message
}
/** Where there is no io_uring there is nothing to test. */
const here = skipIf(test, missing)
/** For tests of state that all connections of the thread share. They run serially, before the others. */
const alone = skipIf(test.serial, missing)

if (missing === '') {
  contract('io_uring', createRingTransport, plain)
  contract('io_uring with TLS 1.3', createRingTransport, insideTls('TLSv1.3'))
  contract('io_uring with TLS 1.2', createRingTransport, insideTls('TLSv1.2'))
} else test.skip(`io_uring: ${missing}`, () => undefined)

/** The other end of a connection of this process. */
function otherEnd(peer: Socket): number {
  const hex = (port: number): string => `:${port.toString(16).toUpperCase().padStart(4, '0')}`
  const line = readFileSync('/proc/self/net/tcp', 'latin1')
    .split('\n')
    .map((text) => text.trim().split(/\s+/))
    .find(([, local, remote]) => local?.endsWith(hex(peer.remotePort!)) && remote?.endsWith(hex(peer.localPort!)))
  return Number(
    readdirSync('/proc/self/fd').find((descriptor) => {
      try {
        return readlinkSync(`/proc/self/fd/${descriptor}`) === `socket:[${line?.[9]}]`
      } catch {
        return false
      }
    }),
  )
}

const descriptorOf = (own: Socket | Server): number =>
  (own as unknown as { readonly _handle: { readonly fd: number } })._handle.fd

/** Fixes the kernel's send buffer for this peer at about 10 KB. */
function limitSending(peer: Socket): void {
  setOption(otherEnd(peer), 1, 7, 10_000)
}

class Count implements DescriptorCount {
  open = 0
  countDescriptors(amount: number): void {
    this.open += amount
  }
  mayConnect(): boolean {
    return true
  }
}

function ownerOf(more: Partial<ConnectionOwner> = {}): ConnectionOwner {
  return {
    connected: () => undefined,
    received: () => undefined,
    ended: () => undefined,
    drained: () => undefined,
    closed: () => undefined,
    ...more,
  }
}

/** Bytes of a peer until its end, or until it is reset. */
async function readAll(peer: Socket): Promise<{ bytes: number; error: string }> {
  const seen = { bytes: 0, error: '' }
  peer.on('data', (data: Buffer) => (seen.bytes += data.length))
  await new Promise<void>((resolve) =>
    peer
      .on('error', (error) => (seen.error = error.message))
      .on('close', () => resolve())
      .on('end', () => peer.end()),
  )
  return seen
}

for (const [name, variant] of [
  ['plain', plain],
  ['TLS 1.3', insideTls('TLSv1.3')],
] satisfies [string, Variant][]) {
  here(`bug: ${name}: a reused slot gets no events of its previous connection`, async (t) => {
    const count = new Count()
    const transport = createRingTransport(count)
    const port = await freePort()
    const acceptor = await variant.listen(transport, port, (connection) => {
      connection.owner = ownerOf({
        received: (own) => {
          own.write(Buffer.from('answer'))
          own.end()
          own.close()
        },
      })
    })
    for (let round = 0; round < 5; round++) {
      const peers = Array.from({ length: 40 }, () => variant.connect(port))
      for (const peer of peers) peer.write('question')
      for (const seen of await Promise.all(peers.map(readAll))) t.deepEqual(seen, { bytes: 6, error: '' })
    }
    acceptor.close()
    await until('all descriptors are given back', () => count.open === 0)
  })

  here(`bug: ${name}: data reported as flushed arrives complete after an immediate close`, async (t) => {
    const port = await freePort()
    let pieces = 1
    let written = 0
    const acceptor = await variant.listen(createRingTransport(), port, (connection) => {
      connection.owner = ownerOf({
        received: (own) => {
          written = 0
          for (let i = 0; i < pieces; i++, written += 10_000) own.write(Buffer.alloc(10_000))
          own.end()
          if (own.flushed) own.close()
        },
      })
    })
    for (; pieces <= 64; pieces *= 2) {
      const peer = variant.connect(port)
      peer.write('question')
      t.deepEqual(await readAll(peer), { bytes: written, error: '' })
    }
    acceptor.close()
  })
}

here('bug: clients that read nothing cannot exhaust the send memory of other clients', (t) => {
  const ring = threadRing()
  const large = 64 * 1024
  const taken: number[] = []
  for (let block = ring.takeBlock(large); block >= 0; block = ring.takeBlock(large)) taken.push(block)
  const small = ring.takeBlock(200)
  for (const block of taken) ring.freeBlock(block)
  t.true(taken.length > 1000)
  t.true(small >= 0, 'large writes have left nothing for small ones')
  ring.freeBlock(small)
})

alone('bug: clients that read nothing do not block large responses to other clients', async (t) => {
  const ring = threadRing()
  const answer = randomBytes(1024 * 1024)
  const taken = Array.from({ length: largeBlocks }, () => ring.takeBlock(64 * 1024, true))
  const port = await freePort()
  for (const variant of [plain, insideTls('TLSv1.3')]) {
    const acceptor = await variant.listen(createRingTransport(), port, (connection) => {
      let written = 0
      const more = (own: Connection): void => {
        for (let goesOn = true; goesOn && written < answer.length; written += 50_000)
          goesOn = own.writePart!(answer, written, Math.min(answer.length, written + 50_000))
        if (written >= answer.length) own.end()
      }
      connection.owner = ownerOf({ received: more, drained: more })
    })
    const peer = variant.connect(port)
    const got: Buffer[] = []
    let isEnded = false
    peer.on('data', (data: Buffer) => got.push(data)).on('end', () => (isEnded = true))
    peer.end('question')
    await until('the answer is there', () => isEnded, 10_000)
    t.true(Buffer.concat(got).equals(answer))
    acceptor.close()
  }
  for (const block of taken) ring.freeBlock(block)
})

alone('bug: clients cannot take the ring slots that members and new listeners need', async (t) => {
  const ring = threadRing()
  const transport = createRingTransport()
  const user: RingUser = { completed: () => undefined }
  const slots: number[] = []
  const port = await freePort()
  t.false(transport.isCrowded)
  while (!transport.isCrowded!) slots.push(ring.take(user))
  t.true(slots.length > 50_000)
  // There is room for members.
  for (let i = 0; i < 6000; i++) slots.push(ring.take(user))
  t.false(slots.includes(-1))
  for (let slot = ring.take(user); slot >= 0; slot = ring.take(user)) slots.push(slot)
  const listening = transport.listen({ host: '127.0.0.1', port, backlog: 1 }, () => undefined)
  for (const slot of slots) ring.release(slot)
  t.is(((await t.throwsAsync(listening)) as NodeJS.ErrnoException).code, 'EMFILE')
  t.false(transport.isCrowded)
  const acceptor = await transport.listen({ host: '127.0.0.1', port, backlog: 1 }, () => undefined)
  acceptor.close()
})

for (const [who, answer, dial] of [
  [
    'said all it had to say in one piece',
    6,
    (port: number) => connect({ port, host: '127.0.0.1', allowHalfOpen: true }),
  ],
  ['took little at a time', 32_000, connectNarrow],
] as const) {
  here(`bug: TLS 1.3: a client that ${who} gets close_notify after its response`, async (t) => {
    const port = await freePort()
    const variant = insideTls('TLSv1.3')
    let toServer: Socket | undefined
    const acceptor = await variant.listen(createRingTransport(), port, (connection) => {
      connection.owner = ownerOf({
        received: (own) => {
          if (answer > 6) limitSending(toServer!)
          own.write(Buffer.alloc(answer))
        },
        ended: (own) => {
          own.end()
          if (own.flushed) own.close()
        },
      })
    })
    // After the ClientHello, the client's bytes are collected until it ends.
    const back: Buffer[] = []
    const between = createServer({ allowHalfOpen: true }, (client) => {
      const server = (toServer = dial(port))
      const gathered: Buffer[] = []
      client.once('data', (hello: Buffer) => {
        server.write(hello)
        client.on('data', (data: Buffer) => gathered.push(data)).on('end', () => server.end(Buffer.concat(gathered)))
      })
      server.on('data', (data: Buffer) => (back.push(data), client.write(data))).on('end', () => client.end())
    })
    await new Promise<void>((resolve) => between.listen(0, '127.0.0.1', resolve))
    for (let i = 0; i < 10; i++) {
      back.length = 0
      const peer = variant.connect((between.address() as AddressInfo).port)
      peer.end('question')
      t.deepEqual(await readAll(peer), { bytes: answer, error: '' })
      // The last record is an alert: two bytes, the content type, and a 16-byte authentication tag.
      t.is(Buffer.concat(back).subarray(-24, -19).toString('hex'), '1703030013')
    }
    acceptor.close()
    between.close()
  })
}

for (const [name, variant] of [
  ['plain', plain],
  ['TLS 1.3', insideTls('TLSv1.3')],
] satisfies [string, Variant][]) {
  alone(`${name}: a peer that never reads a flushed response is eventually disconnected`, async (t) => {
    const count = new Count()
    const port = await freePort()
    let raw: Socket | undefined
    const acceptor = await variant.listen(createRingTransport(count), port, (connection) => {
      connection.owner = ownerOf({
        received: (own) => {
          ;(raw as unknown as { readonly _handle: { readStop(): void } })._handle.readStop()
          limitSending(raw!)
          own.write(Buffer.alloc(32_000))
          own.close()
        },
      })
    })
    const { setTimeout: set } = globalThis
    const waits: number[] = []
    const sooner = (run: () => void, ms = 0): NodeJS.Timeout => {
      if (ms >= 10_000) waits.push(ms)
      return set(run, Math.min(ms, 1000))
    }
    globalThis.setTimeout = sooner as typeof setTimeout
    try {
      raw = connectNarrow(port)
      const peer = variant.connect(port, raw)
      peer.on('error', () => undefined).write('question')
      await until('its time has begun', () => waits.length === 1)
      await new Promise((resolve) => set(resolve, 300))
      t.is(count.open, 2)
      await until('it is over', () => count.open === 1, 10_000)
      peer.destroy()
    } finally {
      globalThis.setTimeout = set
    }
    acceptor.close()
  })
}

const sendFlags = koffi.load('libc.so.6').func('int send(int, const char *, size_t, int)') as (
  descriptor: number,
  data: string,
  length: number,
  flags: number,
) => number
/** Sends a TCP urgent byte, which an ordinary read does not return. */
const sendUrgent = (socket: Socket): boolean => sendFlags(descriptorOf(socket), '!', 1, 1) === 1

/** The kernel worker threads that io_uring has started for blocking operations of this process. */
function threadsOfKernel(): number {
  return readdirSync('/proc/self/task').filter((task) => {
    try {
      return readFileSync(`/proc/self/task/${task}/comm`, 'latin1').startsWith('iou-wrk')
    } catch {
      return false
    }
  }).length
}

alone('bug: a client that sends only urgent bytes holds no kernel thread and no shared buffer', async (t) => {
  const port = await freePort()
  let bytes = 0
  const accepted: Connection[] = []
  const acceptor = await plain.listen(createRingTransport(), port, (connection) => {
    accepted.push(connection)
    connection.owner = ownerOf({ received: (_own, _buffer, start, end) => (bytes += end - start) })
  })
  const peers = Array.from({ length: 10 }, () => connect(port, '127.0.0.1'))
  await until('accepted', () => accepted.length === peers.length)
  for (let i = 1; i <= 300; i++) {
    for (const peer of peers) t.true(sendUrgent(peer))
    await new Promise((resolve) => setTimeout(resolve, 1))
  }
  const threads = threadsOfKernel()
  await until('they are read as any others', () => bytes === 300 * peers.length)
  for (const connection of accepted) connection.abort()
  for (const peer of peers) peer.destroy()
  acceptor.close()
  t.is(threads, 0)
})

for (const [name, variant] of [
  ['plain', plain],
  ['TLS 1.3', insideTls('TLSv1.3')],
] satisfies [string, Variant][]) {
  for (const what of ['had ended', 'had sent an unread urgent byte'] as const) {
    alone(`bug: ${name}: a client that ${what} and then reads nothing holds no kernel thread`, async (t) => {
      const port = await freePort()
      const accepted: Connection[] = []
      let [ended, drained] = [0, 0]
      const fill = (own: Connection): void => {
        while (own.write(Buffer.alloc(64 * 1024)));
      }
      const acceptor = await variant.listen(createRingTransport(), port, (connection) => {
        accepted.push(connection)
        connection.owner = ownerOf({ ended: () => ended++, drained: (own) => (drained++, fill(own)) })
      })
      const peers: Socket[] = []
      for (let i = 1; i <= 10; i++) {
        const raw = connect({ port, host: '127.0.0.1', allowHalfOpen: true })
        const peer = variant.connect(port, raw)
        for (const socket of [raw, peer]) socket.on('error', () => undefined)
        peers.push(peer)
        await until('accepted', () => accepted.length === i)
        const { _handle: handle } = raw as unknown as { readonly _handle: { readStop(): void } }
        if (what === 'had ended') {
          peer.end()
          await until('ended', () => ended === i)
        } else {
          accepted[i - 1]!.pause()
          // Let the kernel process the pause first.
          await new Promise((resolve) => setTimeout(resolve, 20))
          t.true(sendUrgent(raw))
        }
        peer.pause()
        handle.readStop()
      }
      for (const connection of accepted) fill(connection)
      // Wait until all socket buffers are full.
      let drains = -1
      for (let before = -2; drains !== before; await new Promise((resolve) => setTimeout(resolve, 200)))
        [before, drains] = [drains, drained]
      const threads = threadsOfKernel()
      for (const connection of accepted) connection.abort()
      for (const peer of peers) peer.destroy()
      acceptor.close()
      t.is(threads, 0)
    })
  }

  here(
    `bug: ${name}: a half-closed connection with a full socket is released when aborted right after a write`,
    async (t) => {
      const count = new Count()
      const port = await freePort()
      let connection: Connection | undefined
      let isEnded = false
      const acceptor = await variant.listen(createRingTransport(count), port, (fresh) => {
        connection = fresh
        fresh.owner = ownerOf({ ended: () => (isEnded = true) })
      })
      for (const leave of ['abort', 'close'] as const) {
        connection = undefined
        isEnded = false
        const raw = connect({ port, host: '127.0.0.1', allowHalfOpen: true })
        const peer = variant.connect(port, raw)
        for (const socket of [raw, peer]) socket.on('error', () => undefined)
        await until('accepted', () => connection !== undefined)
        peer.end()
        await until('ended', () => isEnded)
        ;(raw as unknown as { readonly _handle: { readStop(): void } })._handle.readStop()
        const descriptor = otherEnd(raw)
        while (threadRing().native.write(descriptor, Buffer.alloc(64 * 1024), 0, 64 * 1024) > 0);
        connection!.write(Buffer.alloc(100_000))
        connection![leave]()
        const released = until('released', () => count.open === 1, 5000)
        await t.notThrowsAsync(released.finally(() => peer.destroy()))
      }
      acceptor.close()
    },
  )
}

alone('bug: a reset after a full buffer is reported as an error, even if a send saw it first', async (t) => {
  const bytes = 16_384
  const { native } = threadRing()
  const server = createServer({ pauseOnConnect: true }).listen(0, '127.0.0.1')
  t.teardown(() => void server.close())
  await once(server, 'listening')
  const told: string[] = []
  let received = 0
  const connection = createRingTransport().connect(
    '127.0.0.1',
    (server.address() as AddressInfo).port,
    ownerOf({
      connected: () => void told.push('connected'),
      received: (_own, _buffer, start, end) => void (received += end - start),
      ended: () => void told.push('ended'),
      closed: (_own, error) => void told.push(error),
    }),
  )
  const [peer] = (await once(server, 'connection')) as [Socket]
  await until('connected', () => told.length > 0)
  // Nothing is read before all is there.
  connection.pause()
  await new Promise(setImmediate)
  t.is(native.write(descriptorOf(peer), Buffer.alloc(bytes), 0, bytes), bytes)
  await until('all has arrived', () => native.acknowledged(descriptorOf(peer)) >= bytes)
  await once(peer.resetAndDestroy(), 'close')
  connection.resume()
  connection.write(Buffer.from('more of the request'))
  await until('closed', () => told.includes('ECONNRESET'))
  t.deepEqual([received, told], [bytes, ['connected', 'ECONNRESET']])
})

here('bug: write reports backpressure as soon as the kernel refuses its bytes', async (t) => {
  const port = await freePort()
  let connection: Connection | undefined
  let isDrained = false
  const acceptor = await plain.listen(createRingTransport(), port, (fresh) => {
    connection = fresh
    fresh.owner = ownerOf({ drained: () => void (isDrained = true) })
  })
  const peer = connectNarrow(port)
  t.teardown(() => {
    peer.destroy()
    acceptor.close()
  })
  await until('accepted', () => connection !== undefined)
  limitSending(peer)
  t.false(connection!.write(Buffer.alloc(200_000)))
  peer.resume()
  await until('drained', () => isDrained)
  connection!.close()
})

for (const why of ['the ring had counted its turns for days', 'it had failed, and its alert found no room'] as const) {
  alone(`bug: TLS 1.3: closing a connection does not loop forever when ${why}`, async (t) => {
    const count = new Count()
    const port = await freePort()
    const { native } = threadRing()
    let connection: Connection | undefined
    const variant = insideTls('TLSv1.3')
    const acceptor = await variant.listen(createRingTransport(count), port, (fresh) => {
      connection = fresh
      fresh.owner = ownerOf({ received: (own) => void own.write(Buffer.from('answer')) })
    })
    const raw = connectNarrow(port).setNoDelay()
    const peer = variant.connect(port, raw)
    for (const socket of [raw, peer]) socket.on('error', () => undefined)
    await until('accepted', () => connection !== undefined)
    const { _handle: handle } = raw as unknown as { readonly _handle: { readonly fd: number; readStop(): void } }
    handle.readStop()
    connection!.pause()
    limitSending(raw)
    // Fill the socket completely, and again after some bytes have drained.
    for (let round = 0; round < 5; round++, await new Promise((resolve) => setTimeout(resolve, 20))) {
      for (const piece of [64 * 1024, 1024, 16]) while (native.write(otherEnd(raw), Buffer.alloc(piece), 0, piece) > 0);
    }
    if (why.startsWith('the ring')) {
      new Int32Array(native.commands)[1] = 0x7fffffff
      connection!.write(Buffer.alloc(100_000))
      await new Promise((resolve) => setTimeout(resolve, 20))
      connection!.close()
    } else {
      // A request followed by garbage, both in one read.
      await new Promise<void>((resolve) => peer.write('question', () => resolve()))
      t.is(sendFlags(handle.fd, 'nonsense', 8, 0), 8)
      connection!.resume()
    }
    const released = until('released', () => count.open === 1, 5000)
    await t.notThrowsAsync(released.finally(() => peer.destroy()))
    acceptor.close()
  })
}

for (const where of ['a connection', 'a timer', 'a connection that then failed'] as const) {
  alone(`bug: clients accepted while their thread hung in ${where} are closed when it is terminated`, async (t) => {
    const port = await freePort()
    const worker = new Worker(
      `
      const { parentPort, workerData } = require('node:worker_threads')
      const hang = () => {
        parentPort.postMessage('hangs')
        for (const untilMs = Date.now() + 2000; workerData.where !== 'a connection that then failed' || Date.now() < untilMs;);
        throw new Error('a mistake')
      }
      import(workerData.transport).then(({ createRingTransport }) =>
        createRingTransport().listen({ host: '127.0.0.1', port: workerData.port, backlog: 64 }, workerData.where === 'a timer' ? () => setTimeout(hang) : hang),
      ).then(() => parentPort.postMessage('listens'))
    `,
      { eval: true, workerData: { port, where, transport: new URL('uring.ts', import.meta.url).href } },
    )
    const told: string[] = []
    worker.on('message', (message: string) => told.push(message)).on('error', () => undefined)
    const ended = new Promise((resolve) => worker.once('exit', resolve))
    await until('it listens', () => told.includes('listens'))
    const first = connect(port, '127.0.0.1')
    await until('it hangs', () => told.includes('hangs'))
    const descriptors = (): number => readdirSync('/proc/self/fd').length
    const before = descriptors()
    const peers = [first, ...Array.from({ length: 50 }, () => connect(port, '127.0.0.1'))]
    const gone = new Set<Socket>()
    for (const peer of peers)
      peer
        .on('error', () => undefined)
        .on('close', () => gone.add(peer))
        .resume()
    await until('all are accepted', () => descriptors() >= before + 100)
    if (where !== 'a connection that then failed') void worker.terminate()
    await ended
    await until('all have heard of it', () => gone.size === peers.length, 10_000).catch(() => undefined)
    t.is(gone.size, peers.length)
    t.true(descriptors() < before)
    for (const peer of peers) peer.destroy()
  })
}

here('bug: an addon built from other sources is not loaded', async (t) => {
  const folder = mkdtempSync(join(tmpdir(), 'haechi-ring-'))
  t.teardown(() => rmSync(folder, { recursive: true }))
  const root = join(import.meta.dirname, '../../../..')
  for (const name of [
    'package.json',
    'messages',
    'node/base/bytes',
    'node/base/disk',
    'node/base/native',
    'libc',
    'node/cli/bootstrap.cjs',
    'node/traffic/proxy/transport/uring',
  ])
    cpSync(join(root, name), join(folder, name), { recursive: true })
  writeFileSync(join(folder, 'package-lock.json'), '{}')
  symlinkSync(join(root, 'node_modules'), join(folder, 'node_modules'))
  const inside = (name: string): string => join(folder, 'node/traffic/proxy/transport/uring', name)
  const use = (): string =>
    spawnSync(
      process.execPath,
      [
        '--input-type=module',
        '--eval',
        `
    import { threadRing } from '${inside('ring.ts')}'
    try {
      threadRing()
      console.log('it is used')
    } catch ({ message }) {
      console.log(message)
    }
  `,
      ],
      { encoding: 'utf8' },
    ).stdout
  t.is(use(), 'it is used\n')
  appendFileSync(inside('ring.c'), '#error\n')
  t.regex(use(), /addon is out of date/)
  // A stale addon that cannot be rebuilt is removed.
  const build = `require('${join(folder, 'node/cli/bootstrap.cjs')}').buildRing()`
  spawnSync(process.execPath, ['--eval', build])
  t.regex(use(), /is not built/)
  // The appliance has the addon without its sources.
  cpSync(join(import.meta.dirname, 'uring/ring.node'), inside('ring.node'))
  rmSync(inside('build.cjs'))
  t.is(use(), 'it is used\n')
})

test('bug: no operation is lost or duplicated while the kernel refuses submissions', (t) => {
  const table = (bytes: number): ArrayBuffer => new ArrayBuffer(bytes)
  const commands = table(4 * (4 + 8192 * 4))
  const small = table(8)
  const ring = new Ring({
    ring: () =>
      ({
        commands,
        events: small,
        sending: small,
        begun: small,
        filled: small,
        next: small,
        skipped: small,
        descriptors: small,
        relays: small,
        relayed: small,
        receive: small,
        blocks: small,
        submit: () => undefined,
      }) as unknown as ReturnType<ConstructorParameters<typeof Ring>[0]['ring']>,
  })
  for (let i = 0; i < 8192; i++) ring.command(Op.barrier, 1, -1)
  t.throws(() => ring.command(Op.close, 1, 5), { message: /no longer accepts io_uring operations/ })
  t.is(new Int32Array(commands)[0], 8192)
})

/**
 * A shim between the addon and the kernel. While active, it accepts 16 more operations and then none, like a kernel
 * that is out of memory.
 */
const refusing = `
  #define _GNU_SOURCE
  #include <dlfcn.h>
  #include <errno.h>
  #include <sys/syscall.h>
  #include <time.h>
  static int refuses;
  void refuse(int on) { refuses = on; }
  long syscall(long number, long a, long b, long c, long d, long e, long f) {
    static long (*real)(long, ...);
    if (real == 0) real = (long (*)(long, ...))dlsym(RTLD_NEXT, "syscall");
    if (number == __NR_io_uring_enter && refuses && b > 0) {
      if (refuses++ > 1) return errno = EAGAIN, -1;
      if (b > 16) b = 16;
    }
    return real(number, a, b, c, d, e, f);
  }
  /* A batch has 1 ms for handshakes. With a coarse clock, six of them fit on a slow machine too. */
  int clock_gettime(clockid_t clock, struct timespec *now) {
    long result = syscall(__NR_clock_gettime, clock, (long)now, 0, 0, 0, 0);
    now->tv_nsec -= now->tv_nsec % 20000000;
    return (int)result;
  }`

const withCompiler = skipIf(test, missing, spawnSync('cc', ['--version']).status === 0 ? '' : 'not installed: cc')

withCompiler(
  'bug: TLS 1.3: a response right after the handshake survives a brief refusal of submissions',
  async (t) => {
    const folder = mkdtempSync(join(tmpdir(), 'haechi-refusing-'))
    const library = join(folder, 'refusing.so')
    const compiled = spawnSync('cc', ['-shared', '-fPIC', '-x', 'c', '-o', library, '-'], {
      input: refusing,
      encoding: 'utf8',
    })
    t.is(compiled.stderr, '')
    const child = spawnSync(
      process.execPath,
      [
        '--input-type=module',
        '--disable-warning=ExperimentalWarning',
        '--eval',
        `
    import koffi from 'koffi'
    const [{ insideTls }, { createRingTransport }, { Op, threadRing }, { until }, { freePort }] =
      await Promise.all(['../testing/transport-contract-tls.ts', 'uring.ts', 'uring/ring.ts', '../testing/proxy.ts', '../../../../testing/ports.ts'].map((name) => import(new URL(name, '${import.meta.url}'))))
    const refuse = koffi.load('${library}').func('void refuse(int)')
    const variant = insideTls('TLSv1.3')
    const ring = threadRing()
    const turns = new Int32Array(ring.native.commands)
    const filler = ring.take({ completed: () => undefined })
    const port = await freePort()
    let [turn, together, isRefused] = [0, 0, false]
    await variant.listen(createRingTransport(), port, (own) => {
      own.write(Buffer.from('answer'))
      if (turns[1] !== turn) [turn, together] = [turns[1], 0]
      // Three find a place among those that wait for the kernel.
      if (++together < 6 || isRefused) return
      isRefused = true
      refuse(1)
      for (let i = 0; i < 4000; i++) ring.command(Op.barrier, filler, -1)
      setTimeout(() => refuse(0), 100)
    })
    for (let round = 0; round < 50 && !isRefused; round++) {
      const answers = Array.from({ length: 12 }, () => '')
      const peers = answers.map((_, i) => variant.connect(port).on('error', () => undefined).on('data', (data) => (answers[i] += data)))
      await until('all have their answers', () => answers.every((text) => text === 'answer'), 10_000)
      for (const peer of peers) peer.destroy()
    }
    console.log(isRefused)
    process.exit()
  `,
      ],
      {
        cwd: import.meta.dirname,
        env: { ...process.env, LD_PRELOAD: `${process.env['LD_PRELOAD'] ?? ''} ${library}` },
        encoding: 'utf8',
        timeout: 60_000,
      },
    )
    rmSync(folder, { recursive: true })
    t.is(child.stdout, 'true\n', child.stderr)
  },
)

alone('bug: a client that reads its response slowly but steadily does not hit its idle timeout', async (t) => {
  const proxy = await TestProxy.start(1, { transport: 'io_uring' })
  const answer = 100_000
  const backend = await Backend.start(
    (socket) => void socket.write(`HTTP/1.1 200 OK\r\nContent-Length: ${answer}\r\n\r\n${'a'.repeat(answer)}`),
  )
  try {
    await proxy.apply(proxy.document([backend.port], { listener: { clientIdleTimeout: '1s' } }))
    const slow = async (): Promise<Socket> => {
      const peer = connectNarrow(proxy.port)
      await until('accepted', () => otherEnd(peer) > 0)
      limitSending(peer)
      return peer
    }
    const peer = await slow()
    let [bytes, error] = [0, '']
    peer
      .on('error', (failure) => (error = failure.message))
      .on('data', (data) => {
        bytes += data.length
        peer.pause()
        setTimeout(() => peer.resume(), 20)
      })
    peer.write('GET / HTTP/1.1\r\nHost: a\r\n\r\n')
    const beganMs = performance.now()
    await until('all of it, or a failure', () => bytes > answer || error !== '')
    t.is(error, '')
    t.true(performance.now() - beganMs > 2000, 'it was slow')
    // A client that reads nothing is disconnected.
    const stuck = await slow()
    stuck.on('error', () => undefined).write('GET / HTTP/1.1\r\nHost: a\r\n\r\n')
    await until('it is counted', () => proxy.proxy.listeners()[0]!.errorsTotal['client-timeout'] === 1, 10_000)
    for (const socket of [peer, stuck]) socket.destroy()
  } finally {
    await proxy.stop()
    await backend.close()
  }
})

alone('bug: a member that reads a request slowly but steadily does not hit its idle timeout', async (t) => {
  const proxy = await TestProxy.start(1, { transport: 'io_uring' })
  const length = 400_000
  let taken = 0
  const backend = await Backend.start((socket, data) => {
    taken += data.length
    if (taken > length) return void socket.write('HTTP/1.1 204 No Content\r\n\r\n')
    // A paused stream would continue reading into its own buffer.
    const { _handle: handle } = socket as unknown as { readonly _handle: { readStop(): void; readStart(): void } }
    handle.readStop()
    setTimeout(() => handle.readStart(), 20)
  })
  narrow(descriptorOf(backend.server))
  backend.server.prependListener('connection', limitSending)
  let client: Socket | undefined
  try {
    await proxy.apply(proxy.document([backend.port], { pool: { serverIdleTimeout: '1s' } }))
    client = connect(proxy.port, '127.0.0.1')
    let answer = ''
    client.on('error', () => undefined).on('data', (data) => (answer += data.toString()))
    const beganMs = performance.now()
    client.write(`POST / HTTP/1.1\r\nHost: a\r\nContent-Length: ${length}\r\n\r\n`)
    client.write(Buffer.alloc(length, 97))
    await until('an answer', () => answer !== '', 60_000)
    t.regex(answer, /^HTTP\/1\.1 204/)
    t.true(performance.now() - beganMs > 2000, 'it was slow')
  } finally {
    client?.destroy()
    await proxy.stop()
    await backend.close()
  }
})

here('bug: a truncated TLS response does not end with close_notify', async (t) => {
  const port = await freePort()
  const variant = insideTls('TLSv1.3')
  const written = 1_000_000
  const acceptor = await variant.listen(createRingTransport(), port, (connection) => {
    connection.owner = ownerOf({
      received: (own) => {
        for (let i = 0; i < written; i += 4000) own.write(Buffer.alloc(4000))
        own.close()
      },
    })
  })
  let last = Buffer.alloc(0)
  const between = createServer((client) => {
    const server = connect(port, '127.0.0.1')
    client.on('error', () => undefined).pipe(server)
    server
      .on('error', () => undefined)
      .on('end', () => client.end())
      .on('data', (data) => {
        last = Buffer.concat([last, data]).subarray(-24)
        client.write(data)
      })
  })
  await new Promise<void>((resolve) => between.listen(0, '127.0.0.1', resolve))
  const peer = variant.connect(port, connect((between.address() as AddressInfo).port, '127.0.0.1'))
  peer.write('question')
  const { bytes } = await readAll(peer)
  t.true(bytes < written, `${bytes} bytes`)
  // An alert record: two bytes, the content type, and a 16-byte authentication tag.
  t.notDeepEqual([...last.subarray(0, 5)], [0x17, 3, 3, 0, 19])
  acceptor.close()
  between.close()
})

here('a peer that keeps sending to a paused connection soon gets backpressure', async (t) => {
  const port = await freePort()
  let connection: Connection | undefined
  let bytes = 0
  const acceptor = await plain.listen(createRingTransport(), port, (fresh) => {
    connection = fresh
    fresh.owner = ownerOf({
      received: (own, _buffer, start, end) => {
        bytes += end - start
        own.pause()
      },
    })
  })
  const peer = connect(port, '127.0.0.1')
  peer.on('error', () => undefined)
  peer.write(Buffer.alloc(32 * 1024 * 1024))
  await until('something', () => bytes > 0)
  // After a pause, the connection uses single reads instead of multishot.
  for (let i = 0; i < 100; i++) {
    const before = bytes
    connection!.resume()
    await until('the next piece', () => bytes > before)
    t.true(bytes - before <= 64 * 1024 || i < 50, `${bytes - before} bytes in a piece`)
  }
  peer.destroy()
  connection!.close()
  acceptor.close()
})

for (const [name, variant] of [
  ['plain', plain],
  ['TLS 1.3', insideTls('TLSv1.3')],
] satisfies [string, Variant][]) {
  alone(`bug: ${name}: a connection buffers little data at its first pause`, async (t) => {
    const port = await freePort()
    const accepted: Connection[] = []
    const paused = new Set<Connection>()
    const allPaused = Promise.withResolvers<void>()
    const acceptor = await variant.listen(createRingTransport(), port, (fresh) => {
      accepted.push(fresh)
      let bytes = 0
      fresh.owner = ownerOf({
        received: (own, _buffer, start, end) => {
          bytes += end - start
          if (bytes < 64 * 1024) return
          own.pause()
          if (paused.add(own).size === 40) allPaused.resolve()
        },
      })
    })
    // Another thread sends, so that its memory is not counted.
    const before = process.memoryUsage().arrayBuffers
    const sender = new Worker(
      `
      const { workerData: { port, isPlain } } = require('node:worker_threads')
      const data = Buffer.alloc(8 * 1024 * 1024)
      for (let i = 0; i < 40; i++) {
        const peer = isPlain ? require('node:net').connect(port, '127.0.0.1') : require('node:tls').connect({ port, host: '127.0.0.1', rejectUnauthorized: false })
        peer.on('error', () => undefined).write(data)
      }
    `,
      { eval: true, workerData: { port, isPlain: name === 'plain' } },
    )
    t.teardown(async () => {
      for (const connection of accepted) connection.abort()
      acceptor.close()
      await sender.terminate()
    })
    // A long wait with `until` reads /proc, and those buffers would be counted.
    await allPaused.promise
    await new Promise((resolve) => setTimeout(resolve, 200))
    const held = (process.memoryUsage().arrayBuffers - before) / 40
    t.true(held < 64 * 1024, `${held} bytes for each`)
  })
}

interface Relayed {
  readonly client: Socket
  readonly member: Socket
  readonly front: Connection
  readonly back: Connection
  /** Bytes that went through JavaScript. */
  heard(): number
  ends(): number
}

/** A client and a member with a tunnel between them, as `Tunnel` makes it. */
async function relayed(use: (ends: Relayed) => Promise<void>): Promise<void> {
  const transport = createRingTransport()
  const port = await freePort()
  const server = createServer({ allowHalfOpen: true })
  await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve))
  let [heard, ends] = [0, 0]
  let front: Connection | undefined
  let back: Connection | undefined
  const other = (own: Connection): Connection => (own === front ? back! : front!)
  const owner = ownerOf({
    connected: (own) => {
      front!.owner = owner
      front!.relayTo!(own)
      own.relayTo!(front!)
      front!.resume()
    },
    received: (own, buffer, start, end) => {
      heard += end - start
      if (!other(own).writePart!(buffer, start, end)) own.pause()
    },
    drained: (own) => other(own).resume(),
    ended: (own) => {
      ends++
      other(own).end()
    },
    closed: (own, error) => (error === '' ? other(own).close() : other(own).abort()),
  })
  const acceptor = await plain.listen(transport, port, (fresh) => {
    front = fresh
    fresh.pause()
    back = transport.connect('127.0.0.1', (server.address() as AddressInfo).port, owner)
  })
  const accepted = new Promise<Socket>((resolve) => server.once('connection', resolve))
  const client = connect({ port, host: '127.0.0.1', allowHalfOpen: true })
  const member = await accepted
  for (const socket of [client, member]) socket.on('error', () => undefined)
  try {
    await use({ client, member, front: front!, back: back!, heard: () => heard, ends: () => ends })
  } finally {
    client.destroy()
    member.destroy()
    acceptor.close()
    server.close()
  }
}

here('natively relayed data arrives complete and in order, also at a slow reader, and is counted', async (t) => {
  await relayed(async ({ client, member, front, back, heard, ends }) => {
    // More than the buffers of all sockets on the way.
    const sent = Buffer.concat(Array.from({ length: 32 }, () => randomBytes(1024 * 1024)))
    const got: Buffer[] = []
    member.pause()
    client.write(sent)
    await until('the member is full', () => heard() > 0)
    member.on('data', (data: Buffer) => got.push(data)).resume()
    client.end()
    await new Promise((resolve) => member.once('end', resolve))
    t.true(Buffer.concat(got).equals(sent))
    // The other way, in small pieces.
    let answer = ''
    client.on('data', (data: Buffer) => (answer += data.toString()))
    for (let i = 0; i < 50; i++) {
      member.write(`${i};`)
      await until('it came', () => answer.endsWith(`${i};`))
    }
    member.end()
    await until('both have ended', () => ends() === 2)
    t.true(front.relayed! > heard(), 'most went by itself')
    t.is(front.relayed! + heard() + back.relayed!, sent.length + answer.length)
  })
})

here('a relayed connection switches between bulk and small transfers', async (t) => {
  await relayed(async ({ client, member, ends }) => {
    let bytes = 0
    let last = ''
    member.on('data', (data: Buffer) => {
      bytes += data.length
      last = data.toString('latin1', data.length - 4)
    })
    let sent = 0
    for (let round = 0; round < 3; round++) {
      client.write(Buffer.alloc(4_000_000))
      await until('much came', () => bytes === sent + 4_000_000)
      sent += 4_000_000
      for (let i = 100; i < 250; i++) {
        client.write(`${i};`)
        sent += 4
        await until('a little came', () => bytes === sent)
        t.is(last, `${i};`)
      }
    }
    client.end('end')
    await until('the end came', () => bytes === sent + 3 && ends() === 1)
  })
})

here('a member that aborts during a bulk upload does not look like a clean close to the client', async (t) => {
  for (let round = 0; round < 40; round++) {
    await relayed(async ({ client, member }) => {
      let seen = ''
      client
        .on('end', () => (seen ||= 'end'))
        .on('error', () => (seen ||= 'error'))
        .on('close', () => (seen ||= 'close'))
        .resume()
      const flood = setInterval(() => client.write(Buffer.alloc(300_000)), 0)
      let bytes = 0
      member.on('data', (data: Buffer) => {
        bytes += data.length
        if (bytes > round * 20_000) member.resetAndDestroy()
      })
      await until('the client has heard of it', () => seen !== '')
      clearInterval(flood)
      t.is(seen, 'error')
    })
  }
})

here('bug: an urgent byte does not stall a bulk transfer', async (t) => {
  await relayed(async ({ client, member }) => {
    let bytes = 0
    member.on('data', (data: Buffer) => (bytes += data.length))
    client.write(Buffer.alloc(4_000_000))
    await until('much came', () => bytes === 4_000_000)
    t.true(sendUrgent(client))
    client.write(Buffer.alloc(4_000_000))
    await until('the rest came, and the urgent byte', () => bytes === 8_000_001, 10_000)
  })
})

here('bug: data after an urgent byte is delivered when the FIN arrives with it', async (t) => {
  for (let round = 0; round < 20; round++) {
    await relayed(async ({ client, member }) => {
      let [bytes, isOver] = [0, false]
      member.on('data', (data: Buffer) => (bytes += data.length)).on('end', () => (isOver = true))
      client.write(Buffer.alloc(2_000_000))
      await until('much came', () => bytes > 1_000_000)
      sendUrgent(client)
      client.end('tail')
      await until('the end', () => isOver)
      t.is(bytes, 2_000_005)
    })
  }
})
