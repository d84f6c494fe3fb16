/** Visitors of sticky pools in the lab: half are recognized by a cookie, and half by an entry in the session table. */
import { join } from 'node:path'
import type { Lab } from '../lab/lab.ts'

const visitorsPerPool: number = 15
const persistences = { cookie: { type: 'cookie' }, table: { type: 'header', header: 'X-Session' } } as const
const stickyPort: number = 8090

interface Document {
  readonly pools: readonly object[]
  readonly listeners: readonly object[]
}

/** The lab's document with the sticky pools, which have the members of its first pool. */
export function withStickyPools(document: Document): Document {
  const pools = Object.entries(persistences).map(([name, persistence]) => ({ ...document.pools[0], name, persistence }))
  const routes = pools.map(({ name }) => ({ name, paths: [`/${name}`], pool: name }))
  const listener = { name: 'sticky', vip: 'front', port: stickyPort, routes }
  return { ...document, pools: [...document.pools, ...pools], listeners: [...document.listeners, listener] }
}

/**
 * One request of each visitor, who keeps cookies in `directory`.
 * @returns each visitor's member
 */
export async function visitStickyPools(lab: Lab, directory: string): Promise<Record<string, string>> {
  const visitors = Object.keys(persistences).flatMap((pool) =>
    Array.from({ length: visitorsPerPool }, (_, index) => ({ pool, name: `${pool}-${index}`, order: Math.random() })),
  )
  const members: Record<string, string> = {}
  // In a new order each time, so that round robin cannot pass for persistence.
  for (const { pool, name } of visitors.sort((a, b) => a.order - b.order)) {
    const jar = join(directory, `${name}.cookies`)
    const session = ['--cookie', jar, '--cookie-jar', jar, '--header', `X-Session: ${name}`]
    const output = ['--silent', '--max-time', '10', '--output', '/dev/null', '--write-out', '%header{x-backend}']
    const { stdout } = await lab
      .host('client')
      .exec(['curl', ...session, ...output, `http://${lab.plan.vip}:${stickyPort}/${pool}`])
    members[name] = stdout
  }
  return members
}
