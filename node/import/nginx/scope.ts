/** The settings that apply inside an nginx block, with nginx's inheritance, and readers for their values. Pure. */
import type { Message } from '../../../messages/message.ts'
import { nginxMessages } from '../../../messages/en/nginx.ts'
import { importsMessages } from '../../../messages/en/imports.ts'
import { whole, type Draft, type Part, type Source } from '../draft/draft.ts'
import { fixedSource } from '../draft/source-address.ts'
import { transparentOf } from '../draft/transparent.ts'
import { isGuard, isHandler, report } from './directives.ts'
import { wildcard } from './includes.ts'
import { nginxMs, type Directive } from './lines.ts'
import type { Entry } from '../draft/route-match.ts'

/** Directives that form one ordered list with those of another name. */
const listNames = new Map([
  ['deny', 'allow'],
  ['alias', 'root'],
  ['modsecurity_rules_file', 'modsecurity_rules'],
  ['modsecurity_rules_remote', 'modsecurity_rules'],
])

export class Scope {
  readonly #draft: Draft
  readonly #translated: ReadonlySet<string>
  readonly #settings: ReadonlyMap<string, readonly Directive[]>
  #isGrpc = false
  /** Untranslated directives that may refuse requests. */
  readonly guards: readonly Directive[]
  /** An untranslated directive makes the content, such as `fastcgi_pass`. */
  readonly hasHandler: boolean

  /** @param translated the directives that the caller reads; all others are reported */
  constructor(draft: Draft, translated: ReadonlySet<string>, block: readonly Directive[], outer?: Scope) {
    const own = Map.groupBy(block, ({ name }) => listNames.get(name) ?? name)
    const others = block.filter(({ name }) => !translated.has(name))
    for (const directive of others) if (!isGuard(directive)) report(directive, draft)
    this.hasHandler = outer?.hasHandler === true || others.some(isHandler)
    this.#draft = draft
    this.#translated = translated
    // A block that has a directive inherits none of that name.
    // The exception is ModSecurity, which adds a block's rules to those around it.
    const settings = [...own]
      .filter(([name]) => translated.has(name))
      .map(
        ([name, list]) =>
          [name, name.startsWith('modsecurity') ? [...(outer?.all(name) ?? []), ...list] : list] as const,
      )
    this.#settings = new Map([...(outer === undefined ? [] : outer.#settings), ...settings])
    const inherited = (outer?.guards ?? []).filter(({ name }) => name === 'include' || !own.has(name))
    this.guards = [...inherited, ...others.filter(isGuard)].slice(0, maxGuards)
  }

