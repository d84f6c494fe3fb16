/** The sheet that this node is adding to, within its limits. Pure. */
import { allListeners, maxSites } from '../../sites/service/exports.ts'
import { addCounts, joinFailovers, joinIncidents, joinSpans, type Sheet } from './sheet.ts'
import type { Failover, Incident, Span } from './views.ts'

/** Of each kind. */
const maxEvents = 200

export class OpenSheet {
  readonly day: string
  readonly #counts = new Map<string, number[]>()
  #spans: Span[] = []
  #failovers: Failover[] = []
  #incidents: Incident[] = []
  #isTruncated = false

  constructor(day: string) {
    this.day = day
  }

  add({ counts = [], spans = [], failovers = [], incidents = [], isTruncated = false }: Partial<Sheet>): void {
    this.#isTruncated ||= isTruncated
    for (const [host, added] of counts) {
      const fits = this.#counts.size <= maxSites || host === allListeners || this.#counts.has(host)
      if (fits) addCounts(this.#counts, host, added)
      else this.#isTruncated = true
    }
    if (spans.length > 0) this.#spans = this.#limited(joinSpans([...this.#spans, ...spans]))
    if (failovers.length > 0) this.#failovers = this.#limited(joinFailovers([...this.#failovers, ...failovers]))
    if (incidents.length > 0) this.#incidents = this.#limited(joinIncidents([...this.#incidents, ...incidents]))
  }

  get content(): Sheet {
    return {
      spans: this.#spans,
      counts: [...this.#counts],
      failovers: this.#failovers,
      incidents: this.#incidents,
      isTruncated: this.#isTruncated,
    }
  }

  #limited<Item>(items: Item[]): Item[] {
    this.#isTruncated ||= items.length > maxEvents
    return items.slice(0, maxEvents)
  }
}
