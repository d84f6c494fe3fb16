/** What the parts of the nginx http importer share, and operations on ordered lists of entries. Pure. */
import { nginxMessages } from '../../../messages/en/nginx.ts'
import type { Capture } from './captures.ts'
import type { Translations } from './maps.ts'
import type { Draft, Part, Source } from '../draft/draft.ts'
import type { Files } from '../draft/files.ts'
import type { Directive } from './lines.ts'
import { intersect } from './patterns.ts'
import { lock, type Scope } from './scope.ts'
import type { Upstreams } from './upstreams.ts'
import type { Entry, RouteMatch } from '../draft/route-match.ts'

/** What a line does to a forwarding header. `replaced`: it sends what `forwardedHeaders: replace` sends. */
export type Forwarding =
  | 'replaced'
  | 'appended-address'
  | 'fixed-https'
  | `${'incoming' | 'other'}-${'address' | 'scheme'}`

/** One server on one listener. */
export interface Context {
  readonly draft: Draft
  readonly upstreams: Upstreams
  /** `limit_req_zone` and `limit_conn_zone` by zone name. */
  readonly zones: ReadonlyMap<string, Directive>
  /** `map`, `geo` and `split_clients` by variable name, without the dollar sign. */
  readonly tables: ReadonlyMap<string, Directive>
  /** The country variables of `geoip2`, each with its value for an unknown address. */
  readonly countries: ReadonlyMap<string, string>
  /** The request headers that an `if` of the file tests, in lower case. */
  readonly testedHeaders: ReadonlySet<string>
  /** Collects the variables that the `match.values` of this server read. */
  readonly testedValues: Set<string>
  /** Collects the lines that set forwarding headers on this listener. */
  readonly forwarding: [line: Directive, use: Forwarding][]
  readonly captures: Capture[]
  readonly maps: Map<Directive, Translations>
  /** Collects the rules of this server, which run before routing. */
  readonly serverRules: Part[]
  /** The route changes the path or the query, which its own conditions cannot see. */
  readonly isRewritten?: boolean
  /** The value is read by a rule. */
  readonly isInRule?: boolean
  /** After `rewrite ^ $request_uri`, `$uri` has the client's spelling. */
  readonly isRaw?: boolean
  /** The listener's `clientAddress`. */
  readonly clientAddress?: Part | undefined
  readonly files: Files
  /** The server and its outermost locations, which subrequests go to. */
  readonly site?: {
    readonly scope: Scope
    readonly locations: readonly { readonly directive: Directive; readonly modifier: string; readonly path: string }[]
    readonly lines: readonly Directive[]
    /** A request can reach a location with another target than the client's, and can do so from another location. */
    readonly rewrites: boolean
    readonly reroutes: boolean
    /** The variables that such a location sets for others. */
    readonly carried: ReadonlySet<string>
    /** It has `auth_request`, whose service would get the rewritten target. */
    readonly checksUri: boolean
    readonly hasInternal: boolean
  }
  readonly secure: boolean
  readonly http3: boolean
  readonly port: number
  readonly proxyProtocol: boolean
  /** Variables whose value is known here: `$scheme`, `$server_name`, and those of `set`. Values can have variables. */
  readonly variables: ReadonlyMap<string, string>
  /** Steps left for the whole file: conditions multiply routes. */
  readonly budget: { left: number }
}

/** Replaces the known variables. The others are written as `${name}`. */
export function expand(text: string, variables: ReadonlyMap<string, string>): string {
  return text.replace(/\$(?:\{(\w+)\}|(\d|\w+))/g, (_, braced?: string, plain?: string) => {
    const name = (braced ?? plain!).toLowerCase()
    return variables.get(name) ?? `\${${name.startsWith('cookie_') ? (braced ?? plain) : name}}`
  })
}

/** The names of the variables in the arguments of the lines, in lower case. */
export function readsOf(lines: readonly Directive[]): Set<string> {
  const text = lines.flatMap(({ name, args }) => (name === 'set' ? args.slice(1) : args)).join(' ')
  return new Set([...text.matchAll(/\$\{?(\d|\w+)/g)].map(([, name]) => name!.toLowerCase()))
}

/** Entries for all requests. */
export function always(action: Entry['action'], base = ''): Entry[] {
  return [{ match: {}, action, base }]
}

/** Drops the entries that no request reaches, because one before them takes all or has the same rule. */
export function reachable(entries: readonly Entry[]): Entry[] {
  const seen = new Set<string>()
  return entries.filter(({ match }) => {
    const key = JSON.stringify(match)
    return !seen.has('{}') && !seen.has(key) && seen.add(key)
  })
}

/** The name of entries that stand for content that is not served. */
export const missingFile = 'no-files'

export const notCombinable = nginxMessages.notCombinable()

/** The entries, limited to `match`. Where that cannot be expressed, the rest of `match` is locked. */
export function within(
  match: RouteMatch,
  entries: readonly Entry[],
  source: Source,
  { draft, budget }: Context,
): Entry[] {
  const result: Entry[] = []
  for (const entry of entries) {
    const both = --budget.left < 0 ? undefined : intersect(match, entry.match)
    if (both === undefined) return [...result, { ...lock(draft, source, notCombinable)[0]!, match }]
    if (both !== 'never') result.push({ ...entry, match: both })
  }
  return reachable(result)
}
