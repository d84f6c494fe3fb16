import test from 'ava'
import { deflateRawSync } from 'node:zlib'
import { decodeCommand, encode } from '../state/encoding/command.ts'
import { Proposals } from './proposals.ts'

const document = { pools: Array.from({ length: 5000 }, (_, n) => ({ name: `pool-${n}`, balance: 'round-robin' })) }

async function proposedAt(level) {
  let data
  const heart = { request: async (message) => (({ data } = message(1)), { ok: false }) }
  const proposals = new Proposals('n1', heart, { outdated: '', state: { level, shortened: (change) => change } })
  await proposals.submit({
    kind: 'config-apply',
    actor: proposals.systemActor,
    expectRevision: 0,
    document,
    comment: '',
  })
  return data
}

test('a large command is compressed, but not while nodes of the previous release must read it', async (t) => {
  const [plain, compressed] = [await proposedAt(5), await proposedAt(6)]
  t.true(compressed.length < plain.length / 10)
  t.deepEqual(decodeCommand(plain, 5).command.document, document)
  t.deepEqual(decodeCommand(compressed).command.document, document)
  t.like(decodeCommand(compressed, 5), { ok: false, level: 6 })
})

test('a compressed command that is damaged, cut off or too large is invalid', (t) => {
  const huge = deflateRawSync(Buffer.alloc(17 * 1024 * 1024))
  for (const deflated of [Buffer.from([255, 255]), huge.subarray(0, 20), huge])
    t.deepEqual(decodeCommand(encode({ level: 6, deflated })), {
      ok: false,
      detail: 'the compressed command is damaged or too large',
    })
})

test('a node that is too old for the log does not wait to catch up', async (t) => {
  const heart = { request: async () => ({ ok: true, index: 5 }) }
  const replica = { outdated: 'upgrade this node', outdatedReason: 'upgrade this node', appliedUpTo: () => t.fail() }
  const barrier = await new Proposals('n1', heart, replica).readBarrier()
  t.like(barrier, { ok: false, code: 'not-ready', isOutdated: true, detail: 'upgrade this node' })
})
