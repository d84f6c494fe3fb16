/** Settings that templates, published sites and imports give to their pools. The console imports this file. Pure. */

/**
 * A web page can be costly and take seconds. A server that is down is checked every second: after a deployment, the
 * first server to return takes the visitors of those that are still down.
 */
export const webCheckTiming = { interval: '5s', timeout: '5s', downInterval: '1s' } as const

/**
 * Leaves out the settings that nobody has asked for, and that a cluster refuses until its upgrade is finished.
 * @param level the cluster's command level; undefined: the newest
 */
export function poolAtLevel<Settings extends object>(pool: Settings, level: number | undefined): Settings {
  if (level === undefined || level >= 9) return pool
  const { tls } = pool as { readonly tls?: Record<string, unknown> }
  if (tls?.['applyToChecks'] !== undefined) {
    const { applyToChecks: _applyToChecks, ...olderTls } = tls
    return poolAtLevel({ ...pool, tls: olderTls }, level)
  }
  const { passiveHealth, ...others } = pool as { readonly passiveHealth?: Record<string, unknown> }
  // Without `minimumClients`, one client could eject a member.
  if (passiveHealth?.['minimumClients'] !== undefined) return poolAtLevel(others as Settings, level)
  if (level === 8) return pool
  const {
    serveWhenSlow: _serveWhenSlow,
    retryDelay: _retryDelay,
    abortOnClose: _abortOnClose,
    ...older
  } = pool as Record<string, unknown>
  return older as Settings
}
