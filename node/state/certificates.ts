/**
 * Stores the cluster's certificates and the key for TLS session tickets, as opaque data. The proposing node has checked
 * their content. Private keys are ciphertext that this folder cannot decrypt (`../traffic/certificates/seal.ts`).
 */
import { auditMessages, lines } from '../../messages/en/audit.ts'
import { clusterMessages } from '../../messages/en/cluster.ts'
import type { Message } from '../../messages/message.ts'
import { sha256Hex } from '../config/values/sha256.ts'
import { stateLimits } from './bounded.ts'
import { Fields } from './codec/fields.ts'
import { FormatError } from './codec/msgpack.ts'
import type { CertificateContent, Command, StoredCertificate, StoredTicketKeys, Applied } from './types.ts'
import { done, storedAt, verdict } from './audit-content.ts'

/** The cluster command level (replication format version, see `level.ts`) that introduced certificates. */
export const certificateLevel = 2
/** The cluster command level (replication format version) from which a certificate's previous version is kept. */
const replacedLevel = 3

/** The cluster command level from which revocation lists have a limit of their own, and delta lists are applied. */
export const largeListsLevel = 10

/** The limits on the number and total size of certificates, which depend on the cluster's command level. */
export function certificateLimitsAt(level: number): { readonly count: number; readonly bytes: number } {
  if (level < 6) return { count: 2000, bytes: 16 * 1024 * 1024 }
  return { count: stateLimits.certificates, bytes: stateLimits.certificatesBytes }
}

/** The cluster command level from which an entry records that it has brought back its previous version. */
const returnsLevel = 11

/** The size limit of an encrypted private key or TLS ticket key. Real keys are far smaller. */
const maxSealedBytes = 32 * 1024
/** Certificate names follow the same rule as names in the configuration document. */
const namePattern = /^[a-z0-9]([a-z0-9-]{0,61}[a-z0-9])?$/

/** Holds the certificates. Its entries and lists are immutable, so callers can detect changes by identity. */
export class CertificateStore {
  readonly #entries = new Map<string, StoredCertificate>()
  /** The previous version of each certificate, by name, in the order of replacement. */
  readonly #replaced = new Map<string, StoredCertificate>()
  readonly #digests: WeakMap<StoredCertificate, string>
  #bytes = 0
  #replacedBytes = 0
  #list: readonly StoredCertificate[] | undefined

  constructor(digests = new WeakMap<StoredCertificate, string>()) {
    this.#digests = digests
  }

  get(name: string): StoredCertificate | undefined {
    return this.#entries.get(name)
  }

