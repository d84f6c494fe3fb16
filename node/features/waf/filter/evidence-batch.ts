/** What a worker has seen in one mode since its last report. Each client has a share, so a flood hides no other. */
import type { ClientReport, Observation } from './protocol.ts'

const maxClientsPerRoute = 200
const maxPerClient = 20
/** This limit applies separately to requests with and without credentials. */
const maxObservations = 100

interface Route {
  readonly listener: string
  readonly route: string
}

export class EvidenceBatch {
  readonly #routes = new Map<Route, Map<string, ClientReport>>()
  readonly #counts = { credentials: 0, anonymous: 0 }

  get reports(): ClientReport[] {
    return [...this.#routes.values()].flatMap((clients) => [...clients.values()])
  }

  count(route: Route, client: string, what: 'passed' | 'unrecorded'): void {
    const clients = this.#routes.get(route)
    const isFull = clients !== undefined && clients.size >= maxClientsPerRoute && !clients.has(client)
    this.#reportOf(route, isFull ? '' : client)[what]++
  }

  add(route: Route, client: string, observation: Observation): void {
    const { hasCredentials } = observation.shape
    const kind = hasCredentials ? 'credentials' : 'anonymous'
    if (this.#counts[kind] >= maxObservations) return this.count(route, client, 'unrecorded')
    const report = this.#reportOf(route, client)
    if (report.observations.filter(({ shape }) => shape.hasCredentials === hasCredentials).length >= maxPerClient)
      return this.count(route, client, 'unrecorded')
    report.observations.push(observation)
    this.#counts[kind]++
  }

  #reportOf(route: Route, client: string): ClientReport {
    let clients = this.#routes.get(route)
    if (clients === undefined) this.#routes.set(route, (clients = new Map()))
    let report = clients.get(client)
    if (report === undefined)
      clients.set(client, (report = { ...route, client, passed: 0, unrecorded: 0, observations: [] }))
    return report
  }
}
