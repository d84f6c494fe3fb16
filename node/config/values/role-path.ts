/** The paths with which HTTP checks select a replication role. Pure. */

/** The role that an HTTP check asks for, if its path is one of Patroni's role endpoints. */
export function roleOfPath({
  type,
  path,
}: {
  readonly type: string
  readonly path: string
}): 'primary' | 'replica' | undefined {
  if (type !== 'http' && type !== 'https') return undefined
  if (/^\/(primary|master|leader|read-write)(\?|$)/.test(path)) return 'primary'
  return /^\/replica(\?|$)/.test(path) ? 'replica' : undefined
}
