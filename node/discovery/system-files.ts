/** The machine's hosts file and resolver configuration (hosts(5), resolv.conf(5)), read again when they change. */
import { readFileSync, statSync } from 'node:fs'
import { isIP } from 'node:net'
import type { DnsServer } from './dns-client.ts'

export interface ResolverConfiguration {
  readonly servers: readonly DnsServer[]
  readonly search: readonly string[]
  /** A name with fewer dots is tried with the search domains first. */
  readonly ndots: number
}

/** A file and what `parse` makes of it. A file that cannot be read counts as empty. */
export class SystemFile<T> {
  readonly #path: string
  readonly #parse: (text: string) => T
  #cached: { readonly version: string; readonly value: T } | undefined

  constructor(path: string, parse: (text: string) => T) {
    this.#path = path
    this.#parse = parse
  }

  read(): T {
    try {
      const { ino, size, ctimeMs } = statSync(this.#path)
      const version = `${ino} ${size} ${ctimeMs}`
      if (this.#cached?.version !== version) {
        this.#cached = { version, value: this.#parse(readFileSync(this.#path, 'utf8')) }
      }
      return this.#cached.value
    } catch {
      return this.#parse('')
    }
  }
}

function linesOf(text: string): string[][] {
  return text.split('\n').map((line) => line.replace(/[#;].*/, '').trim().split(/\s+/))
}

const normalized = (name: string): string => name.toLowerCase().replace(/\.$/, '')

/** Addresses by name. */
export function parseHosts(text: string): ReadonlyMap<string, readonly string[]> {
  const hosts = new Map<string, string[]>()
  for (const [address = '', ...names] of linesOf(text)) {
    if (isIP(address) === 0) continue
    for (const name of names.map(normalized)) hosts.set(name, [...(hosts.get(name) ?? []), address])
  }
  return hosts
}

export function parseResolverConfiguration(text: string): ResolverConfiguration {
  const servers: DnsServer[] = []
  let search: string[] = []
  let ndots = 1
  for (const [keyword, ...values] of linesOf(text)) {
    const [address = ''] = values
    if (keyword === 'nameserver' && isIP(address) !== 0) servers.push({ address, port: 53 })
    else if (keyword === 'search' || keyword === 'domain') search = values.map(normalized).filter((one) => one !== '')
    else if (keyword === 'options') ndots = Number(/\bndots:(\d+)/.exec(values.join(' '))?.[1] ?? ndots)
  }
  // As in the C library: at most three servers, and the local one if there is none.
  return { servers: servers.length === 0 ? [{ address: '127.0.0.1', port: 53 }] : servers.slice(0, 3), search, ndots }
}