  inner(block: readonly Directive[] | undefined): Scope {
    return new Scope(this.#draft, this.#translated, block ?? [], this)
  }

  /** The same settings for `grpc_pass`: a `proxy_*` name gives the `grpc_*` directive, as the modules are alike. */
  forGrpc(): Scope {
    const scope = this.inner([])
    scope.#isGrpc = true
    return scope
  }

  /** The settings that apply, without blocks and steps. Their number measures the work to translate a location. */
  get lines(): Directive[] {
    const others = /^(server|location|upstream|map|geo|if|set|rewrite)$/
    return [...this.#settings].flatMap(([name, list]) => (others.test(name) ? [] : list))
  }

  /** `allow` gives the `allow` and `deny` rules in their order, and `modsecurity_rules` those of all three forms. */
  all(name: string): readonly Directive[] {
    return this.#settings.get(this.#isGrpc ? name.replace(/^proxy_/, 'grpc_') : name) ?? []
  }

  last(name: string): Directive | undefined {
    return this.all(name).at(-1)
  }

  /** The first argument. */
  value(name: string): string | undefined {
    return this.last(name)?.args[0]
  }

  /** A time in milliseconds. */
  time(name: string, maximumMs?: number, minimumMs?: number): number | undefined {
    const directive = this.last(name)
    return directive && timeOf(directive.args[0], directive, this.#draft, maximumMs, minimumMs)
  }
}

/** One is enough to lock a route; the limit keeps a file of unknown words from taking quadratic time. */
const maxGuards = 100

function bounded(
  value: number | undefined,
  source: Source,
  draft: Draft,
  minimum: number,
  maximum: number,
): number | undefined {
  if (value === undefined) return void draft.note('skipped', source, nginxMessages.invalidValue())
  const result = Math.min(maximum, Math.max(minimum, value))
  if (result !== value) draft.note('differs', source, nginxMessages.outOfRange())
  return result
}

/** Milliseconds. A bad value and one out of range are reported. */
export function timeOf(
  text: string | undefined,
  source: Source,
  draft: Draft,
  maximumMs = 24 * 86_400_000,
  minimumMs = 1,
): number | undefined {
  return bounded(nginxMs(text), source, draft, minimumMs, maximumMs)
}

/** A whole number. A bad value and one out of range are reported. */
export function countOf(
  text: string | undefined,
  source: Source,
  draft: Draft,
  minimum: number,
  maximum: number,
): number | undefined {
  return bounded(whole(text, 0, Infinity), source, draft, minimum, maximum)
}

export const forbidden: Part = { respond: { status: 403 } }

/** The start of the name of a route that refuses traffic until the operator edits it. */
export const lockedName = 'locked'

/** Reports a rule that cannot be translated. @returns the entries that refuse its traffic instead */
export function lock(draft: Draft, source: Source, why: Message): Entry[] {
  draft.block(source, importsMessages.ruleBlocked({ why }))
  return [{ match: {}, action: forbidden, base: lockedName }]
}

/** `lock` for each guard. @returns undefined when there is none */
export function lockGuards(draft: Draft, guards: readonly Directive[]): Entry[] | undefined {
  const causeOf = ({ name, args: [path = ''] }: Directive): Message => {
    if (name !== 'include') return nginxMessages.mayControlAccess({ name })
    return wildcard.test(path) ? nginxMessages.includedDirectoryMissing() : nginxMessages.includeMayControlAccess()
  }
  return guards.map((guard) => lock(draft, guard, causeOf(guard)))[0]
}

/** Why rules about client addresses would see another address than in nginx; undefined: they see the same. */
export function addressFault(
  scope: Scope,
  proxyProtocol: boolean,
  realIpHeader: string | undefined,
): Message | undefined {
  const replaced = scope.last('set_real_ip_from') !== undefined
  const isSame = proxyProtocol ? replaced && realIpHeader === 'proxy_protocol' : !replaced
  return isSame ? undefined : nginxMessages.otherClientAddress()
}

/** The listener fields for the PROXY protocol. */
export function proxyProtocolOf(scope: Scope, accepts: boolean, realIpHeader: string | undefined, draft: Draft): Part {
  const trusted = scope.all('set_real_ip_from')
  if (accepts && realIpHeader === 'proxy_protocol' && trusted.length > 0) {
    return { proxyProtocol: 'accept', trustedSources: trusted.map(({ args }) => args[0]) }
  }
  for (const directive of trusted) {
    draft.note('skipped', directive, nginxMessages.noRealIpHeader())
  }
  return accepts ? { proxyProtocol: 'accept' } : {}
}

type Binds = Readonly<Record<string, Directive | undefined>>

/** For each `proxy_pass` and `grpc_pass` in a block, the bind directive that applies to it. */
function bindsOf(block: readonly Directive[], outer: Binds): (Directive | undefined)[] {
  const own = (name: string): Directive | undefined => block.findLast((one) => one.name === name)
  const binds: Binds = {
    proxy_pass: own('proxy_bind') ?? outer['proxy_pass'],
    grpc_pass: own('grpc_bind') ?? outer['grpc_pass'],
  }
  return block.flatMap(({ name, block: inner = [] }) =>
    Object.hasOwn(binds, name) ? [binds[name]] : bindsOf(inner, binds),
  )
}

/** `proxy_bind $remote_addr transparent` as a listener field, for the servers that share the listener. */
export function transparentFor(
  servers: readonly { readonly server: Directive; readonly scope: Scope }[],
  draft: Draft,
): Part {
  const binds = servers.flatMap(({ server, scope }) =>
    bindsOf(server.block ?? [], { proxy_pass: scope.last('proxy_bind'), grpc_pass: scope.last('grpc_bind') }),
  )
  const sources = binds.map((bind) => {
    if (bind === undefined || bind.args[0] === 'off' || fixedSource(bind.args) !== undefined) return undefined
    if (/^\$remote_addr(:\$remote_port)? transparent$/.test(bind.args.join(' '))) return bind
    return void draft.note('skipped', bind, importsMessages.unsupported({ what: bind.name }))
  })
  return transparentOf(sources, draft)
}