  /** A copy on which changes can be tried and then discarded. */
  copy(): CertificateStore {
    const copy = new CertificateStore(this.#digests)
    for (const stored of this.#entries.values()) copy.put(stored)
    for (const stored of this.#replaced.values()) copy.keep(stored)
    return copy
  }

  /** The previous version of a certificate. */
  replaced(name: string): StoredCertificate | undefined {
    return this.#replaced.get(name)
  }

  /** All previous versions in the order of replacement, which is part of the state. */
  get allReplaced(): readonly StoredCertificate[] {
    return [...this.#replaced.values()]
  }

  /** All certificates, sorted by name. Returns the same array until something changes. */
  get list(): readonly StoredCertificate[] {
    this.#list ??= [...this.#entries.values()].toSorted((a, b) => (a.name < b.name ? -1 : 1))
    return this.#list
  }

  /** Why the certificate cannot be stored, or undefined. */
  refusal(content: CertificateContent, level: number): Message | undefined {
    const limits = certificateLimitsAt(level)
    const bytes = bytesOf(content)
    const known = this.#entries.get(content.name)
    if (known !== undefined && known.kind !== content.kind)
      return clusterMessages.certificateKindChanged({
        name: content.name,
        kind: kindNames[known.kind],
        other: kindNames[content.kind],
      })
    if (known === undefined && this.#entries.size >= limits.count)
      return clusterMessages.tooManyCertificates({ max: limits.count })
    const tooLarge = sizeProblem(content, level)
    if (tooLarge !== undefined) return tooLarge
    const total = this.#bytes - (known === undefined ? 0 : bytesOf(known)) + bytes
    if (total > limits.bytes) return clusterMessages.certificatesTooLarge({ bytes: total, max: limits.bytes })
    return undefined
  }

  put(stored: StoredCertificate): void {
    this.#hash(stored)
    this.#bytes += bytesOf(stored) - bytesOfAny(this.#entries.get(stored.name))
    this.#entries.set(stored.name, stored)
    this.#list &&= withEntry(this.#list, stored)
  }

  /** Stores a certificate and keeps its previous version. `level` is the cluster's command level. */
  replace(stored: StoredCertificate, level: number): void {
    const known = this.#entries.get(stored.name)
    const isReturn = hasSamePem(stored, known) ? known?.isReturn : hasSamePem(stored, this.#replaced.get(stored.name))
    this.put(level >= returnsLevel && isReturn ? { ...stored, isReturn } : stored)
    // Uploading the same certificate again, even with other OCSP settings, must not overwrite the previous version.
    if (level >= replacedLevel && known !== undefined && !isSameCertificate(known, stored)) this.keep(known)
  }

  /**
   * Keeps a certificate's previous version for rollback. These have their own size limit, above which the oldest are
   * dropped, so that they never block a renewal.
   */
  keep(stored: StoredCertificate): void {
    this.#hash(stored)
    this.#forget(stored.name)
    this.#replaced.set(stored.name, stored)
    this.#replacedBytes += bytesOf(stored)
    for (const name of this.#replaced.keys()) {
      if (this.#replacedBytes <= stateLimits.replacedCertificatesBytes) return
      this.#forget(name)
    }
  }

  /** Removes a certificate and its previous version. */
  remove(name: string): void {
    this.#bytes -= bytesOfAny(this.#entries.get(name))
    this.#entries.delete(name)
    this.#list = undefined
    this.#forget(name)
  }

  #forget(name: string): void {
    this.#replacedBytes -= bytesOfAny(this.#replaced.get(name))
    this.#replaced.delete(name)
  }

  /** The cached hashes of all certificates and previous versions. */
  digest(): readonly string[] {
    return [...this.list, ...this.#replaced.values()].map((stored) => this.#digests.get(stored)!)
  }

  /** Hashes each entry on arrival, so that the first `digest` after a start does not hash thousands at once. */
  #hash(stored: StoredCertificate): void {
    if (this.#digests.has(stored)) return
    const text = JSON.stringify(stored, (_key, value: unknown) => (value instanceof Uint8Array ? hex(value) : value))
    this.#digests.set(stored, sha256Hex(text))
  }
}

type CertificateCommand = Extract<
  Command,
  {
    kind:
      | 'certificate-put'
      | 'certificate-remove'
      | 'certificate-rollback'
      | 'ocsp-put'
      | 'revocations-put'
      | 'ticket-keys'
  }
>
interface Parts {
  readonly level: number
  readonly certificates: CertificateStore
  ticketKeys: StoredTicketKeys | undefined
}
/** Applies a certificate, OCSP or ticket key command at a Raft log index. A rejected command changes nothing. */
export function applyCertificateCommand(parts: Parts, command: CertificateCommand, index: number): Applied {
  const { certificates, ticketKeys } = parts
  if (command.kind === 'ticket-keys') {
    const generation = ticketKeys?.generation ?? 0
    if (command.expectGeneration !== generation)
      return changed(clusterMessages.ticketKeysChanged({ generation, expected: command.expectGeneration }))
    parts.ticketKeys = { generation: generation + 1, sealed: command.sealed, index, atEpochMs: command.atEpochMs }
    return done('tls.ticket-keys', auditMessages.ticketKeys({ generation: generation + 1 }))
  }
  const name = command.kind === 'certificate-put' ? command.certificate.name : command.name
  const known = certificates.get(name)
  if (command.expect !== undefined && command.expect !== (known?.index ?? 0)) {
    return changed(
      known === undefined ? clusterMessages.certificateGone({ name }) : clusterMessages.certificateReplaced({ name }),
    )
  }
  if (command.kind === 'certificate-put') {
    const refusal = certificates.refusal(command.certificate, parts.level)
    if (refusal !== undefined) return verdict('invalid', refusal)
    certificates.replace({ ...command.certificate, index, atEpochMs: command.atEpochMs }, parts.level)
    const params = { kind: kindNames[command.certificate.kind], name }
    const what =
      known === undefined ? auditMessages.certificateAdded(params) : auditMessages.certificateReplaced(params)
    return done('certificate.put', lines([what, storedAt(command, 'summary')]))
  }
  if (known === undefined) return verdict('not-found', clusterMessages.noCertificate({ name }))
  if (command.kind === 'certificate-remove') {
    certificates.remove(name)
    return done('certificate.remove', auditMessages.certificateRemoved({ kind: kindNames[known.kind], name }))
  }
  if (command.kind === 'certificate-rollback') {
    const before = certificates.replaced(name)
    if (before === undefined) return verdict('not-found', clusterMessages.noEarlierCertificate({ name }))
    const refusal = certificates.refusal(before, parts.level)
    if (refusal !== undefined) return verdict('invalid', refusal)
    certificates.replace({ ...before, index, atEpochMs: command.atEpochMs }, parts.level)
    return done(
      'certificate.rollback',
      lines([auditMessages.certificateRolledBack({ kind: kindNames[known.kind], name }), storedAt(command, 'summary')]),
    )
  }
  // A refresh keeps the entry's version and its previous one, and is not audited.
  const fresh =
    command.kind === 'ocsp-put'
      ? known.kind === 'key-pair' && { ...known, ocspResponse: command.response }
      : known.kind === 'authority' && { ...known, revocations: command.revocations }
  if (fresh === false) return verdict('invalid', clusterMessages.certificateKind({ name, kind: kindNames[known.kind] }))
  const refusal = certificates.refusal(fresh, parts.level)
  if (refusal !== undefined) return verdict('invalid', refusal)
  certificates.put(fresh)
  return { code: 'ok', detail: '' }
}

function changed(detail: Message): Applied {
  return verdict('certificate-changed', detail)
}

const kindNames = { 'key-pair': auditMessages.keyPair(), authority: auditMessages.authority() }

/** The size that counts against the limits. PEM text is ASCII, so one character is one byte. */
export function bytesOf(content: CertificateContent): number {
  return content.kind === 'key-pair'
    ? content.chain.length + content.sealedKey.length + content.ocspResponse.length
    : content.certificates.length + content.revocations.length
}

function bytesOfAny(content: CertificateContent | undefined): number {
  return content === undefined ? 0 : bytesOf(content)
}

const pemOf = (content: CertificateContent): string =>
  content.kind === 'key-pair' ? content.chain : content.certificates

const hasSamePem = (one: CertificateContent, other: CertificateContent | undefined): boolean =>
  other !== undefined && pemOf(one) === pemOf(other)

/** Compares two certificates, ignoring OCSP data and the encrypted private key, whose ciphertext differs each time. */
export function isSameCertificate(one: CertificateContent, other: CertificateContent): boolean {
  if (one.kind === 'key-pair') return other.kind === 'key-pair' && one.chain === other.chain
  return other.kind === 'authority' && one.certificates === other.certificates && one.revocations === other.revocations
}

/** Why a certificate is too large, or undefined. Check it before proposing, as nodes cannot decode an oversized one. */
export function sizeProblem(content: CertificateContent, level: number = certificateLevel): Message | undefined {
  const listBytes = content.kind === 'authority' && level >= largeListsLevel ? content.revocations.length : 0
  if (listBytes > stateLimits.revocationsBytes)
    return clusterMessages.certificateTooLarge({ bytes: listBytes, max: stateLimits.revocationsBytes })
  const bytes = bytesOf(content) - listBytes
  if (bytes > stateLimits.certificateBytes)
    return clusterMessages.certificateTooLarge({ bytes, max: stateLimits.certificateBytes })
  if (content.kind === 'key-pair' && content.sealedKey.length > maxSealedBytes)
    return clusterMessages.keyTooLarge({ bytes: content.sealedKey.length, max: maxSealedBytes })
  return undefined
}

/** Throws `FormatError`. */
function readPem(
  fields: Fields,
  key: string,
  minLength: number,
  maxLength: number = stateLimits.certificateBytes,
): string {
  const text = fields.text(key, maxLength, minLength)
  // ASCII only, so that lengths are byte counts on every node.
  if (!/^[\n\r\t\x20-\x7e]*$/.test(text)) throw new FormatError(`certificate: ${key} is not ASCII`)
  return text
}

/** `level`: that of the command. Throws `FormatError`. */
export function readRevocations(fields: Fields, level: number): string {
  const { certificateBytes, revocationsBytes } = stateLimits
  return readPem(fields, 'revocations', 0, level < largeListsLevel ? certificateBytes : revocationsBytes)
}

/** Reads a certificate from a command of this level, or from a snapshot or backup. Throws `FormatError`. */
export function readCertificate(fields: Fields, level: number = largeListsLevel): CertificateContent {
  const name = fields.text('name', 63, 1)
  if (!namePattern.test(name)) throw new FormatError('certificate: the name is not one')
  const kind = fields.choice('kind', ['key-pair', 'authority'])
  if (kind === 'authority')
    return { kind, name, certificates: readPem(fields, 'certificates', 1), revocations: readRevocations(fields, level) }
  return {
    kind,
    name,
    chain: readPem(fields, 'chain', 1),
    sealedKey: fields.bytes('sealedKey', maxSealedBytes, 1),
    ocspResponse: fields.bytes('ocspResponse', stateLimits.certificateBytes),
    ocspFetch: fields.flag('ocspFetch'),
  }
}

/** Reads a certificate from a snapshot. Throws `FormatError`. */
export function readStoredCertificate(fields: Fields): StoredCertificate {
  return {
    ...readCertificate(fields),
    index: fields.number('index'),
    atEpochMs: fields.number('atEpochMs'),
    ...(fields.any('isReturn') === true && { isReturn: true }),
  }
}

/** Reads an encrypted TLS session ticket key. Throws `FormatError`. */
export function readSealed(fields: Fields): Uint8Array {
  return fields.bytes('sealed', maxSealedBytes, 1)
}

/** Reads the ticket key from a snapshot. Throws `FormatError`. */
export function readStoredTicketKeys(fields: Fields): StoredTicketKeys {
  return {
    generation: fields.number('generation'),
    sealed: readSealed(fields),
    index: fields.number('index'),
    atEpochMs: fields.number('atEpochMs'),
  }
}

/** Reads the optional `expect` field: the certificate version that a command must find. Absent: any version. */
export function readExpectation(fields: Fields): { readonly expect?: number } {
  return (fields.any('expect') ?? undefined) === undefined ? {} : { expect: fields.number('expect') }
}

/** A copy of a sorted list, with the entry added or replaced. */
function withEntry(list: readonly StoredCertificate[], stored: StoredCertificate): StoredCertificate[] {
  const at = list.findLastIndex(({ name }) => name < stored.name) + 1
  return list.toSpliced(at, list[at]?.name === stored.name ? 1 : 0, stored)
}

function hex(bytes: Uint8Array): string {
  return Buffer.from(bytes).toString('hex')
}
