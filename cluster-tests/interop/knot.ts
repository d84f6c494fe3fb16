/** A real Knot DNS on loopback: authoritative for its zones, with dynamic updates under one TSIG key. */
import { execFile } from 'node:child_process'
import { randomBytes } from 'node:crypto'
import { Resolver } from 'node:dns/promises'
import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { promisify } from 'node:util'
import type { TsigAlgorithm } from '../../node/features/acme/service/dns/types.ts'
import { findProgram } from '../../testing/find-program.ts'
import { scratchDirectory, startProgram, type Owner, type Program } from './programs.ts'
import { freePort } from '../../testing/ports.ts'

export interface KnotOptions {
  /** IPv4. */
  readonly address?: string
  readonly port?: number
  /** Lines of a zone file by zone, such as `{ 'example.test': ['shop A 127.0.0.5'] }`. SOA and NS are added. */
  readonly zones: Readonly<Record<string, readonly string[]>>
  readonly algorithm?: TsigAlgorithm
  /** Of the key, in base64. Left out: a random one. */
  readonly secret?: string
}

export interface Knot extends Program {
  readonly address: string
  readonly port: number
  /** The key that may update every zone. `secret` is base64. */
  readonly key: { readonly keyName: string; readonly algorithm: TsigAlgorithm; readonly secret: string }
  /** The values of a TXT record, sorted. */
  txt(name: string): Promise<string[]>
  /** Adds or removes one value with `knotc`, as the endpoint of a DNS webhook would. Calls run one after the other. */
  change(action: 'add' | 'remove', name: string, type: string, value: string): Promise<void>
}

export async function startKnot(owner: Owner, options: KnotOptions): Promise<Knot> {
  const { address = '127.0.0.1', port = await freePort(), algorithm = 'hmac-sha256' } = options
  const directory = scratchDirectory(owner)
  const key = { keyName: 'acme-key', algorithm, secret: options.secret ?? randomBytes(32).toString('base64') }
  const zones = Object.keys(options.zones)
  for (const [zone, lines] of Object.entries(options.zones)) {
    const head = [`$ORIGIN ${zone}.`, '$TTL 1', '@ SOA ns hostmaster 1 60 60 600 1', '@ NS ns', `ns A ${address}`]
    writeFileSync(join(directory, `${zone}.zone`), [...head, ...lines, ''].join('\n'))
  }
  const file = join(directory, 'knot.conf')
  writeFileSync(
    file,
    `server:
  rundir: ${directory}
  listen: ${address}@${port}
  udp-workers: 1
  tcp-workers: 1
  background-workers: 1
log:
  - target: stderr
    any: info
database:
  storage: ${directory}
key:
  - id: ${key.keyName}
    algorithm: ${algorithm}
    secret: ${key.secret}
acl:
  - id: update
    key: ${key.keyName}
    action: update
template:
  - id: default
    storage: ${directory}
    acl: update
    zonefile-sync: -1
    journal-content: none
zone:
${zones.map((zone) => `  - domain: ${zone}\n`).join('')}`,
  )
  const program = startProgram(owner, 'knotd', ['--config', file])
  const resolver = new Resolver({ timeout: 1000, tries: 3 })
  resolver.setServers([`${address}:${port}`])
  await program.until('knot serves its zones', async () => {
    await Promise.all(zones.map((zone) => resolver.resolveSoa(zone)))
    return program.output().includes('control, binding')
  })

  const txt: Knot['txt'] = async (name) => {
    // A new resolver each time, because a resolver caches responses.
    const uncached = new Resolver({ timeout: 1000, tries: 3 })
    uncached.setServers(resolver.getServers())
    const records = await uncached.resolveTxt(name).catch((error: NodeJS.ErrnoException) => {
      if (error.code === 'ENOTFOUND' || error.code === 'ENODATA') return []
      throw error
    })
    return records.map((parts) => parts.join('')).toSorted()
  }

  const knotc = (...args: string[]): Promise<unknown> =>
    promisify(execFile)(findProgram('knotc') ?? 'knotc', ['--socket', join(directory, 'knot.sock'), '--', ...args])
  let last: Promise<unknown> = Promise.resolve()
  const change: Knot['change'] = (action, name, type, value) => {
    const zone = zones.filter((one) => `.${name}`.endsWith(`.${one}`)).toSorted((a, b) => b.length - a.length)[0] ?? ''
    const done = last.then(async () => {
      await knotc('zone-begin', zone)
      try {
        if (action === 'add') await knotc('zone-set', zone, `${name}.`, '1', type, value)
        else await knotc('zone-unset', zone, `${name}.`, type, value)
      } catch (error) {
        // Adding a value twice and removing a missing one are not errors.
        if (!/exists|no such/.test(JSON.stringify(error))) throw error
      } finally {
        await knotc('zone-commit', zone)
      }
    })
    last = done.catch(() => undefined)
    return done
  }
  return { ...program, address, port, key, txt, change }
}
