/** What workers play at their start (`../worker/warm-up.ts`), made where documents are read. */
import { validateDocument } from '../../config/validate.ts'
import { KeptFilterMemory } from './filter-memory.ts'
import { compileTable } from '../route/compiler.ts'
import type { RouteTable } from '../route/table.ts'

/** One listener and one member on loopback. Ports are put in when it is played. */
export function warmUpTable(): RouteTable {
  const address = '127.0.0.1'
  const checked = validateDocument({
    haechi: 1,
    pools: [{ name: 'rehearsal', healthCheck: { type: 'none' }, members: [{ name: 'member', address, port: 2 }] }],
    listeners: [{ name: 'rehearsal', address, port: 1, pool: 'rehearsal' }],
  })
  if (!checked.ok) throw new Error(checked.problems[0]?.message)
  const first = () => 0
  return compileTable(
    0,
    checked.document,
    { listener: first, route: first, pool: first, member: first },
    new KeptFilterMemory(),
  )
}
