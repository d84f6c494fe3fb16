/** The access log that a request gets. Pure. */
import { inherit } from '../inheritance/inherit.ts'
import type { AccessLog } from '../schema/base/observation.ts'
import type { Listener, Route } from '../schema/document.ts'
import { accessLogDefaults } from '../values/log-variables.ts'
import { entriesWith } from '../values/per-part.ts'

/** Undefined: neither has the setting. */
export function accessLogOf(listener: Listener, route: Route): AccessLog | undefined {
  const written = inherit<Partial<AccessLog>>('accessLog', [listener, route])
  return written && { ...accessLogDefaults, ...written }
}

export const isLogging = (log: Pick<Partial<AccessLog>, 'format'> | undefined): boolean =>
  log !== undefined && log.format !== 'off'

/** Whether a listener logs any of its requests. */
export const hasAccessLog = (listener: Listener): boolean =>
  isLogging(listener.accessLog) ||
  entriesWith(listener.routes, 'accessLog').some(([, route]) => isLogging(accessLogOf(listener, route)))
