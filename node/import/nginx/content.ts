/** The content phase of a location: its `proxy_pass` or its files, and what happens when no file is found. Pure. */
import { nginxMessages } from '../../../messages/en/nginx.ts'
import { given, type Part } from '../draft/draft.ts'
import type { Entry } from '../draft/route-match.ts'
import { passEntries } from './actions.ts'
import { always, missingFile, reachable, within } from './context.ts'
import { withResponseHeaders } from './headers.ts'
import type { Directive } from './lines.ts'
import { encodedPath } from './patterns.ts'
import { lockedName } from './scope.ts'
import type { State } from './steps.ts'
import { pathBelow, staticFilesOf, type StaticFiles } from './static-files.ts'

/** The entries of a named location, or of the location for a path. undefined: they are not known. */
export type Redirect = (target: string) => Entry[] | undefined

/** Where a request goes that finds no file. */
interface Miss {
  readonly source: Directive
  readonly target: string
  /** `error_page` keeps or sets the status. */
  readonly status: number | undefined
}

/** The files behind the `static` settings of an entry. */
const filesOf = new WeakMap<object, StaticFiles>()

function missOf(tryFiles: Directive | undefined, { scope, file }: State): Miss | undefined {
  if (file?.step !== undefined) return { source: file.step, target: '@', status: undefined }
  const page = scope.all('error_page').find(({ args }) => args.includes('404'))
  const source = tryFiles === undefined || tryFiles.args.at(-1) === '=404' ? page : tryFiles
  if (source === undefined) return undefined
  const target = source.args.at(-1) ?? ''
  const code = source.args.find((arg) => arg.startsWith('='))?.slice(1) ?? (source === page ? 404 : 200)
  return { source, target, status: Number(code) >= 400 ? Number(code) : undefined }
}

export function contentEntries(location: Directive, state: State, redirect: Redirect | undefined): Entry[] {
  const { scope, context, arrival, pass } = state
  const { draft } = context
  const tryFiles = location.block?.find(({ name }) => name === 'try_files')
  if (tryFiles === undefined && pass !== undefined) return passEntries(pass, scope, arrival ?? {}, context)
  const miss = missOf(tryFiles, state)
  const notFound = always({ respond: { status: miss?.status ?? 404 } }, missingFile)
  const files = staticFilesOf(tryFiles, state)
  if (files !== undefined) {
    const entries = miss && redirect ? withMiss(files, miss, state, redirect) : always(actionOf(files, {}), 'files')
    return files.only === undefined
      ? entries
      : [...slashRedirect(files, state), ...within(files.only, entries, location, context), ...notFound]
  }
  const named = miss?.target.startsWith('@') && miss.status === undefined ? redirect?.(miss.target) : undefined
  if (named !== undefined) {
    draft.note('differs', miss!.source, nginxMessages.filesFallBack({ location: miss!.target }))
    return named
  }
  if (tryFiles !== undefined) draft.note('skipped', tryFiles, nginxMessages.noFiles())
  const isRefused = scope.all('allow')[0]?.name === 'deny' && scope.all('allow')[0]!.args[0] === 'all'
  if (!isRefused && state.file === undefined && location.name === 'location')
    draft.note('skipped', location, nginxMessages.locationWithoutAction())
  const hasLocations = location.name === 'server' && location.block?.some(({ name }) => name === 'location')
  if (hasLocations && !isRefused && scope.all('root').length === 0)
    draft.note('differs', location, nginxMessages.noDefaultRoot())
  return notFound
}

/** The prefix of an alias without a final slash names the directory itself. */
function slashRedirect({ prefix, action }: StaticFiles, { scope, context }: State): Entry[] {
  if (prefix === undefined || (action.static['tryFiles'] as string[] | undefined)?.includes('$path/') === false)
    return []
  const path = encodedPath(prefix)
  const redirect = withResponseHeaders({ redirect: { status: 301, path: `${path}/` } }, scope, context)
  return [{ match: { pathsExact: [path] }, action: redirect, base: 'slash' }]
}

function actionOf(files: StaticFiles, more: Part): Part {
  const settings = given({ ...files.action.static, ...more })
  filesOf.set(settings, files)
  return { ...files.action, static: settings }
}

