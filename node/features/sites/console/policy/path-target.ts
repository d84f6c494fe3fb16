/** Writes the target in a path's editor into the path. What the editor does not show stays as it is. Pure. */
import { place } from '../../../../../webui/src/display/format.ts'
import { withOptional } from '../../../../../webui/src/draft/model/operations.ts'
import type { SitePath } from '../../../../../webui/src/draft/model/sites.ts'
import { withoutTarget } from '../../../../config/expansion/own-pools.ts'
import { without } from '../../../../config/values/fields.ts'
import { wordsIn } from '../data/lists.ts'

export const targetKinds = ['inherited', 'servers', 'pool', 'redirect', 'files', 'respond', 'map', 'status'] as const

export interface TargetValues {
  readonly kind: (typeof targetKinds)[number]
  /** The servers, pool, URL, archive, directory, map or status. */
  readonly target: string
  /** Of a fixed response. */
  readonly body: string
  /** Empty: the path is forwarded as it is. */
  readonly prefix: string
  readonly permanent: boolean
  readonly keepPath: boolean
}

/** The node completes these fields, and reads the servers that are texts. */
function fieldsOf(part: SitePath, { kind, target: typed, body, permanent, keepPath }: TargetValues): object {
  const target = typed.trim()
  const status = Number(target) || 0
  switch (kind) {
    case 'inherited':
      return {}
    case 'status':
      return { deny: true, ...(status !== 403 && { status }) }
    case 'respond':
      return { respond: { ...part.respond, status, body } }
    case 'files':
      return {
        static: {
          ...without(part.static ?? {}, 'archive', 'directory'),
          [target.startsWith('/') ? 'directory' : 'archive']: target,
        },
      }
    case 'map':
      return { poolMap: target }
    case 'pool':
      return { pool: target }
    case 'redirect':
      return { redirect: { ...destinationOf(target, keepPath), ...statusOf(part, permanent) } }
    case 'servers': {
      const known = (text: string) =>
        part.servers?.find(({ address, port }) => text.replace(/^https:\/\//, '') === place(address, port))
      return { servers: wordsIn(target).map((text) => known(text) ?? text) }
    }
  }
}

/** A redirect that stays permanent or temporary keeps its status, such as 308. */
function statusOf({ redirect }: SitePath, permanent: boolean): object {
  const { status = 0, keepQuery = true } = redirect ?? {}
  const stays = status > 0 && [301, 308].includes(status) === permanent
  return { status: stays ? status : permanent ? 301 : 302, keepQuery }
}

function destinationOf(target: string, keepPath: boolean): object {
  if (!keepPath) return { location: target }
  const url = URL.parse(target)
  return url === null ? { prefix: target } : { scheme: url.protocol.slice(0, -1), host: url.host, prefix: url.pathname }
}

export function withTarget(part: SitePath, old: TargetValues, values: TargetValues): SitePath {
  const { kind } = values
  const isSame = (['kind', 'target', 'body', 'permanent', 'keepPath'] as const).every(
    (name) => values[name] === old[name],
  )
  const replaced = ['deny', 'status', 'redirect', 'respond', 'static', 'poolMap']
  let next = part
  if (kind === old.kind)
    next = isSame ? part : { ...without(part, 'status', 'pools', 'split'), ...fieldsOf(part, values) }
  // A path that a refusal has closed gets its target back.
  else if (kind === 'status' || (old.kind === 'status' && kind === 'inherited'))
    next = { ...without(part, 'deny', 'status'), ...fieldsOf(part, values) }
  else {
    const canaries = kind === 'servers' || kind === 'pool' ? [] : ['canary']
    const unused =
      kind === 'redirect' || kind === 'respond' ? ['rewrite', 'timeouts'] : kind === 'files' ? ['timeouts'] : []
    next = { ...without(withoutTarget(part), ...replaced, ...canaries, ...unused), ...fieldsOf(part, values) }
  }
  if (values.prefix === old.prefix || !['servers', 'pool', 'files'].includes(kind)) return next
  const rewrite = withOptional(next.rewrite ?? {}, 'prefix', values.prefix.trim() || undefined)
  return withOptional(next, 'rewrite', Object.keys(rewrite).length === 0 ? undefined : rewrite)
}

/** @param timeout undefined: it is inherited */
export function withTimeout(part: SitePath, timeout: string | undefined): SitePath {
  const { timeouts: old = {} } = part
  const name = old.serverIdle === undefined && old.request !== undefined ? 'request' : 'serverIdle'
  const timeouts = withOptional(old, name, timeout)
  return withOptional(part, 'timeouts', Object.keys(timeouts).length === 0 ? undefined : timeouts)
}
