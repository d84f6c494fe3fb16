/** Pauses the monitors of disabled listeners and sites, so that they raise no alarm and cost no availability. Pure. */
import { isDisabled } from '../../../config/schema/effective.ts'
import type { ExpandedDocument } from '../../../config/schema/document.ts'
import { routeHostsCovering } from '../../../config/values/host-patterns.ts'
import type { Monitor } from '../schema.ts'
import { hostOf, portOf } from '../values.ts'

export function effectiveMonitors({ monitors = [], listeners }: ExpandedDocument): readonly Monitor[] {
  if (monitors.length === 0 || !listeners.some((one) => isDisabled(one) || one.routes.some(isDisabled))) return monitors
  const closed = new Set<string | undefined>(listeners.filter(isDisabled).map(({ name }) => name))
  /** Whether an enabled route lists a host, by `LISTENER HOST` and by `:PORT HOST`. */
  const served = new Map<string, boolean>()
  for (const { name, port, routes } of listeners) {
    for (const route of routes) {
      const serves = !closed.has(name) && !isDisabled(route)
      const hosts = route.hosts.map((host) => host.toLowerCase())
      for (const key of hosts.flatMap((host) => [`${name} ${host}`, `:${port} ${host}`]))
        served.set(key, serves || served.get(key) === true)
    }
  }
  const isPaused = ({ url: text, listener }: Monitor): boolean => {
    const url = URL.parse(text)
    if (url === null) return false
    const keys = routeHostsCovering(hostOf(url)).map((host) => `${listener ?? `:${portOf(url)}`} ${host}`)
    return closed.has(listener) || served.get(keys.find((key) => served.has(key)) ?? '') === false
  }
  return monitors.map((monitor) => (isPaused(monitor) ? { ...monitor, enabled: false } : monitor))
}
