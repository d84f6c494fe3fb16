/** `if (-f $request_filename)` as routes that serve a file if it exists, and do something else if not. Pure. */
import { nginxMessages } from '../../../messages/en/nginx.ts'
import { given, type Part } from '../draft/draft.ts'
import type { Entry } from '../draft/route-match.ts'
import { wordsOf } from './conditions.ts'
import { expand, reachable, within, type Context } from './context.ts'
import type { Directive } from './lines.ts'
import { lockedName } from './scope.ts'

/** The rewrite of `rewrite (.*) /$1`, which names the same file. */
export const doubledSlash = { regex: '^/', replacement: '//', decodeSlashes: true }

export interface FileTest {
  /** `f`, `d`, `e` or `x`. */
  readonly kind: string
  readonly isNegated: boolean
  /** The tested file is the requested one, another that depends on the request, or always the same. */
  readonly subject: 'requested' | 'derived' | 'fixed'
}

/** undefined: the `if` tests no file. */
export function fileTestOf(step: Directive, { variables }: Context): FileTest | undefined {
  const [operator = '', written = ''] = wordsOf(step)
  if (!/^!?-[fdex]$/.test(operator)) return undefined
  const path = expand(written, variables)
  const isRequested = /^\$\{(request_filename|document_root\}\/?\$\{uri)\}$/.test(path)
  const subject = isRequested ? 'requested' : /\$(?!\{document_root\})/.test(path) ? 'derived' : 'fixed'
  return { kind: operator.at(-1)!, isNegated: operator.startsWith('!'), subject }
}

interface Outcomes {
  readonly found: readonly Entry[]
  readonly missing: readonly Entry[]
  /** The entries after an internal redirect to a file that exists. */
  readonly entriesAt: (path: string) => Entry[] | undefined
}

const isSame = (a: unknown, b: unknown): boolean => JSON.stringify(a) === JSON.stringify(b)
const partOf = (action: Part, name: string): Part => (action[name] ?? {}) as Part
const changesPath = (action: Part): boolean => ['regex', 'target'].some((name) => name in partOf(action, 'rewrite'))

/** One action for a file and for its absence. @param fallback the path that `miss` is the action of, if it is another */
function joinActions(
  hit: Part,
  miss: Part,
  tryFiles: readonly string[],
  fallback: string | undefined,
): Part | undefined {
  const own = partOf(hit, 'static')
  const files = (more: Part): Part => given({ ...own, tryFiles, fallback: undefined, status: undefined, ...more })
  const { status, body, close } = partOf(miss, 'respond')
  if (status === 404 && !body) return { ...hit, static: { ...own, tryFiles } }
  if (Number(status) >= 400 && !body && !close) return { ...hit, static: files({ status }) }
  const conflicts = (name: string): boolean =>
    !/^(static|headers|compression)$/.test(name) && name in miss && !isSame(hit[name], miss[name])
  if (changesPath(hit) || Object.keys(hit).some(conflicts)) return undefined
  const isProxied = 'pool' in miss || 'pools' in miss
  if (fallback !== undefined) {
    const other = partOf(miss, 'static')
    const isFile = other['directory'] === own['directory'] && !('tryFiles' in other) && !isProxied
    return isFile && !changesPath(miss) ? { ...miss, ...hit, static: files({ fallback }) } : undefined
  }
  const { regex, replacement } = partOf(miss, 'rewrite')
  const namesSameFile = !changesPath(miss) || (regex === doubledSlash.regex && replacement === doubledSlash.replacement)
  return isProxied && namesSameFile ? { ...hit, ...miss, static: files({}) } : undefined
}

/** The entries for both outcomes of a test, with the guards of both. undefined: routes cannot express them. */
export function joinOutcomes(
  { found, missing, entriesAt }: Outcomes,
  { kind }: FileTest,
  step: Directive,
  context: Context,
): Entry[] | undefined {
  if (isSame(found, missing)) return [...found]
  const tryFiles = kind === 'e' ? ['$path', '$path/'] : ['$path']
  const misses = missing.flatMap((entry): (Entry & { fallback?: string })[] => {
    const { last, target } = partOf(entry.action, 'rewrite')
    const fallback = String(target).split('?')[0]!
    const entries = last === true && /^\/[^$]*[^$/]$/.test(fallback) ? entriesAt(fallback) : undefined
    return entries ? within(entry.match, entries, step, context).map((one) => ({ ...one, fallback })) : [entry]
  })
  const result: Entry[] = []
  for (const hit of found) {
    if (hit.base === 'deny' || hit.base.startsWith(lockedName)) {
      result.push(hit)
      continue
    }
    const { static: files, pool, pools } = hit.action as Record<string, Part | undefined>
    if (files === undefined || (files['tryFiles'] ?? pool ?? pools) !== undefined) return undefined
    for (const { fallback, ...miss } of within(hit.match, misses, step, context) as typeof misses) {
      const isLocked = miss.base.startsWith(lockedName)
      const action = isLocked ? miss.action : joinActions(hit.action, miss.action, tryFiles, fallback)
      if (action === undefined) return undefined
      result.push({ ...miss, action, base: isLocked ? miss.base : 'files' })
    }
  }
  context.draft.note('differs', step, nginxMessages.fileTestSharesRoute())
  return reachable(result)
}
