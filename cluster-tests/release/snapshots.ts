/** Makes nodes take a snapshot without adding a revision, by uploading and removing a file. Needs command level 6. */
import { randomBytes } from 'node:crypto'
import { buffer } from 'node:stream/consumers'
import { pack } from 'tar-stream'
import { until, type Machine } from './machine.ts'

/** A node takes a snapshot after 8 MiB of log. */
const fillerBytes: number = 8.5 * 1024 * 1024

async function readIndex(node: Machine, name: 'commit' | 'snapshot'): Promise<number> {
  const page = await node.call<string>('GET', '/metrics')
  return Number(new RegExp(`^haechi_consensus_${name}_index (\\d+)`, 'm').exec(page)![1])
}

/** Resolves when each node has a snapshot of everything that the first node has committed so far. */
export async function takeSnapshots(nodes: readonly Machine[]): Promise<void> {
  const writer = nodes[0]!
  const committed = await readIndex(writer, 'commit')
  const archive = pack()
  archive.entry({ name: 'filler.bin' }, randomBytes(fillerBytes))
  archive.finalize()
  await writer.call('PUT', '/files/filler', await buffer(archive))
  await writer.call('DELETE', '/files/filler')
  for (const node of nodes)
    await until(`a snapshot on ${node.id}`, async () => (await readIndex(node, 'snapshot')) >= committed)
}
