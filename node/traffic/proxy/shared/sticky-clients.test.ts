import test from 'ava'
import { allocateStickyClients, clientHash, StickyClients } from './sticky-clients.ts'

const hashOf = (client: number): number => clientHash(Buffer.from(`10.0.${client >> 8}.${client & 255}`))

test('a client counts once per member, on any worker, for a minute, also when the clock wraps', (t) => {
  const buffer = allocateStickyClients()
  const workers = [new StickyClients(buffer), new StickyClients(buffer)]
  const startMs = 2 ** 31 - 1000
  for (const worker of workers) for (let client = 0; client < 100; client++) worker.note(0, hashOf(client), startMs)
  workers[0]!.note(16, hashOf(1), startMs)
  workers[1]!.note(0, hashOf(1), (startMs + 30_000) | 0)
  const counts = (afterMs: number) => [0, 16, 1].map((slot) => workers[0]!.count(slot, (startMs + afterMs) | 0))
  t.deepEqual(counts(30_000), [100, 1, 0])
  t.deepEqual(counts(60_000), [1, 0, 0])
})

test('a flood of clients fills the table, and its cells are reused a minute later', (t) => {
  const clients = new StickyClients(allocateStickyClients())
  for (let client = 0; client < 20_000; client++) clients.note(3, hashOf(client), 0)
  t.is(clients.count(3, 0), 1024)
  clients.note(19, 2 ** 32 - 1, 60_000)
  clients.note(19, 2 ** 32 - 1, 60_000)
  t.is(clients.count(19, 60_000), 1)
})
