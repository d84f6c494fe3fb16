/** Which sites and listeners use which pools. Each index is built when it is first read for a document. Pure. */
import { mappedPools } from '../../config/rules/pool-maps.ts'
import type { EffectiveDocument, Pool } from '../../config/schema/document.ts'
import { allPoolsOfListener } from './serving-pools.ts'

/** One way through the configuration. `site` is empty for any host, and `pool` for a local reply. */
interface Use {
  readonly site: string
  readonly listener: string
  readonly pool: string
}
type Index = ReadonlyMap<string, readonly Use[]>

export class Usage {
  readonly #document: EffectiveDocument
  readonly #indexes: Partial<Record<keyof Use, Index>> = {}
  #uses: readonly Use[] | undefined
  #pools: ReadonlyMap<string, Pool> | undefined
  #listeners: ReadonlyMap<string, readonly string[]> | undefined

  constructor(document: EffectiveDocument) {
    this.#document = document
  }

  get pools(): ReadonlyMap<string, Pool> {
    return (this.#pools ??= new Map(this.#document.pools.map((pool) => [pool.name, pool])))
  }

  /** The listeners that serve clients from a pool, each once. */
  listenersOf(pool: string): readonly string[] {
    return (this.#listeners ??= listenersByPool(this.#document)).get(pool) ?? []
  }

  of(kind: keyof Use, name: string): readonly Use[] {
    this.#uses ??= [...usesIn(this.#document)]
    return (this.#indexes[kind] ??= Map.groupBy(this.#uses, (use) => use[kind])).get(name) ?? []
  }
}

function listenersByPool({ listeners, maps }: EffectiveDocument): Map<string, string[]> {
  const byPool = new Map<string, string[]>()
  for (const listener of listeners)
    for (const pool of allPoolsOfListener(listener, maps)) {
      if (byPool.has(pool)) byPool.get(pool)!.push(listener.name)
      else byPool.set(pool, [listener.name])
    }
  return byPool
}

function* usesIn({ listeners, maps = [] }: EffectiveDocument): Generator<Use> {
  for (const { name: listener, pool: fallback, routes } of listeners) {
    // A map may choose among thousands of pools on thousands of routes, so its pools are not traced to sites.
    for (const pool of [fallback ?? '', ...mappedPools(routes, maps)]) yield { site: '', listener, pool }
    for (const route of routes)
      for (const host of route.hosts.length === 0 ? [''] : route.hosts)
        for (const { pool = '' } of route.pools ?? [route]) yield { site: host.toLowerCase(), listener, pool }
  }
}

const known = new WeakMap<EffectiveDocument, Usage>()

export function usageOf(document: EffectiveDocument): Usage {
  return known.getOrInsertComputed(document, () => new Usage(document))
}
