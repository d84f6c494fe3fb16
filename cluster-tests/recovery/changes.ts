/**
 * The changes of the recovery drill. Each adds its name to the body of a fixed response, so one request to a VIP shows
 * the whole history that is being served.
 */
import type { ConfigView } from '../../node/api/contract/types.ts'
import { describe, type LabNode } from '../lab/cluster.ts'
import { ports, type LabPlan } from '../lab/plan.ts'

export const firstChange: string = 'initial'

export const changesIn = (body: string): string[] => body.split(' ').filter((name) => name !== '')

export function documentWith({ vip, vip6 }: LabPlan, changes: readonly string[]): object {
  const routes = [{ name: 'history', respond: { status: 200, body: changes.join(' ') } }]
  return {
    haechi: 1,
    failover: { timing: 'wan' },
    vips: [
      { name: 'front', address: vip, prefixLength: 24 },
      { name: 'front6', address: vip6, prefixLength: 64 },
    ],
    listeners: ['front', 'front6'].map((name) => ({ name, vip: name, port: ports.listener, routes })),
  }
}

/** The node's own copy. @throws Error if its API does not respond */
export async function readChanges(node: LabNode): Promise<{ revision: number; changes: string[] }> {
  const { revision, document } = await node.get<ConfigView>('/config', { timeoutMs: 3000 })
  return { revision, changes: changesIn(document.listeners[0]?.routes[0]?.respond?.body ?? '') }
}

/** Returns true if the node acknowledged the change, and otherwise its response. It is safe to repeat. */
export async function submitChange(plan: LabPlan, node: LabNode, name: string): Promise<true | string> {
  const { revision, changes } = await readChanges(node)
  const document = documentWith(plan, [...new Set([...changes, name])])
  const options = { headers: { 'If-Match': `"${revision}"` }, timeoutMs: 5000 }
  const { status, body } = await node.api('PUT', `/config?comment=${name}`, document, options)
  return status === 200 || `${node.name}: ${status} ${describe(body)}`
}
