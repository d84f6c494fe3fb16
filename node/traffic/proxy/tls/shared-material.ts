/** Turns the TLS material into updates for the workers: only what changed, with the PEM texts in shared memory. */
import { createHash } from 'node:crypto'
import type { Steps } from '../../../base/slices/steps.ts'
import { summariesOf } from '../../../base/x509/summary.ts'
import type { AuthorityMaterial, KeyPairMaterial, TlsMaterial } from './material.ts'

export interface SharedKeyPair {
  readonly name: string
  /** A hash of the chain and the key. */
  readonly fingerprint: string
  /** Undefined: the certificate has no readable subjectAltName extension. */
  readonly hosts: readonly string[] | undefined
  /** As in `KeyPairMaterial`. */
  readonly directory?: string | undefined
  readonly notBeforeEpochMs: number
  readonly notAfterEpochMs: number
  /** The chain, the key and the OCSP response. */
  readonly bytes: SharedArrayBuffer
  readonly keyStart: number
  readonly ocspStart: number
}

export interface SharedAuthority extends AuthorityMaterial {
  /** A hash of the certificates and the revocation lists. */
  readonly fingerprint: string
}

/** By name; undefined removes the entry. */
export type Changes<Entry> = readonly (readonly [string, Entry | undefined])[]

/** What is left out stays as it is. */
export interface TlsUpdate {
  readonly keyPairs?: Changes<SharedKeyPair>
  readonly authorities?: Changes<SharedAuthority>
  readonly ticketKeys?: Uint8Array
}

const maxChangesPerUpdate = 100

export class SharedMaterial {
  readonly #keyPairs = new SharedEntries(shareKeyPair, isSameKeyPair)
  readonly #authorities = new SharedEntries(shareAuthority, isSameAuthority)
  readonly #ownTicketKeys: Uint8Array
  #ticketKeys: Uint8Array

  /** @param ownTicketKeys used while the material has none */
  constructor(ownTicketKeys: Uint8Array) {
    this.#ownTicketKeys = ownTicketKeys
    this.#ticketKeys = ownTicketKeys
  }

  /** Everything, for a new worker. */
  snapshot(): TlsUpdate {
    return { keyPairs: this.#keyPairs.all(), authorities: this.#authorities.all(), ticketKeys: this.#ticketKeys }
  }

  /** When each key pair becomes valid, and when it expires. */
  validityEpochsMs(): number[] {
    return this.#keyPairs.all().flatMap(([, pair]) => [pair!.notBeforeEpochMs, pair!.notAfterEpochMs])
  }

  /** Sends the differences from the previous material. Only one call may run at a time. */
  *update(material: TlsMaterial, send: (update: TlsUpdate) => void): Steps {
    yield* this.#keyPairs.update(material.keyPairs, (keyPairs) => send({ keyPairs }))
    yield* this.#authorities.update(material.authorities, (authorities) => send({ authorities }))
    const ticketKeys = material.ticketKeys ?? this.#ownTicketKeys
    if (!isSameBytes(ticketKeys, this.#ticketKeys)) send({ ticketKeys })
    this.#ticketKeys = ticketKeys
  }
}

class SharedEntries<Source extends { readonly name: string }, Entry> {
  readonly #known = new Map<string, { source: Source; readonly entry: Entry }>()
  readonly #share: (source: Source) => Entry
  readonly #isSame: (a: Source, b: Source) => boolean

  constructor(share: (source: Source) => Entry, isSame: (a: Source, b: Source) => boolean) {
    this.#share = share
    this.#isSame = isSame
  }

  all(): Changes<Entry> {
    return Array.from(this.#known, ([name, { entry }]) => [name, entry])
  }

  *update(sources: readonly Source[], send: (changes: Changes<Entry>) => void): Steps {
    const changes: [string, Entry | undefined][] = []
    const removed = new Set(this.#known.keys())
    for (const source of sources) {
      removed.delete(source.name)
      const known = this.#known.get(source.name)
      if (known !== undefined && this.#isSame(known.source, source)) {
        known.source = source
        continue
      }
      const entry = this.#share(source)
      this.#known.set(source.name, { source, entry })
      if (changes.push([source.name, entry]) === maxChangesPerUpdate) send(changes.splice(0))
      yield
    }
    for (const name of removed) {
      this.#known.delete(name)
      changes.push([name, undefined])
    }
    if (changes.length > 0) send(changes)
  }
}

function shareKeyPair({ name, chain, key, ocspResponse, directory }: KeyPairMaterial): SharedKeyPair {
  const keyStart = Buffer.byteLength(chain)
  const ocspStart = keyStart + Buffer.byteLength(key)
  const bytes = new SharedArrayBuffer(ocspStart + (ocspResponse?.length ?? 0))
  const view = Buffer.from(bytes)
  view.write(chain)
  view.write(key, keyStart)
  view.set(ocspResponse ?? [], ocspStart)
  const [leaf] = summariesOf(chain)
  const { dnsNames: hosts, notBeforeEpochMs = 0, notAfterEpochMs = Infinity } = leaf ?? {}
  const fingerprint = hash([chain, key])
  return { name, fingerprint, hosts, directory, notBeforeEpochMs, notAfterEpochMs, bytes, keyStart, ocspStart }
}

export function shareAuthority(authority: AuthorityMaterial): SharedAuthority {
  const { name, certificates, revocations, isRefreshed = false } = authority
  return {
    name,
    certificates,
    revocations,
    isRefreshed,
    fingerprint: hash([certificates, revocations, String(isRefreshed)]),
  }
}

function isSameKeyPair(a: KeyPairMaterial, b: KeyPairMaterial): boolean {
  return a.chain === b.chain && a.key === b.key && isSameBytes(a.ocspResponse, b.ocspResponse)
}

function isSameAuthority(a: AuthorityMaterial, b: AuthorityMaterial): boolean {
  return a.certificates === b.certificates && a.revocations === b.revocations && a.isRefreshed === b.isRefreshed
}

function isSameBytes(a: Uint8Array | undefined, b: Uint8Array | undefined): boolean {
  return a === b || (a !== undefined && b !== undefined && Buffer.compare(a, b) === 0)
}

/** The chain and the key, as options of `createSecureContext`. */
export function pemOf({ bytes, keyStart, ocspStart }: SharedKeyPair): { cert: string; key: string } {
  const view = Buffer.from(bytes)
  return { cert: view.toString('utf8', 0, keyStart), key: view.toString('utf8', keyStart, ocspStart) }
}

export function ocspResponseOf({ bytes, ocspStart }: SharedKeyPair): Buffer | undefined {
  return ocspStart === bytes.byteLength ? undefined : Buffer.from(bytes, ocspStart)
}

/** SHA-256 of a list of texts, in hexadecimal. */
export function hash(parts: readonly string[]): string {
  const sum = createHash('sha256')
  for (const part of parts) sum.update(`${part.length} `).update(part)
  return sum.digest('hex')
}
