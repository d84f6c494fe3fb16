/** Gives the workers the compiled maps, and reports their sizes and lookups. */
import type { EffectiveDocument } from '../../../config/schema/document.ts'
import type { Page } from '../../../observe/metrics/metrics.ts'
import { compileMap } from '../../../traffic/proxy/maps/compile.ts'
import { Counter, type MapData } from '../../../traffic/proxy/maps/layout.ts'
import type { MapsChannel } from '../../../traffic/proxy/runtime/maps.ts'
import type { Service, ServiceContext } from '../../../services/context.ts'
import { atOnce } from '../../../base/slices/steps.ts'

export class MapService implements Service {
  readonly #context: ServiceContext
  #maps: readonly MapData[] = []

  constructor(context: ServiceContext) {
    this.#context = context
  }

  /** The proxy has already compiled these maps, in slices. */
  configure({ maps = [] }: EffectiveDocument): void {
    const next = maps.map((map) => atOnce(compileMap(map)))
    if (next.length === this.#maps.length && next.every(({ id }, index) => id === this.#maps[index]!.id)) return
    const counters = new Map(this.#maps.map((map) => [map.name, map.counters]))
    this.#maps = next.map((map) => ({
      ...map,
      counters: counters.get(map.name) ?? new BigUint64Array(new SharedArrayBuffer(map.counters.byteLength)),
    }))
    this.#context.channels.get<MapsChannel>('maps').publish(this.#maps)
  }

  metrics(page: Page): void {
    page.gauge(
      'haechi_map_entries',
      'Entries of a map.',
      this.#maps.map(({ name, offsets }) => [{ map: name }, offsets.length >> 1]),
    )
    page.counter(
      'haechi_map_lookups_total',
      'Lookups in a map, by whether an entry matched.',
      this.#maps.flatMap(({ name, counters }) => [
        [{ map: name, result: 'hit' }, Number(Atomics.load(counters, Counter.hits))] as const,
        [{ map: name, result: 'miss' }, Number(Atomics.load(counters, Counter.misses))] as const,
      ]),
    )
  }
}
