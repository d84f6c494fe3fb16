/** The ring keeps within its tables and buffers, and gives no connection the bytes or the state of another. */
import { spawnSync } from 'node:child_process'
import { randomBytes } from 'node:crypto'
import { once } from 'node:events'
import type { Socket } from 'node:net'
import { constants } from 'node:os'
import { buffer } from 'node:stream/consumers'
import test, { type ExecutionContext } from 'ava'
import koffi from 'koffi'
import { freePort } from '../../../../testing/ports.ts'
import { skipIf } from '../testing/prerequisites.ts'
import { until } from '../testing/proxy.ts'
import { plain, setOption, type Variant } from '../testing/transport-contract.ts'
import { insideTls } from '../testing/transport-contract-tls.ts'
import { noOwner } from './accepted.ts'
import { chooseTransport } from './choose.ts'
import type { Connection } from './transport.ts'
import { Op, threadRing, type RingUser } from './uring/ring.ts'
import { createRingTransport } from './uring.ts'

const onRing = skipIf(test.serial, chooseTransport('io_uring').reason)

type RingConnection = Connection & RingUser & { readonly slot: number; readonly descriptor: number }

/** Listens, and returns a function that connects a client. The client reads only when the test does. */
async function listen(
  t: ExecutionContext,
  variant: Variant = plain,
): Promise<() => Promise<{ client: Socket; connection: RingConnection }>> {
  const port = await freePort()
  let accepted: (connection: RingConnection) => void
  const acceptor = await variant.listen(createRingTransport(), port, (fresh) => accepted(fresh as RingConnection))
  t.teardown(() => acceptor.close())
  return async () => {
    const client = variant.connect(port).on('error', () => undefined)
    const connection = await new Promise<RingConnection>((resolve) => (accepted = resolve))
    t.teardown(() => {
      client.destroy()
      connection.abort()
    })
    return { client, connection }
  }
}

onRing('more blocks than one send holds arrive complete and in order', async (t) => {
  const { client, connection } = await (await listen(t))()
  const pieces = Array.from({ length: 40 }, () => randomBytes(4096))
  for (const piece of pieces) connection.write(piece)
  connection.end()
  t.true((await buffer(client)).equals(Buffer.concat(pieces)))
})

onRing('a completion with two events at the end of a full batch loses neither', async (t) => {
  const ring = threadRing()
  const connect = await listen(t)
  const filler = ring.take({ completed: () => undefined })
  t.teardown(() => ring.release(filler))
  for (let before = 498; before <= 512; before++) {
    const { client, connection } = await connect()
    for (let i = 0; i < before; i++) ring.command(Op.barrier, filler, -1)
    connection.write(Buffer.from('response'))
    connection.close()
    t.is(String(await buffer(client)), 'response')
    await until('the slot is released', () => connection.slot < 0)
  }
})

onRing('a direct read or write outside its buffer is refused', async (t) => {
  const { native } = threadRing()
  const { connection } = await (await listen(t))()
  const bytes = Buffer.alloc(32).subarray(8, 16)
  for (const transfer of [native.read, native.write]) {
    t.is(transfer(connection.descriptor, bytes, 0, 9), -constants.errno.EINVAL)
    t.is(transfer(connection.descriptor, bytes, -1, 8), -constants.errno.EINVAL)
    t.is(transfer(connection.descriptor, bytes, 5, 4), -constants.errno.EINVAL)
  }
})

onRing('bulk tunnels that stop relaying in the same turn each get their own bytes', async (t) => {
  const connect = await listen(t)
  const burst = Buffer.alloc(200_000)
  const tunnels = []
  for (const letter of 'abcd') {
    const [{ client, connection }, target] = [await connect(), await connect()]
    const tunnel = { client, connection, letter, unsent: '' }
    connection.owner = {
      ...noOwner,
      received: (_own, bytes, start, end) => void (tunnel.unsent += bytes.toString('latin1', start, end)),
    }
    client.setNoDelay()
    target.client.resume()
    // A relayed read of a full buffer makes it a bulk connection.
    for (let bursts = 1; bursts <= 5; bursts++) {
      connection.relayTo!(target.connection)
      client.write(burst)
      await until('the burst is read', () => connection.relayed! + tunnel.unsent.length === bursts * burst.length)
    }
    tunnel.unsent = ''
    target.connection.end()
    tunnels.push(tunnel)
  }
  for (const { client, letter } of tunnels) client.write(letter)
  await until('all is read', () => tunnels.every(({ unsent }) => unsent !== ''))
  t.is(tunnels.map(({ unsent }) => unsent).join(''), 'abcd')
})

