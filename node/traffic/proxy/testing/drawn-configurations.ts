/** For tests: random configurations of one listener with rules, routes and sites, and requests that they tell apart. */
import { createHash } from 'node:crypto'
import type { ConfigurationDocument } from '../../../config/schema/document.ts'
import { validateDocument } from '../../../config/validate.ts'

/** Every drawn guard admits this client, and refuses the outsider. */
export const insider = '10.0.0.1'
export const outsider = '192.0.2.1'

export interface DrawnRequest {
  readonly method: string
  readonly host: string
  readonly target: string
  readonly source: string
}

const office = ['10.0.0.0/8']
const hosts = ['a.test', 'b.test', 'c.test']
const prefixes = ['/a', '/b', '/c', '/a/b']
const poolNames = ['p', 'q', 'r']

/** Each pool has one member, which is named after it. */
const pools = poolNames.map((name, at) => ({
  name,
  healthCheck: { type: 'none' },
  members: [{ name, address: `198.51.100.${at + 1}`, port: 80 }],
}))
const maps = [{ name: 'pools', key: '$path', entries: [{ regex: '^/b', value: 'r' }] }]

/** A document with one HTTP listener, and the pools `p`, `q` and `r`. Undefined: it is invalid. */
export function documentOf(listener: object, sites: readonly object[]): ConfigurationDocument | undefined {
  const listeners = [{ name: 'web', address: '127.0.0.1', port: 80, ...listener }]
  const checked = validateDocument(structuredClone({ pools, maps, listeners, sites }))
  return checked.ok ? checked.document : undefined
}

export class Draws {
  readonly #seed: string
  #count = 0

  constructor(seed: string) {
    this.#seed = seed
  }

  /** A valid document whose listener has rules, and which has sites. */
  document(): ConfigurationDocument {
    for (;;) {
      const listener = {
        ...this.#maybe(70, { pool: this.pick(poolNames) }),
        ...this.#maybe(4, { redirectToHttps: 443 }),
        ...this.#maybe(30, { normalizePath: this.pick(['forward', 'off']) }),
        ...this.#maybe(10, this.#guard()),
        rules: this.#list(1, 3, () => this.#rule(false)),
        routes: this.#list(1, 6, (at) => this.#route(at)),
      }
      const sites = this.#list(1, 2, (at) => this.#site(at))
      const document = documentOf(listener, sites)
      if (document !== undefined) return document
    }
  }

  request(): DrawnRequest {
    const path = this.#list(0, 3, () => this.pick(['/a', '/a', '/b', '/b', '/c', '/x'])).join('') || '/'
    const spellings = [path.toUpperCase(), `/${path}`, `${path};x`, `/x/..${path}`, path.replace('a', '%61'), '/../a']
    return {
      method: this.pick(['GET', 'GET', 'GET', 'POST']),
      host: this.pick([...hosts, ...hosts, 'other.example']),
      target: (this.chance(15) ? this.pick(spellings) : path) + (this.chance(15) ? '?q=1' : ''),
      source: this.pick([insider, insider, outsider]),
    }
  }

  #route(at: number): object {
    const pool = this.pick(poolNames)
    const action = this.pick([
      { pool },
      { pool },
      { pool, rewrite: this.#rewrite() },
      { pool, rewrite: this.#rewrite() },
      { pool, rewrite: { ...this.#rewrite(), last: true } },
      { rewrite: { ...this.#rewrite(), last: true } },
      { poolMap: 'pools', ...this.#maybe(70, { pool }) },
      { redirect: this.#redirect() },
      { respond: { status: this.pick([200, 403, 404]) } },
    ])
    return {
      name: `r${at}`,
      ...this.#conditions(),
      ...action,
      ...this.#maybe(15, this.#guard()),
      ...this.#maybe(45, { rules: this.#list(1, 2, () => this.#rule(true)) }),
    }
  }

  #rewrite(): object {
    const [from, to] = [this.pick(prefixes), this.pick(prefixes)]
    return this.pick([
      { prefix: '/' },
      { prefix: to },
      { regex: `^${from}(/.*)`, replacement: '$1' },
      { target: to },
      { target: '/${var.v}/x' },
      { host: this.pick(hosts) },
      { host: this.pick(hosts), prefix: to },
    ])
  }

  #redirect(): object {
    return this.pick([{ prefix: '/new' }, { host: 'new.test', status: 301 }, { location: 'https://$host/new$path' }])
  }

  #rule(isOfRoute: boolean): object {
    const [from, to] = [this.pick(prefixes), this.pick(prefixes)]
    const next = this.#maybe(40, { next: this.pick(isOfRoute ? ['reroute', 'reroute', 'stop'] : ['stop']) })
    const action = this.pick([
      { setPath: { regex: `^${from}(/.*)`, value: '$1' }, ...next },
      { setPath: { value: `${to}$path` }, ...next },
      { setPath: { value: to }, ...next },
      { setHeader: { name: 'Host', value: this.pick(hosts) }, ...next },
      { setQuery: { value: 'r=2' } },
      { setVariable: { name: 'v', value: this.pick(['a', 'b']) } },
      { paths: [from], respond: { status: this.pick([200, 403, 451]) } },
      { paths: [from], redirect: this.#redirect() },
    ])
    return { ...this.#conditions(), ...action }
  }

  #conditions(): object {
    const matches = [{ methods: ['POST'] }, { sources: office }, { pathRegex: '/c$' }, { ignoreCase: true }]
    return {
      ...this.#maybe(40, { hosts: [this.pick([...hosts, '*.test'])] }),
      ...this.#maybe(65, { paths: [this.pick(prefixes)] }),
      ...this.#maybe(15, { match: this.pick(matches) }),
    }
  }

  #site(at: number): object {
    const settings = () =>
      this.pick([
        { deny: true },
        { deny: true, status: 410 },
        this.#guard(),
        this.#guard(),
        { except: ['access'] },
        { maxRequestBodyBytes: 1000 },
      ])
    return {
      name: `s${at}`,
      hosts: [at === 0 ? 'a.test' : this.pick(['b.test', '*.test'])],
      ...this.#maybe(30, this.#guard()),
      paths: [...new Set(this.#list(1, 2, () => this.pick(prefixes)))].map((path) => ({ path, ...settings() })),
    }
  }

  /** One acts before redirects, and the other after them. */
  #guard(): object {
    return this.pick([{ access: { allowSources: office } }, { maintenance: { allow: office } }])
  }

  #below(limit: number): number {
    return (
      createHash('sha256')
        .update(`${this.#seed} ${this.#count++}`)
        .digest()
        .readUInt32BE() % limit
    )
  }

  pick<Item>(items: readonly Item[]): Item {
    return items[this.#below(items.length)]!
  }

  chance(percent: number): boolean {
    return this.#below(100) < percent
  }

  #maybe(percent: number, fields: object): object {
    return this.chance(percent) ? fields : {}
  }

  #list<Item>(min: number, max: number, draw: (at: number) => Item): Item[] {
    return Array.from({ length: min + this.#below(max - min + 1) }, (_, at) => draw(at))
  }
}