/** The file of another location as a path below this directory; undefined: it is elsewhere, or not that file alone. */
function fallbackOf(files: StaticFiles, other: StaticFiles, target: string): string | undefined {
  const { tryFiles = ['$path'] } = other.action.static as Record<string, string[]>
  if (!target.startsWith('/') || !tryFiles.includes('$path')) return undefined
  const below = pathBelow(other, target)
  const file = `${other.directory}${below}`
  const isInside = below !== undefined && !file.endsWith('/') && file.startsWith(`${files.directory}/`)
  return isInside ? file.slice(files.directory.length) : undefined
}

/** One route serves the files and the miss, so it gets the guards of both locations. */
function withMiss(files: StaticFiles, miss: Miss, state: State, redirect: Redirect): Entry[] {
  const { draft } = state.context
  const { source, status } = miss
  const target = miss.target.replace(/(\?|\$is_args|\$args$).*/, '')
  if (target.startsWith('=')) return always(actionOf(files, { status }), 'files')
  let base = 'files'
  const withoutFallback = (): Part => {
    // The caller of a file test then assumes that the file does not exist.
    if (source.name === 'if') base = missingFile
    else draft.note('skipped', source, nginxMessages.fallbackLost({ target }))
    return actionOf(files, { status })
  }
  const combine = (action: Part): Part => {
    const {
      static: settings,
      respond,
      rewrite,
      headers,
      rules,
      responseRules = [],
      compression: _compression,
      ...guards
    } = action as Record<string, Part>
    if (Number(respond?.['status']) >= 400 && rules === undefined)
      return actionOf(files, { status: respond!['status'] })
    const other = rules === undefined && settings !== undefined ? filesOf.get(settings) : undefined
    const fallback = other && fallbackOf(files, other, target)
    const isProxied = ('pool' in action || 'pools' in action) && target.startsWith('@') && status === undefined
    if (fallback === undefined && !isProxied) return withoutFallback()
    if ('auth' in action || source.name === 'error_page')
      draft.note('differs', source, nginxMessages.fallbackSharesRoute({ target }))
    const edits = headersFor(
      files.action['headers'] as Part | undefined,
      headers,
      fallback ?? '',
      isProxied ? (responseRules as Part[]) : [],
    )
    if (fallback !== undefined) return given({ ...guards, ...actionOf(files, { fallback, status }), ...edits })
    const path = textOf({ ...rewrite, host: undefined, decodeSlashes: undefined })
    const namesSameFile =
      path === textOf(files.rewrite ?? {}) ||
      (!files.rewrite && rewrite?.['regex'] === '^/' && /^\/+$/.test(String(rewrite['replacement'])))
    if ((settings ?? rules) === undefined && namesSameFile) return { ...action, static: files.action.static, ...edits }
    draft.note('differs', source, nginxMessages.filesFallBack({ location: target }))
    return action
  }
  const entries = (target === '@' ? state.file?.missing : redirect(target))?.flatMap((entry): Entry[] => {
    if (entry.base.startsWith(lockedName)) return [entry]
    if (entry.base === missingFile && target !== '@') return [{ ...entry, action: withoutFallback(), base }]
    const { last, target: next } = (entry.action['rewrite'] ?? {}) as Part
    if (last === true && target.startsWith('@') && /^\/[^$]*$/.test(String(next))) {
      return within(
        entry.match,
        withMiss(files, { ...miss, target: String(next) }, state, redirect),
        source,
        state.context,
      )
    }
    return [{ ...entry, action: combine(entry.action), base }]
  })
  return reachable(entries ?? always(withoutFallback(), base))
}

/** The response headers of a file, and those of a miss. @param fallback the file for a miss; empty: a member */
function headersFor(ofFile: Part | undefined, ofMiss: Part | undefined, fallback: string, later: Part[]): Part {
  if (textOf(ofFile?.['setResponse']) === textOf(ofMiss?.['setResponse'])) return {}
  const rulesOf = (headers: Part | undefined, not: boolean): Part[] =>
    ((headers?.['setResponse'] ?? []) as Part[]).map(({ statuses, variables: _variables, ...setHeader }) =>
      given({ match: { values: [{ value: '$static_file', equals: fallback, not }] }, statuses, setHeader }),
    )
  return {
    headers: { ...ofMiss, setResponse: [] },
    responseRules: [...rulesOf(ofFile, true), ...rulesOf(ofMiss, false), ...later],
  }
}

/** For comparisons; `append` matters only with a member's response. */
function textOf(value: unknown): string {
  return JSON.stringify(value, (key, inner: unknown) => (key === 'append' ? undefined : inner))
}
