/** The machine's hosts file and resolver configuration (hosts(5), resolv.conf(5)), read again when they change. */
import { isIP } from 'node:net'
import type { DnsServer } from '../../base/dns/exchange.ts'
import { waitingDisk } from '../../base/disk/disk.ts'
import { completesWithin } from '../../base/disk/deadline.ts'

export interface ResolverConfiguration {
  readonly servers: readonly DnsServer[]
  readonly search: readonly string[]
  /** A name with fewer dots is tried with the search domains first. */
  readonly ndots: number
}

/** After this time a lookup goes on with the content that was read last. */
const readLimitMs = 1000

/** A file and what `parse` makes of it. A file that cannot be read counts as empty. */
export class SystemFile<T> {
  readonly #path: string
  readonly #parse: (text: string) => T
  #cached: { readonly version: string; readonly value: T } | undefined
  #refreshing: Promise<void> | undefined

  constructor(path: string, parse: (text: string) => T) {
    this.#path = path
    this.#parse = parse
  }

  /** On a stalled disk: the last content. Only the very first read waits for as long as it takes. */
  async read(): Promise<T> {
    this.#refreshing ??= this.#refresh().finally(() => (this.#refreshing = undefined))
    await (this.#cached === undefined ? this.#refreshing : completesWithin(this.#refreshing, readLimitMs))
    return this.#cached!.value
  }

  async #refresh(): Promise<void> {
    try {
      const { ino, size, ctimeMs } = await waitingDisk.stat(this.#path)
      const version = `${ino} ${size} ${ctimeMs}`
      if (this.#cached?.version !== version) {
        this.#cached = { version, value: this.#parse(await waitingDisk.readFile(this.#path, 'utf8')) }
      }
    } catch {
      this.#cached = { version: '', value: this.#parse('') }
    }
  }
}

function linesOf(text: string): string[][] {
  return text.split('\n').map((line) =>
    line
      .replace(/[#;].*/, '')
      .trim()
      .split(/\s+/),
  )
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
