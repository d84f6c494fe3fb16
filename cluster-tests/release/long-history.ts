/** Writes revisions in each form that the history stores. */
import { hash } from 'node:crypto'
import type { KubernetesServer } from './kubernetes-server.ts'
import type { Machine } from './machine.ts'

/** More than the 64 revisions of one history group. */
const smallEdits: number = 70
const mapEntries: number = 3000
/** The distance between the first and the last entry of each edit. One that spans half of the text starts a group. */
const mapEditSpans: readonly number[] = [2, 1000, 2900, 1200]

/** Adds about 85 revisions by a person, a pipeline and the controller. The access list `name` remains. */
export async function writeHistory(node: Machine, name: string, kubernetes: KubernetesServer): Promise<void> {
  const edit = (step: number, headers: Record<string, string> = {}): Promise<{ revision: number }> => {
    const list = { name, prefixes: [`198.18.${step}.0/24`] }
    return node.call('PUT', `/access-lists/${name}?comment=${encodeURIComponent(`변경 ${step}`)}`, list, true, headers)
  }
  // Each change of writer starts a group. Of two revisions in a row by the controller, the first stays in its groups.
  for (let turn = 0; turn < 2; turn++) {
    for (let change = 0; change < 3; change++) await kubernetes.changeService(node)
    await edit(200 + turn)
  }
  let revision = 0
  for (let step = 0; step < smallEdits; step++)
    ({ revision } = await edit(step, step % 10 === 9 ? { 'haechi-manager': 'git' } : {}))
  await node.call('POST', '/config/rollback', { toRevision: revision - 68 }, true)
  await editLargeMap(node, name)
}

async function editLargeMap(node: Machine, name: string): Promise<void> {
  const entry = (at: number, edit: number): object => ({
    exact: `/page/${at}`,
    value: `/새/${hash('md5', `${name} ${at} ${edit}`)}`,
  })
  const entries = Array.from({ length: mapEntries }, (_, at) => entry(at, -1))
  await node.call('PUT', '/maps/large', { key: '$path', entries }, true)
  for (const [edit, span] of mapEditSpans.entries()) {
    const set = [edit, edit + span / 2, edit + span].map((at) => entry(at, edit))
    await node.call('PATCH', '/maps/large', { set }, true)
  }
  await node.call('DELETE', '/maps/large', undefined, true)
}
