/** What identifies an entry in the `paths` of a site, and in which order the entries apply. Pure; workers and the console load it. */
import { isFields, type Fields } from './fields.ts'
import { canonicalPath } from './path.ts'
import { credentialName } from './secret-names.ts'

/** The fields that say which requests a path gets. They may lack their defaults. */
export interface PathSelector {
  readonly path: string
  readonly exact?: boolean | undefined
  readonly match?: object | undefined
}

const comparisons = { equals: '=', prefix: '^=', regex: '~' } as const

/** One entry of a list in `match`. It never has a credential, so it is the same in a masked or sealed document. */
function conditionText(condition: unknown): string {
  if (!isFields(condition)) return String(condition)
  const { name, value, pool, member, minimumUp = 1, not, secret } = condition
  const subject = String(name ?? value ?? `${String(pool)}${member ? `.${String(member)}` : ''}>=${String(minimumUp)}`)
  const isHidden = secret !== undefined || credentialName.test(subject)
  const tests = Object.entries(comparisons).map(([kind, sign]) =>
    condition[kind] === undefined ? '' : sign + (isHidden ? '*' : JSON.stringify(condition[kind])),
  )
  return (not === true ? '!' : '') + subject + (secret === undefined ? tests.join('') : '=*')
}

/** Such as `methods=POST,PUT`, one for each kind of condition. The order in which they are written makes no difference. */
export const conditionTexts = ({ match = {} }: Pick<PathSelector, 'match'>): string[] =>
  Object.entries(match as Fields)
    .flatMap(([kind, list]) =>
      Array.isArray(list) && list.length > 0 ? `${kind}=${list.map(conditionText).sort().join(',')}` : [],
    )
    .sort()

export const hasPathConditions = ({ match }: Pick<PathSelector, 'match'>): boolean =>
  isFields(match) && Object.values(match).some((list) => Array.isArray(list) && list.length > 0)

/** Whether a path is a prefix without conditions. Its text alone identifies it. */
export const isPlainPath = (path: PathSelector): boolean => path.exact !== true && !hasPathConditions(path)

/** The identity of a path in its site: `/api`, `/ exact` or `/v2 methods=POST`. No valid site has two equal ones. */
export const pathKey = (path: PathSelector): string =>
  isPlainPath(path) ? path.path : [path.path, ...(path.exact ? ['exact'] : []), ...conditionTexts(path)].join(' ')

const startOf = (path: string): string => canonicalPath(path).replace(/\/?$/, '/')

/** Whether `outer` has every URL of `inner`, whatever their conditions. */
export const coversUrls = (outer: PathSelector, inner: PathSelector): boolean =>
  outer.exact === true
    ? inner.exact === true && canonicalPath(outer.path) === canonicalPath(inner.path)
    : startOf(inner.path).startsWith(startOf(outer.path))

/**
 * The order in which paths lie over each other. The last one that matches a request decides: an exact path, else the
 * longest prefix, and among equal paths the first written whose conditions hold.
 */
export function leastSpecificFirst<Path extends PathSelector>(paths: readonly Path[] = []): Path[] {
  return paths
    .map((path, at) => ({
      path,
      length: path.exact === true ? Number.MAX_SAFE_INTEGER : startOf(path.path).length,
      rank: hasPathConditions(path) ? 2 * paths.length - at : at,
    }))
    .sort((a, b) => a.length - b.length || a.rank - b.rank)
    .map(({ path }) => path)
}
