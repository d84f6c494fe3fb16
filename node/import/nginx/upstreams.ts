/** Upstreams of nginx as pools: those with a name, and the servers that a proxy_pass names itself. Pure. */
import { nginxMessages } from '../../../messages/en/nginx.ts'
import { importsMessages } from '../../../messages/en/imports.ts'
import { readHost } from '../../config/values/host-name.ts'
import { notTranslated } from '../draft/counterparts.ts'
import { addressOf, duration, hostAndPort, Names, whole, type Draft, type Part } from '../draft/draft.ts'
import { appliesTo } from '../draft/source-address.ts'
import { nginxMs, type Directive } from './lines.ts'
import { portOf } from './listen.ts'
import { countOf, timeOf } from './scope.ts'

const maxWeight = 256
const maxChecks = 8
const maxRetries = 10
/** The addresses that are tried for a DNS name, as with a pool's default `retries`. */
const addressesPerName = 3
const notAMember = nginxMessages.badMember()

/** Balancing, health checks and discovery: without them, requests still go only to the listed servers. */
export const harmless = new RegExp(
  `^(?:${[
    'resolver(_timeout)?|state|include|fair|consistent_hash|hash_(again|method)|session_sticky|vnswrr|jdomain',
    'check(_\\w+)?|health_?check\\w*|dynamic_resolve|upsync\\w*|keepalive_\\w+',
  ].join('|')})$`,
)
export const harmlessOptions = new Set(['route', 'sid', 'service', 'id'])

type TemplateOf = (text: string) => string | undefined

interface Upstream {
  readonly pool: Part
  readonly directive: Directive
  readonly checks: Part[]
  /** Lines that are not understood, and may keep requests from a server. */
  readonly guards: readonly (readonly [line: Directive, name: string])[]
}

/**
 * Address and port of `host:port` or `unix:path`; undefined for bad text. Linux connects 0.0.0.0 to loopback.
 */
function memberOf(place: string, names: Names): Part | undefined {
  if (place.startsWith('unix:/')) return { name: names.fresh(place.split('/').at(-1)!, 'member'), address: place }
  const { host, port = '80' } = hostAndPort(place)
  // `localhost` stays a name, because its server may listen only on ::1.
  const read = readHost(host === '0.0.0.0' ? '127.0.0.1' : host === 'localhost' ? host : (addressOf(host) ?? host))
  if (!read.ok || portOf(port) === undefined) return undefined
  return {
    name: names.fresh(`${read.address.slice(0, 34)}-${port}`, 'member'),
    address: read.address,
    port: portOf(port),
  }
}

/** A single DNS name may stand for several servers. */
function serverCountOf(members: readonly Part[]): number {
  const isName = ({ address, port }: Part): boolean => port !== undefined && addressOf(String(address)) === undefined
  return Math.max(members.length, members.some(isName) ? addressesPerName : 0)
}

function checkFields(checks: readonly Part[], usesTls: boolean): Part {
  const [healthCheck = { type: 'none' }, ...additionalChecks] = checks.map((check) =>
    usesTls && check['type'] === 'http' && check['port'] === undefined ? { ...check, type: 'https' } : check,
  )
  return additionalChecks.length === 0 ? { healthCheck } : { healthCheck, additionalChecks }
}

export class Upstreams {
  readonly #draft: Draft
  readonly #known = new Map<string, Upstream>()
  readonly #used = new Set<string>()
  /**
   * The pools created so far, by upstream and settings. An upstream that is used with different settings becomes
   * several pools.
   */
  readonly #made = new Map<string, string>()
  readonly #serverCounts = new Map<unknown, number>()

  constructor(draft: Draft) {
    this.#draft = draft
  }

