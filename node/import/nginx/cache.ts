/** `proxy_cache` and the compression modules of nginx as `cache` and `compression` of a route. Pure. */
import { importsMessages } from '../../../messages/en/imports.ts'
import { nginxMessages } from '../../../messages/en/nginx.ts'
import { duration, given, type Draft, type Part } from '../draft/draft.ts'
import { mediaTypesOf } from '../draft/filters.ts'
import type { Context } from './context.ts'
import { nginxBytes, nginxMs, type Directive } from './lines.ts'
import { countOf, type Scope } from './scope.ts'

/** In Haechi's order of preference. */
const encoders = [
  { module: 'zstd', encoding: 'zstd', level: 1, maxLevel: 9 },
  { module: 'brotli', encoding: 'br', level: 6, maxLevel: 6 },
  { module: 'gzip', encoding: 'gzip', level: 1, maxLevel: 9 },
] as const

export const cacheDirectives = [
  ...['', '_path', '_valid', '_key', '_use_stale', '_lock', '_lock_timeout', '_background_update', '_bypass'].map(
    (name) => `proxy_cache${name}`,
  ),
  'proxy_no_cache',
  ...encoders.flatMap(({ module }) => ['', '_types', '_min_length', '_comp_level'].map((name) => module + name)),
]

const yearMs = 365 * 86_400_000
/** Without `max_size`, nginx has no limit. */
const unlimitedBytes = 10 * 2 ** 30
const diskBytes = (bytes: number, minimum: number): number => Math.min(2 ** 44, Math.max(minimum, bytes))
/** Haechi's key has all of these. */
const keyVariables =
  /^(scheme|(proxy_|http_)?host|server_(name|port)|request_(method|uri)|(document_)?uri|is_args|args|query_string|arg_\w+)$/

const optionOf = ({ args }: Directive, name: string): string | undefined =>
  args.find((arg) => arg.startsWith(`${name}=`))?.slice(name.length + 1)

/** Puts the sizes of the `proxy_cache_path` lines into the draft. */
export function readCachePaths(block: readonly Directive[], draft: Draft): void {
  for (const path of block.filter(({ name }) => name === 'proxy_cache_path')) {
    const [maxBytes = unlimitedBytes, minFreeBytes] = ['max_size', 'min_free'].map((name) => {
      const text = optionOf(path, name)
      if (text !== undefined && nginxBytes(text) === undefined)
        draft.note('skipped', path, nginxMessages.invalidValue())
      return nginxBytes(text)
    })
    const disk = (draft.diskCache ??= { maxBytes: 0 })
    disk.maxBytes = diskBytes(disk.maxBytes + maxBytes, 2 ** 24)
    if (minFreeBytes !== undefined) disk.minFreeBytes = diskBytes(minFreeBytes, disk.minFreeBytes ?? 2 ** 28)
    draft.note('differs', path, importsMessages.cacheOnDisk())
  }
}

/** undefined: the key has a variable that Haechi's cannot have, so clients would share responses. */
function keyOf(text: string): Part | undefined {
  const names = [...text.matchAll(/\$\{?(\w+)/g)].map(([, name]) => name!).filter((name) => !keyVariables.test(name))
  const after = (prefix: string): string[] =>
    names.filter((name) => name.startsWith(prefix)).map((name) => name.slice(prefix.length))
  const [headers, cookies] = [after('http_').map((name) => name.replaceAll('_', '-')), after('cookie_')]
  if (headers.length + cookies.length < names.length || names.length > 32) return undefined
  return given({ headers: headers[0] && headers, cookies: cookies[0] && cookies })
}

function ttlOf({ args }: Directive): Part | undefined {
  const ms = nginxMs(args.at(-1))
  const codes = args.length === 1 ? ['200', '301', '302'] : args.slice(0, -1)
  if (ms === undefined || codes.length > 32 || !codes.every((code) => /^(any|[2-5]\d\d)$/.test(code))) return undefined
  return { statuses: codes.includes('any') ? '200-599' : codes.join(','), freshFor: duration(ms, yearMs, 0) }
}

/** Whatever limits caching in a way that cannot be translated turns it off. */
export function cacheOf(scope: Scope, { draft }: Context): Part | undefined {
  const cache = scope.last('proxy_cache')
  if (cache === undefined || cache.args[0] === 'off') return undefined
  const key = keyOf(scope.value('proxy_cache_key') ?? '')
  const valid = scope.all('proxy_cache_valid')
  const obstacles = [
    ...(cache.args[0]?.includes('$') === true ? [cache] : []),
    ...(key === undefined ? scope.all('proxy_cache_key') : []),
    ...scope.all('proxy_no_cache'),
    ...scope.all('proxy_cache_bypass'),
    ...valid.filter((rule, at) => at >= 31 || ttlOf(rule) === undefined),
  ]
  for (const obstacle of obstacles) draft.note('skipped', obstacle, importsMessages.notCached())
  if (key === undefined || obstacles.length > 0) return undefined
  draft.note('differs', cache, importsMessages.cacheRules())
  const path = scope.all('proxy_cache_path').find((one) => optionOf(one, 'keys_zone')?.split(':')[0] === cache.args[0])
  // nginx keeps a stale response until it has not been asked for in this time.
  const stale = duration(nginxMs(path && optionOf(path, 'inactive')) ?? 600_000, yearMs, 0)
  const staleOn = scope.all('proxy_cache_use_stale').flatMap(({ args }) => args)
  const lockMs =
    scope.value('proxy_cache_lock') === 'on' ? (scope.time('proxy_cache_lock_timeout', 60_000, 0) ?? 5000) : 0
  return given({
    key: Object.keys(key).length === 0 ? undefined : key,
    // The last rule turns off freshness by Last-Modified for `public` responses, which nginx does not have.
    ttl: [...valid.map(ttlOf), { statuses: '200-599', freshFor: '0s' }],
    staleIfError: staleOn.some((cause) => /^(error|timeout|http_5)/.test(cause)) ? stale : '0s',
    staleWhileRevalidate: staleOn.includes('updating') ? stale : '0s',
    lockTimeout: duration(lockMs, 60_000, 0),
  })
}

export function compressionOf(scope: Scope, { draft }: Context): Part | undefined {
  const used = encoders.filter(({ module }) => scope.value(module) === 'on')
  if (used.length === 0) return undefined
  const types = used.flatMap(({ module }) => scope.all(`${module}_types`))
  const sizes = used.map(({ module }) => {
    const line = scope.last(`${module}_min_length`)
    const bytes = line === undefined ? 20 : nginxBytes(line.args[0])
    if (bytes === undefined) draft.note('skipped', line!, nginxMessages.invalidValue())
    return bytes ?? 20
  })
  const levels = used.map(({ module, level, maxLevel }) => {
    const line = scope.last(`${module}_comp_level`)
    return [`${module}Level`, (line && countOf(line.args[0], line, draft, 1, maxLevel)) ?? level]
  })
  const source = types[0] ?? scope.last(used[0]!.module)!
  draft.note('differs', scope.last(used[0]!.module)!, nginxMessages.varyAutomatic())
  if (used.length > 1) draft.note('differs', source, importsMessages.sharedMediaTypes())
  return given({
    encodings: used.map(({ encoding }) => encoding),
    types: mediaTypesOf(['text/html', ...types.flatMap(({ args }) => args)], source, draft),
    minBytes: Math.max(1, Math.min(2 ** 30, ...sizes)),
    ...Object.fromEntries(levels),
  })
}