/** Sets SO_SNDBUF. */
function limitSending({ descriptor }: RingConnection, bytes: number): void {
  setOption(descriptor, 1, 7, bytes)
}

onRing('a send waits for room in a slot whose previous connection waited too', async (t) => {
  const connect = await listen(t)
  const length = 2 * 1024 * 1024
  const used = new Set<number>()
  for (let isReused = false; !isReused;) {
    const { client, connection } = await connect()
    isReused = used.has(connection.slot)
    used.add(connection.slot)
    limitSending(connection, 100_000)
    t.false(connection.write(Buffer.alloc(length)))
    let received = 0
    client.on('data', (data: Buffer) => (received += data.length))
    await until('all has arrived', () => received === length)
    connection.close()
    await until('the slot is released', () => connection.slot < 0)
  }
})

onRing('a TLS operation after the close sends nothing, and completes before the close is reported', async (t) => {
  const ring = threadRing()
  const fcntl = koffi.load('libc.so.6').func('int fcntl(int, int, int)')
  const other = await (await listen(t))()
  const { client, connection } = await (await listen(t, insideTls('TLSv1.3')))()
  connection.write(Buffer.from('response'))
  await once(client, 'data')
  const { slot, descriptor } = connection
  await until('the send is complete', () => ring.sending[slot] === 0)
  const order: number[] = []
  const completed = connection.completed.bind(connection)
  connection.completed = (op, ...rest) => {
    if (op === Op.finish || op === Op.close) order.push(op)
    if (op !== Op.finish) completed(op, ...rest)
  }
  connection.abort()
  ring.native.submit()
  // F_DUPFD: the other connection takes the number that has just become free.
  const reused = fcntl(other.connection.descriptor, 0, descriptor)
  ring.command(Op.finish, slot, -1)
  await until('the slot is released', () => connection.slot < 0)
  ring.native.close(reused)
  other.connection.end()
  t.is((await buffer(other.client)).length, 0)
  t.deepEqual(order, [Op.finish, Op.close])
})

onRing('a freed block or slot cannot be freed again, and an open slot cannot be freed', (t) => {
  const ring = threadRing()
  const block = ring.takeBlock(1)
  ring.freeBlock(block)
  t.throws(() => ring.freeBlock(block), { message: /freed twice/ })
  t.throws(() => ring.fill(block, Buffer.from('x'), 0, 1), { message: /after it was freed/ })
  const slot = ring.take({ completed: () => undefined })
  ring.own(slot, 1_000_000)
  t.throws(() => ring.release(slot), { message: /open descriptor/ })
  ring.own(slot, -1)
  ring.release(slot)
  t.throws(() => ring.release(slot), { message: /released twice/ })
})

for (const [mistake, code, condition] of [
  ['a command for a slot outside the table', 'ring.command(Op.barrier, -1, -1)', /slot < MAX_SLOTS/],
  ['a read after the close', 'ring.command(Op.close, 0, fd); ring.command(Op.receive, 0, fd)', /fd == /],
  ['a send of a freed block', 'ring.freeBlock(block); ring.command(Op.send, 0, fd, block)', /filled/],
] as const) {
  onRing(`${mistake} ends the process`, (t) => {
    const script = `
      import { Op, threadRing } from '${new URL('uring/ring.ts', import.meta.url).href}'
      const ring = threadRing()
      const [fd, block] = [ring.native.listen('127.0.0.1', 0, 1), ring.takeBlock(1)]
      ring.own(0, fd)
      ${code}
      ring.native.submit()`
    const node = [process.execPath, '--input-type=module', '--eval', script]
    const { signal, stderr } = spawnSync('sh', ['-c', 'ulimit -c 0; exec "$@"', 'sh', ...node], { encoding: 'utf8' })
    t.is(signal, 'SIGABRT')
    t.regex(stderr, condition)
  })
}

onRing('releasing memory leaves the blocks that wait to be sent', async (t) => {
  const connect = await listen(t)
  const peers = [await connect(), await connect()]
  const pieces = Array.from({ length: 12 }, () => randomBytes(60_000))
  for (const { connection } of peers) connection.limitUnsent!(16_384)
  // The two connections' blocks alternate.
  for (const piece of pieces) for (const { connection } of peers) connection.write(piece)
  for (const { connection, client } of peers) {
    connection.end()
    t.true((await buffer(client)).equals(Buffer.concat(pieces)))
    threadRing().releaseMemory()
  }
})
