/** Which sites and listeners use which pools. Each index is built when it is first read for a document. Pure. */
import { mappedPools } from '../config/rules/pool-maps.ts'
import type { ConfigurationDocument, Pool } from '../config/schema/document.ts'

/** One way through the configuration. `site` is empty for any host, and `pool` for a local reply. */
interface Use {
  readonly site: string
  readonly listener: string
  readonly pool: string
}
type Index = ReadonlyMap<string, readonly Use[]>

export class Usage {
  readonly #document: ConfigurationDocument
  readonly #indexes: Partial<Record<keyof Use, Index>> = {}
  #uses: readonly Use[] | undefined
  #pools: ReadonlyMap<string, Pool> | undefined

  constructor(document: ConfigurationDocument) {
    this.#document = document
  }

  get pools(): ReadonlyMap<string, Pool> {
    return (this.#pools ??= new Map(this.#document.pools.map((pool) => [pool.name, pool])))
  }

  of(kind: keyof Use, name: string): readonly Use[] {
    this.#uses ??= [...usesIn(this.#document)]
    return (this.#indexes[kind] ??= Map.groupBy(this.#uses, (use) => use[kind])).get(name) ?? []
  }
}

function* usesIn({ listeners, maps = [] }: ConfigurationDocument): Generator<Use> {
  for (const { name: listener, pool: fallback, routes } of listeners) {
    // A map may choose among thousands of pools on thousands of routes, so its pools are not traced to sites.
    for (const pool of [fallback ?? '', ...mappedPools(routes, maps)]) yield { site: '', listener, pool }
    for (const route of routes)
      for (const host of route.hosts.length === 0 ? [''] : route.hosts)
        for (const { pool = '' } of route.pools ?? [route]) yield { site: host.toLowerCase(), listener, pool }
  }
}

const known = new WeakMap<ConfigurationDocument, Usage>()

export function usageOf(document: ConfigurationDocument): Usage {
  if (!known.has(document)) known.set(document, new Usage(document))
  return known.get(document)!
}