  /** @param templateOf translates a hash key; a stream has no templates */
  read(upstream: Directive, templateOf?: TemplateOf): void {
    const members: Part[] = []
    const pool: Part = { members }
    const names = new Names()
    const guards: [Directive, string][] = []
    const passive: Record<string, number | undefined> = {}
    for (const directive of upstream.block ?? []) {
      const [first = '', ...options] = directive.args
      switch (directive.name) {
        case 'server': {
          const member = memberOf(first, names)
          if (member === undefined) {
            this.#draft.note('skipped', directive, notAMember)
            break
          }
          if (members.some((other) => other['address'] === member['address'] && other['port'] === member['port'])) {
            this.#draft.note('skipped', directive, importsMessages.duplicateMember())
            break
          }
          for (const option of options) {
            const [key, value = ''] = option.split('=')
            if (key === 'weight') member['weight'] = countOf(value, directive, this.#draft, 1, 1e9) ?? 1
            else if (key === 'resolve') continue
            else if (key === 'backup') member['backup'] = true
            else if (key === 'down') member['state'] = 'disabled'
            else if (key === 'drain') member['state'] ??= 'drain'
            else if (key === 'max_conns') {
              member['maxConnections'] = countOf(value, directive, this.#draft, 0, 1_000_000) ?? 0
            } else if (key === 'max_fails' || key === 'fail_timeout') {
              const amount =
                key === 'max_fails'
                  ? countOf(value, directive, this.#draft, 0, 1000)
                  : timeOf(value, directive, this.#draft, 24 * 3600_000, 100)
              passive[key] ??= amount
              if (passive[key] !== amount)
                this.#draft.note('differs', directive, nginxMessages.optionOfFirstServer({ option: key }))
            } else if (key === 'slow_start') {
              pool['slowStart'] = duration(timeOf(value, directive, this.#draft, 3600_000, 0) ?? 0, 3600_000, 0)
            } else if (harmlessOptions.has(key!)) {
              this.#draft.note('skipped', directive, nginxMessages.unsupportedServerOption({ option }))
            } else {
              guards.push([directive, key!])
              member['state'] = 'disabled'
            }
          }
          members.push(member)
          break
        }
        case 'least_conn':
          pool['balance'] = 'least-connections'
          break
        case 'random':
          pool['balance'] = 'random-two-choices'
          if (first !== 'two') this.#draft.note('differs', directive, nginxMessages.randomTwo())
          break
        case 'least_time':
          pool['balance'] = 'least-response-time'
          break
        case 'ip_hash':
          Object.assign(pool, { balance: 'hash', hash: { on: 'source', memberKey: 'address' } })
          this.#draft.note('differs', directive, nginxMessages.wholeAddressHashed())
          break
        case 'hash':
          this.#hash(directive, pool, templateOf)
          break
        case 'sticky':
          this.#sticky(directive, pool)
          break
        case 'queue':
          pool['queue'] = {
            maxLength: whole(first, 1, 100_000) ?? 1000,
            timeout: duration(nginxMs(options[0]?.replace('timeout=', '')) ?? 60_000, 600_000),
          }
          break
        case 'keepalive':
          pool['maxIdleConnections'] = countOf(first, directive, this.#draft, 0, 10_000) ?? 128
          pool['keepAlive'] ??= '1m'
          break
        case 'keepalive_timeout':
          pool['keepAlive'] = duration(timeOf(first, directive, this.#draft) ?? 60_000)
          break
        case 'zone':
        case 'keepalive_requests':
        case 'keepalive_time':
          this.#draft.note('needless', directive, nginxMessages.stateShared())
          break
        case 'ntlm':
          this.#draft.note('needless', directive, nginxMessages.ntlmAutomatic())
          break
        default:
          if (harmless.test(directive.name)) this.#draft.note('skipped', directive, notTranslated(directive.name))
          else guards.push([directive, directive.name])
      }
    }
    if (guards.some(([{ name }]) => name !== 'server')) for (const member of members) member['state'] = 'disabled'
    this.#scaleWeights(members, upstream)
    if (pool['queue'] !== undefined && members.every((member) => !member['maxConnections'])) {
      delete pool['queue']
      this.#draft.note('differs', upstream, nginxMessages.queueNeedsLimit())
    }
    // nginx ejects a member after one failed attempt for ten seconds, unless it is told otherwise.
    const ejection = duration(passive['fail_timeout'] ?? 10_000, 24 * 3600_000, 100)
    if (passive['max_fails'] !== 0 && members.length > 1)
      pool['passiveHealth'] = {
        failures: passive['max_fails'] ?? 1,
        statuses: '599',
        ejectionTime: ejection,
        maxEjectionTime: ejection,
        maxEjected: 100,
      }
    this.#known.set(upstream.args[0] ?? '', { pool, directive: upstream, guards, checks: [] })
  }

  /** Keeps the ratios when a weight is above Haechi's maximum. */
  #scaleWeights(members: readonly Part[], upstream: Directive): void {
    const weights = members.map((member) => Number(member['weight'] ?? 1))
    const largest = weights.reduce((a, b) => Math.max(a, b), 1)
    if (largest <= maxWeight) return
    const gcd = (a: number, b: number): number => (b === 0 ? a : gcd(b, a % b))
    const common = weights.reduce(gcd)
    const isExact = largest / common <= maxWeight
    const divisor = isExact ? common : largest / maxWeight
    for (const [index, member] of members.entries()) {
      member['weight'] = Math.max(1, Math.round(weights[index]! / divisor))
    }
    if (!isExact) this.#draft.note('differs', upstream, nginxMessages.weightsScaled({ limit: maxWeight }))
  }

  #hash(directive: Directive, pool: Part, templateOf: TemplateOf | undefined): void {
    const [key = ''] = directive.args
    const header = /^\$http_([a-z0-9_]+)$/.exec(key)
    const cookie = /^\$cookie_(\w+)$/.exec(key)
    let hash: Part | undefined
    if (key === '$request_uri' || key === '$scheme$proxy_host$request_uri') hash = { on: 'uri' }
    else if (key === '$uri') hash = { on: 'path' }
    else if (key === '$remote_addr' || key === '$binary_remote_addr') hash = { on: 'source' }
    else if (header !== null) hash = { on: 'header', name: header[1]!.replaceAll('_', '-') }
    else if (cookie !== null) hash = { on: 'cookie', name: cookie[1] }
    else if (templateOf?.(key) !== undefined) hash = { on: 'value', value: templateOf(key) }
    if (hash === undefined) return this.#draft.note('skipped', directive, nginxMessages.unsupportedHashKey({ key }))
    this.#draft.note('differs', directive, nginxMessages.keysRemapped())
    Object.assign(pool, { balance: 'hash', hash })
  }

  #sticky(directive: Directive, pool: Part): void {
    const [kind, name = '', ...options] = directive.args
    if (kind !== 'cookie') return this.#draft.note('skipped', directive, nginxMessages.onlyStickyCookie())
    this.#draft.note('differs', directive, nginxMessages.cookieReissued())
    const cookie: Part = { sameSite: 'unset', secure: 'never', httpOnly: options.includes('httponly') }
    for (const option of options) {
      const [key, value = ''] = option.split('=')
      if (key === 'domain') cookie['domain'] = value.replace(/^\./, '')
      else if (key === 'path') cookie['path'] = value
      else if (key === 'secure') cookie['secure'] = 'always'
      else if (key === 'expires') cookie['maxAge'] = duration(nginxMs(value) ?? 0, undefined, 0)
      else if (key === 'samesite') cookie['sameSite'] = value.toLowerCase()
      else if (key !== 'httponly') this.#draft.note('skipped', directive, nginxMessages.unsupportedOption({ option }))
    }
    pool['persistence'] = { type: 'cookie', cookieName: name, cookie }
  }

  /** Adds a note for each unused upstream. */
  noteUnused(): void {
    for (const [name, { directive }] of this.#known)
      if (!this.#used.has(name)) this.#draft.note('skipped', directive, nginxMessages.unusedUpstream())
  }

  /** The number of servers that a request can try in a pool that `use` returned. */
  serverCount(pool: unknown): number | undefined {
    return this.#serverCounts.get(pool)
  }

  /** Adds an active check, before the first `use`. @returns false: there is no such upstream, or it has too many */
  addCheck(name: string, check: Part): boolean {
    const checks = this.#known.get(name)?.checks
    if (checks === undefined) return false
    if (checks.some((other) => JSON.stringify(other) === JSON.stringify(check))) return true
    return checks.length < maxChecks && checks.push(check) > 0
  }

  /** Whether a name is that of an upstream. */
  has(name: string): boolean {
    return this.#known.has(name)
  }

  /**
   * The pool for `NAME` or `HOST:PORT`, with the caller's connection settings. @returns its name, or undefined after a
   * note
   */
  use(place: string, source: Directive, { passiveHealth, ...settings }: Part): string | undefined {
    const passive = this.#known.get(place)?.pool['passiveHealth'] as Part | undefined
    if (passive !== undefined) settings['passiveHealth'] = { ...passive, ...(passiveHealth as Part | undefined) }
    const key = `${place} ${JSON.stringify(settings)}`
    const made = this.#made.get(key)
    if (made !== undefined) return made
    let pool = this.#known.get(place)?.pool
    const base = pool === undefined ? `to-${place}` : place
    if (pool === undefined) {
      const member =
        hostAndPort(place).port === undefined && !place.startsWith('unix:') ? undefined : memberOf(place, new Names())
      if (member === undefined) {
        this.#draft.note('skipped', source, notAMember)
        // The routes to a socket with a relative path are kept, so that only the member has to be added.
        if (!place.startsWith('unix:')) return undefined
      }
      pool = { members: member === undefined ? [] : [member] }
    }
    const name = this.#draft.fresh('pool', base)
    const hasState = 'persistence' in pool || (pool['members'] as Part[]).some((member) => member['maxConnections'])
    const note = hasState ? nginxMessages.separatePoolState : nginxMessages.separatePool
    if (this.#used.has(place)) this.#draft.note('differs', source, note({ name }))
    this.#used.add(place)
    const { directive: upstream, guards = [], checks = [] } = this.#known.get(place) ?? {}
    for (const [line, unknown] of guards) {
      this.#draft.block(line, importsMessages.ruleBlocked({ why: nginxMessages.membersDisabled({ name: unknown }) }))
    }
    const lines = (): Directive[] => [upstream ?? source, ...(upstream?.block ?? []), source]
    const servers = serverCountOf(pool['members'] as Part[])
    const retries = Math.min(maxRetries, Math.max(addressesPerName, servers) - 1)
    const part: Part = { name, ...checkFields(checks, 'tls' in settings), retries, ...pool, ...settings }
    const [bound] = (settings['sourceAddresses'] ?? []) as string[]
    if (bound !== undefined && !(pool['members'] as Part[]).every((member) => appliesTo(bound, member))) {
      this.#draft.note('skipped', source, importsMessages.unsupported({ what: `proxy_bind ${bound}` }))
      delete part['sourceAddresses']
    }
    this.#draft.pools.push(this.#draft.from(lines, part))
    this.#serverCounts.set(name, servers)
    this.#made.set(key, name)
    return name
  }
}
