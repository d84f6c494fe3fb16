/** Selects the synthetic monitors of the sites that a change touches, and follows their results. Pure. */
import { watchMessages } from '../../../messages/en/watch.ts'
import type { Message } from '../../../messages/message.ts'
import type { Steps } from '../../base/slices/steps.ts'
import type { EffectiveDocument } from '../../config/schema/document.ts'
import { routeHostsCovering } from '../../config/values/host-patterns.ts'
import type { MonitorState } from '../../services/context.ts'
import type { Touched } from './scope.ts'

/** One failed run may be chance. */
const minFailures = 2
const firstRunMs = 2000
const retryMs = 4000

/** @param documents before and after the change @returns the ids of the monitors */
export function* monitorsOf(
  monitors: readonly MonitorState[],
  touched: readonly Touched[],
  documents: readonly EffectiveDocument[],
): Steps<string[]> {
  if (monitors.length === 0) return []
  const parts = new Set<string>()
  for (const { subject, displaced = subject } of touched) {
    const { kind, owner, names = [] } = displaced
    if (kind === 'routes') for (const name of names) parts.add(`route ${owner}/${name}`)
    else parts.add(`${kind === 'pool' || kind === 'members' ? 'pool' : 'listener'} ${owner}`)
    yield
  }
  // By `listener host`. Either is empty where a monitor names no listener, or a route no host.
  const sites = new Map<string, boolean>()
  const mark = (key: string, isTouched: boolean): unknown => sites.set(key, isTouched || sites.get(key) === true)
  for (const { name, pool, routes } of documents.flatMap(({ listeners }) => listeners)) {
    const isWhole = parts.has(`listener ${name}`)
    mark(`${name} `, isWhole || parts.has(`pool ${pool}`))
    // A route without hosts also takes requests from the sites behind it.
    let isBehindTouched = isWhole
    for (const route of routes) {
      const isTouched: boolean = isBehindTouched || parts.has(`route ${name}/${route.name}`)
      if (route.hosts.length === 0) mark(`${name} `, (isBehindTouched = isTouched))
      for (const host of route.hosts) for (const owner of [name, '']) mark(`${owner} ${host.toLowerCase()}`, isTouched)
      yield
    }
  }
  const isAffected = ({ listener = '', host }: MonitorState): boolean =>
    [...routeHostsCovering(host), ''].map((one) => sites.get(`${listener} ${one}`)).find((one) => one !== undefined) ===
    true
  return monitors.filter(isAffected).map(({ id }) => id)
}

export class MonitorWatch {
  /** A monitor has failed, and its next run decides. */
  isInDoubt = false
  /** By id: the consecutive failures from before this watch; undefined until the first sample. */
  readonly #earlier: Map<string, number | undefined>

  constructor(ids: readonly string[] = []) {
    this.#earlier = new Map(ids.map((id) => [id, undefined]))
  }

  /** Brings runs forward, because a guard is often shorter than two intervals of a monitor. */
  sample(monitors: readonly MonitorState[]): Message | undefined {
    this.isInDoubt = false
    for (const { id, name, failures, fall, cause, runWithin } of monitors) {
      if (!this.#earlier.has(id)) continue
      if (this.#earlier.get(id) === undefined) runWithin(firstRunMs)
      const earlier = Math.min(failures, this.#earlier.get(id) ?? failures)
      this.#earlier.set(id, earlier)
      if (failures === earlier) continue
      if (failures - earlier >= Math.max(minFailures, fall)) return watchMessages.monitorFails({ name, cause })
      this.isInDoubt = true
      runWithin(retryMs)
    }
    return undefined
  }
}
