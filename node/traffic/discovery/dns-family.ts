/**
 * Chooses the address family for a name that has both, when its server listens on only one. The choice is made for each
 * port, because `localhost:3000` and `localhost:8000` are different programs.
 */
import type { Member, Pool } from '../../config/schema/document.ts'
import type { Dns } from '../../config/schema/dns.ts'
import { familyOf } from '../../config/values/address.ts'
import type { Endpoint, OtherFamily } from '../../state/discovery.ts'

/** A configured member that has a DNS name. */
export interface NamedMember {
  readonly pool: Pool
  readonly member: Member
}

export type Probe = (pool: Pool, member: Member, limitMs: number) => Promise<{ readonly success: boolean }>

/** The addresses of one family that are tried. */
const maxProbed = 4
const probeLimitMs = 2000

export const allowsOtherFamily = ({ family }: Dns): boolean => family === 'prefer-ipv4' || family === 'prefer-ipv6'

/**
 * The endpoints of `both` families that are not of the `preferred` one; empty if there are none.
 * An SRV target that has only one family keeps it.
 */
export function otherEndpoints(preferred: readonly Endpoint[], both: readonly Endpoint[]): Endpoint[] {
  const families = new Map(preferred.map(({ target, address }) => [target, familyOf(address)]))
  const isOther = ({ target, address }: Endpoint): boolean =>
    families.has(target) && families.get(target) !== familyOf(address)
  const dualStack = new Set(both.filter(isOther).map(({ target }) => target))
  return dualStack.size === 0 ? [] : both.filter((one) => isOther(one) || !dualStack.has(one.target))
}

/** Whether the member's port is open on one of the endpoints. */
async function listens({ pool, member }: NamedMember, endpoints: readonly Endpoint[], probe: Probe): Promise<boolean> {
  // Only a check of their own reaches UDP servers. Other checks may fail for reasons that concern a single pool.
  const { port: _port, address: _address, ...check } = pool.healthCheck
  const type = check.type === 'udp' || check.type === 'radius' ? check.type : 'none'
  const { checkPort: _checkPort, ...server } = member
  const results = await Promise.all(
    endpoints
      .slice(0, maxProbed)
      .map(({ address, port }) =>
        probe(
          { ...pool, healthCheck: { ...check, type } },
          { ...server, address, port: port || member.port },
          probeLimitMs,
        ),
      ),
  )
  return results.some(({ success }) => success)
}

/**
 * Moves the port of each suspect to the family that it does not use, if only that one has a server.
 * @param ports those that use `other` so far
 * @returns undefined if no port uses `other`
 */
export async function chooseFamily(
  suspects: readonly NamedMember[],
  { preferred, other }: { readonly preferred: readonly Endpoint[]; readonly other: readonly Endpoint[] },
  ports: readonly number[],
  probe: Probe,
): Promise<OtherFamily | undefined> {
  if (other.length === 0) return undefined
  const chosen = new Set(ports)
  for (const [port, suspect] of new Map(suspects.map((one) => [one.member.port, one]))) {
    const [used, unused] = chosen.has(port) ? [other, preferred] : [preferred, other]
    if (await listens(suspect, used, probe)) continue
    // A server that restarts between the probes listens on both. Moving it would rename the members, and end their sessions.
    if (!(await listens(suspect, unused, probe)) || (await listens(suspect, used, probe))) continue
    if (!chosen.delete(port)) chosen.add(port)
  }
  return chosen.size === 0 ? undefined : { ports: [...chosen].toSorted((a, b) => a - b), endpoints: other }
}
