/** Finds the entries of `sites` by host name. Pure; workers load it. */
import type { SitePolicy } from '../schema/site.ts'
import { routeHostsCovering } from '../values/host-patterns.ts'

const none: readonly SitePolicy[] = []

export const holdsOn = ({ listeners }: SitePolicy, listener: string): boolean => listeners?.includes(listener) ?? true

export class SiteIndex {
  /** By host or wildcard, in lower case. */
  readonly byHost = new Map<string, SitePolicy[]>()
  readonly byName = new Map<string, SitePolicy>()
  readonly hasWildcards: boolean = false
  /** Some path has `match`. */
  readonly hasConditions: boolean = false

  constructor(sites: readonly SitePolicy[]) {
    for (const site of sites) {
      this.byName.set(site.name, site)
      this.hasConditions ||= site.paths?.some(({ match }) => match !== undefined) === true
      for (const written of site.hosts) {
        const host = written.toLowerCase()
        this.byHost.set(host, [...(this.byHost.get(host) ?? none), site])
        this.hasWildcards ||= host.startsWith('*.')
      }
      // These get another policy than the wildcard's other names.
      for (const host of site.openHosts ?? []) this.byHost.getOrInsert(host, [])
    }
  }

  /** The sites that match a host in lower case, the least specific first. @param listener left out: on any */
  covering(host: string, listener?: string): SitePolicy[] {
    const patterns = this.hasWildcards ? routeHostsCovering(host) : [host]
    return [...new Set(patterns.flatMap((pattern) => this.byHost.get(pattern) ?? none))]
      .filter((site) => listener === undefined || holdsOn(site, listener))
      .reverse()
  }
}

const indexes = new WeakMap<readonly SitePolicy[], SiteIndex>()

/** The list must not be modified later. */
export function siteIndexOf(sites: readonly SitePolicy[] = none): SiteIndex {
  return indexes.getOrInsertComputed(sites, () => new SiteIndex(sites))
}
