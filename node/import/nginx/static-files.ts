/** `root`, `alias`, `index` and `try_files` as the `static` action of a route. Pure. */
import { nginxMessages } from '../../../messages/en/nginx.ts'
import { builtInTypes } from '../../config/values/mime-types.ts'
import { given, type Part } from '../draft/draft.ts'
import { literal, type RouteMatch } from '../draft/route-match.ts'
import { compressionOf } from './cache.ts'
import { expand } from './context.ts'
import { withResponseHeaders } from './headers.ts'
import { descendants, headOf, type Directive } from './lines.ts'
import { encodedPath } from './patterns.ts'
import type { State } from './steps.ts'
import { replaceOf } from './sub-filter.ts'
import { templateOf } from './variables.ts'
import { responseRateOf } from './limits.ts'

interface Root {
  readonly directory: string
  readonly rewrite?: Part | undefined
  /** The start of the request path that an alias replaces. */
  readonly prefix?: string
  /** The paths that can name a file, if not all of the location can. */
  readonly only?: RouteMatch
}

export interface StaticFiles extends Root {
  readonly action: Part & { readonly static: Part }
}

const withoutSlash = (path: string): string => path.replace(/(?<=.)\/$/, '')

function rootOf(line: Directive, { context, arrival }: State): Root | undefined {
  const path = expand(line.args[0] ?? '', context.variables)
  if (!path.startsWith('/')) return undefined
  if (line.name === 'root')
    return path.includes('$') ? undefined : { directory: withoutSlash(path), rewrite: arrival?.rewrite }
  const owner = context.site!.lines.find(({ block }) => block?.includes(line))
  // nginx refuses an alias after `rewrite … break`.
  if (owner === undefined || arrival?.rewrite !== undefined || arrival?.hasRules) return undefined
  const { modifier, path: prefix } = headOf(owner)
  const isFile = /\.\w+$/.test(path) && /[^/]\.\w+$/.test(prefix)
  if (modifier === '=' || modifier.startsWith('~') || isFile) {
    const cut = path.split('$')[0]!.lastIndexOf('/')
    const target = templateOf(path.slice(cut), context)
    const only = isFile && !modifier.startsWith('~') ? { only: { pathsExact: [encodedPath(prefix)] } } : {}
    return target === undefined || cut === 0
      ? undefined
      : { directory: path.slice(0, cut), rewrite: { target }, ...only }
  }
  // nginx joins the alias and the rest of the path as they are, without adding a slash.
  if (path.includes('$') || (prefix.endsWith('/') && !path.endsWith('/'))) return undefined
  const start = `^${literal(encodedPath(prefix))}`
  const root = { directory: withoutSlash(path), prefix }
  if (prefix === '/') return root
  if (prefix.endsWith('/')) return { ...root, rewrite: { regex: start, replacement: '/' } }
  const regex = `${start}(?:/|$)`
  return { ...root, rewrite: { regex, replacement: '/' }, only: { values: [{ value: '$path', regex }] } }
}

/** A request path as a path below the directory; undefined: that is not known before the request. */
export function pathBelow({ prefix, rewrite }: Root, path: string): string | undefined {
  if (prefix !== undefined) return path.startsWith(prefix) ? path.slice(prefix.length).replace(/^\/?/, '/') : path
  if (rewrite === undefined) return path
  const { regex, target } = rewrite
  return regex === undefined && !String(target).includes('$') ? String(target) : undefined
}

function candidatesOf(tryFiles: Directive, root: Root, { context }: State): string[] {
  return tryFiles.args.slice(0, -1).flatMap((written) => {
    const name = expand(written, context.variables).replace(/^\/?\$\{uri\}/, '${uri}')
    if (/^\/[^$?]*[^$?/]$/.test(name)) return [root.prefix === undefined ? name : pathBelow(root, name)!]
    const isPath = /^(\/[^$?]*)?\$\{uri\}(\/|[./-][^$?]*[^$?/])?$/.test(name)
    if (isPath && (name.startsWith('$') || root.prefix === undefined)) return [name.replace('${uri}', '$path')]
    context.draft.note('skipped', tryFiles, nginxMessages.unsupportedCandidate({ name: written }))
    return []
  })
}

/** A `types` block replaces the inherited types: an empty one keeps browsers from running uploaded HTML. */
function typesOf({ scope }: State): Part {
  const lines = scope.all('types')
  // A line without a block stands for the stock mime.types.
  const replacesAll =
    lines.length > 0 && descendants(lines).every(({ name, block }) => name !== 'types' || block !== undefined)
  const defaultType = scope.value('default_type') ?? (replacesAll ? 'text/plain' : undefined)
  const types = new Map(replacesAll ? [...builtInTypes.keys()].map((extension) => [extension, defaultType]) : [])
  for (const { name, args } of lines.flatMap(({ block = [] }) => block))
    for (const extension of args) if (/^[\w+-]+$/.test(extension)) types.set(extension.toLowerCase(), name)
  const mimeTypes = [...types]
    .filter(([extension, type]) => builtInTypes.get(extension) !== type)
    .map(([extension, type]) => ({ extension, type }))
  return { mimeTypes: mimeTypes.length === 0 ? undefined : mimeTypes, defaultType }
}

/** The files of a location. undefined: it has none, or nginx may not send them as they are. */
export function staticFilesOf(tryFiles: Directive | undefined, state: State): StaticFiles | undefined {
  const { scope, context } = state
  const line = scope.last('root')
  if (line === undefined || scope.hasHandler || state.pass !== undefined || state.testsFiles) return undefined
  const root = rootOf(line, state)
  if (root === undefined) return void context.draft.note('skipped', line, nginxMessages.unsupportedRoot())
  const tested = state.file && (state.file.kind === 'e' ? ['$path', '$path/'] : ['$path'])
  const candidates = tryFiles === undefined ? tested : candidatesOf(tryFiles, root, state)
  if (candidates?.length === 0) return undefined
  context.draft.note('differs', line, nginxMessages.directoryOnEachNode())
  const index = scope.all('index').flatMap((directive) =>
    directive.args.filter((name) => {
      if (!/[/$]/.test(name)) return true
      context.draft.note('skipped', directive, nginxMessages.unsupportedCandidate({ name }))
      return false
    }),
  )
  const settings = given({
    directory: root.directory,
    index: scope.last('index') && index,
    tryFiles: candidates,
    dotFiles: true,
    ...typesOf(state),
  })
  const filters = given({
    rewrite: root.rewrite,
    responseRate: responseRateOf(scope, context.draft),
    compression: compressionOf(scope, context),
    replace: replaceOf(scope, context),
  })
  return { ...root, action: { static: settings, ...withResponseHeaders(filters, scope, context) } }
}
