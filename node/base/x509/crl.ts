/** Reads revocation lists (RFC 5280 §5) without decoding their entries, and finds the CA that issued one. */
import type { X509Certificate } from 'node:crypto'
import { hexOf, inside, readDer, readTime, tags, type DerValue } from './der.ts'
import { isSignedWith, type Signed } from './signature.ts'

export interface RevocationList extends Signed {
  readonly pem: string
  /** Issuer name, comparable with that of `identityOf`. */
  readonly issuer: string
  /** Authority key identifier, hexadecimal; undefined: the list has none. */
  readonly keyId: string | undefined
  readonly thisUpdateEpochMs: number
  readonly nextUpdateEpochMs: number | undefined
  /** Microsoft's Next CRL Publish: when the CA will issue the next list. */
  readonly nextPublishEpochMs: number | undefined
  /** CRL number; 0: the list has none. */
  readonly number: bigint
  /** Only for a delta list: the number of the oldest full list that it extends. */
  readonly baseNumber: bigint | undefined
  /** Whether the CA publishes delta lists for this one (Freshest CRL). */
  readonly announcesDeltas: boolean
  readonly scope: Scope
  /** False for an indirect list, one for some reasons only, and one with an unknown critical extension. */
  readonly isSupported: boolean
  /** The content of `revokedCertificates`. */
  readonly entries: Uint8Array
}

/** The issuing distribution point (§5.2.5), which limits the certificates that a list covers. */
interface Scope {
  /** Equal for equal scopes; empty: all certificates of the CA. */
  readonly key: string
  /** A certificate must name one of these distribution points. Empty: it need not. */
  readonly names: readonly string[]
  readonly only: 'users' | 'cas' | undefined
}

/** How a revocation list refers to a CA. */
export interface Identity {
  readonly name: string
  readonly keyId: string | undefined
}

const oids = {
  subjectKeyId: '551d0e',
  listNumber: '551d14',
  deltaIndicator: '551d1b',
  issuingPoint: '551d1c',
  distributionPoints: '551d1f',
  authorityKeyId: '551d23',
  freshestList: '551d2e',
  nextPublish: '2b0601040182371504',
  stepProvisioner: '2b0601040182a464c6284001',
} as const
const mayBeCritical: ReadonlySet<string> = new Set([oids.deltaIndicator, oids.issuingPoint, oids.authorityKeyId])
const bmpString = 0x1e
const teletexString = 0x14
const directoryName = 0xa4

/** Longer lets a revoked client in for longer after a CA has stopped; shorter refuses clients of a slow CA. */
const maxGraceMs = 15 * 60_000

/** How long a list that refreshes from a URL is still used after its `nextUpdate`. Some CAs publish only then. */
export function graceMsOf(list: Pick<RevocationList, 'thisUpdateEpochMs' | 'nextUpdateEpochMs'>): number {
  const { thisUpdateEpochMs, nextUpdateEpochMs = Infinity } = list
  return Math.max(0, Math.min(maxGraceMs, (nextUpdateEpochMs - thisUpdateEpochMs) / 10))
}

/** One PEM block; undefined when it is not a revocation list. */
export function readRevocationList(pem: string): RevocationList | undefined {
  const der = Buffer.from(pem.slice(pem.indexOf('CRL-----') + 8, pem.lastIndexOf('-----END')), 'base64')
  const [data, algorithm, signature] = inside(readDer(der)?.[0], tags.sequence) ?? []
  // TBSCertList: version (optional), signature, issuer, thisUpdate, then optional nextUpdate, entries and extensions.
  const fields = inside(data, tags.sequence) ?? []
  const at = fields[0]?.tag === tags.integer ? 2 : 1
  const thisUpdateEpochMs = readTime(fields[at + 1])
  if (data === undefined || algorithm === undefined || signature === undefined) return undefined
  if (thisUpdateEpochMs === undefined) return undefined
  const extensions = extensionsIn(fields.find(({ tag }) => tag === 0xa0))
  const valueOf = (oid: string): DerValue | undefined => extensions.get(oid)?.value
  const numberOf = (oid: string): bigint => BigInt(`0x0${valueOf(oid) === undefined ? '' : hexOf(valueOf(oid)!)}`)
  const keyId = inside(valueOf(oids.authorityKeyId), tags.sequence)?.find(({ tag }) => tag === 0x80)
  const scope = extensions.has(oids.issuingPoint) ? readScope(valueOf(oids.issuingPoint)) : wholeScope
  return {
    pem,
    data,
    algorithm,
    signature,
    issuer: canonicalName(fields[at]),
    keyId: keyId && hexOf(keyId),
    thisUpdateEpochMs,
    nextUpdateEpochMs: fields[at + 2]?.tag === tags.sequence ? undefined : readTime(fields[at + 2]),
    nextPublishEpochMs: readTime(valueOf(oids.nextPublish)),
    number: numberOf(oids.listNumber),
    baseNumber: extensions.has(oids.deltaIndicator) ? numberOf(oids.deltaIndicator) : undefined,
    announcesDeltas: extensions.has(oids.freshestList),
    scope: scope ?? wholeScope,
    isSupported:
      scope !== undefined && [...extensions].every(([oid, { isCritical }]) => !isCritical || mayBeCritical.has(oid)),
    entries: fields.slice(at + 2).find(({ tag }) => tag === tags.sequence)?.content ?? new Uint8Array(),
  }
}

/** A change has many readers within a moment, and decoding a large list takes each of them milliseconds. */
const recent = new Map<string, readonly RevocationList[]>()
const minCachedLength = 256 * 1024
const cachedMs = 5000

/** The readable lists of a PEM text in the form in which it is stored. */
export function listsOf(text: string): readonly RevocationList[] {
  const known = recent.get(text)
  if (known !== undefined) return known
  const lists: RevocationList[] = []
  const last = '-----END X509 CRL-----'
  for (let start, end = 0; (start = text.indexOf('-----BEGIN X509 CRL-----', end)) >= 0;) {
    end = text.indexOf(last, start)
    if (end < 0) break
    end += last.length
    const list = readRevocationList(text[end] === '\n' ? text.slice(start, end + 1) : `${text.slice(start, end)}\n`)
    if (list !== undefined) lists.push(list)
  }
  if (text.length < minCachedLength) return lists
  recent.set(text, lists)
  setTimeout(() => recent.delete(text), cachedMs).unref()
  return lists
}

const wholeScope: Scope = { key: '', names: [], only: undefined }

/** Undefined: it is malformed, or limits the list in a way that is not supported. */
function readScope(point: DerValue | undefined): Scope | undefined {
  const fields = inside(point, tags.sequence)?.filter(({ tag, content }) => tag === 0xa0 || content[0] !== 0)
  if (fields === undefined || fields.some(({ tag }) => tag !== 0xa0 && tag !== 0x81 && tag !== 0x82)) return undefined
  const has = (wanted: number): boolean => fields.some(({ tag }) => tag === wanted)
  const names = fullNamesOf(fields[0])
  if ((has(0xa0) && names.length === 0) || (has(0x81) && has(0x82))) return undefined
  const only = has(0x81) ? 'users' : has(0x82) ? 'cas' : undefined
  return fields.length === 0 ? wholeScope : { key: JSON.stringify([only, names]), names, only }
}

/** The names in the field `distributionPoint`. A URL stands for itself. */
function fullNamesOf(field: DerValue | undefined): string[] {
  return (inside(inside(field, 0xa0)?.[0], 0xa0) ?? []).map((name) =>
    name.tag === directoryName
      ? canonicalName(inside(name, directoryName)?.[0])
      : Buffer.from(name.content).toString('latin1'),
  )
}

/** What a check for revocation needs of a certificate. */
export interface Subject {
  readonly serial: Uint8Array
  readonly issuer: string
  readonly isCa: boolean
  /** The names of its CRL distribution points. */
  readonly points: readonly string[]
  /** step-ca has issued it without a distribution point. That CA has one list for all its certificates. */
  readonly matchesAnyPoint: boolean
}

export function subjectOf(certificate: X509Certificate): Subject {
  const { fields, extensions } = partsOf(certificate)
  const issuer = canonicalName(fields[2])
  const points = inside(extensions.get(oids.distributionPoints)?.value, tags.sequence) ?? []
  return {
    serial: fields[0]?.content ?? new Uint8Array(),
    issuer,
    isCa: certificate.ca,
    // The issuer's name is a distribution point of every certificate (§6.3.3).
    points: [issuer, ...points.flatMap((point) => fullNamesOf(inside(point, tags.sequence)?.[0]))],
    matchesAnyPoint: extensions.has(oids.stepProvisioner) && !extensions.has(oids.distributionPoints),
  }
}

/** Whether a list of the certificate's CA says anything about this certificate. */
export function covers({ scope: { only, names } }: RevocationList, subject: Subject): boolean {
  if (only === (subject.isCa ? 'users' : 'cas')) return false
  return names.length === 0 || subject.matchesAnyPoint || names.some((name) => subject.points.includes(name))
}

export function identityOf(certificate: X509Certificate): Identity {
  const { fields, extensions } = partsOf(certificate)
  const keyId = extensions.get(oids.subjectKeyId)?.value
  return { name: canonicalName(fields[4]), keyId: keyId && hexOf(keyId) }
}

/** Whether the list names this CA. The signature is not checked. */
export function isListOf(list: RevocationList, { name, keyId }: Identity): boolean {
  return list.issuer === name && (list.keyId === undefined || keyId === undefined || list.keyId === keyId)
}

const signers = new WeakMap<RevocationList, Set<string>>()

/** Whether the list names this CA and has its signature. */
export function isIssuedBy(list: RevocationList, ca: X509Certificate, identity: Identity = identityOf(ca)): boolean {
  if (!isListOf(list, identity)) return false
  const known = signers.get(list) ?? new Set<string>()
  if (!known.has(ca.fingerprint256) && !isSignedWith(list, ca.publicKey)) return false
  signers.set(list, known.add(ca.fingerprint256))
  return true
}

export const isDelta = (list: RevocationList): boolean => list.baseNumber !== undefined

/** Whether the list alone can show that a certificate is not revoked. */
export const isFull = (list: RevocationList): boolean => list.isSupported && !isDelta(list)

/** Equal for the lists that replace each other. */
export const seriesOf = (list: RevocationList): string =>
  JSON.stringify([list.issuer, list.keyId, list.scope.key, isDelta(list)])

export const isOlder = (list: RevocationList, other: RevocationList): boolean =>
  list.thisUpdateEpochMs === other.thisUpdateEpochMs
    ? list.number < other.number
    : list.thisUpdateEpochMs < other.thisUpdateEpochMs

/** Whether a delta list has every change since a full list of its CA, so that the two may be combined (§5.2.4). */
export const extendsList = (delta: RevocationList, full: RevocationList): boolean =>
  delta.scope.key === full.scope.key && delta.baseNumber! <= full.number

/** Whether a delta list starts from a newer full list than any in `lists`. Earlier revocations are in neither. */
export function isAheadOf(delta: RevocationList, lists: readonly RevocationList[]): boolean {
  const ca = { name: delta.issuer, keyId: delta.keyId }
  const full = lists.filter((one) => isFull(one) && isListOf(one, ca) && one.scope.key === delta.scope.key)
  return isDelta(delta) && full.length > 0 && !full.some((one) => extendsList(delta, one))
}

/** The delta lists and unsupported lists whose CA has no full list. Its certificates are all refused. */
export function withoutFullList(lists: readonly RevocationList[]): RevocationList[] {
  const full = lists.filter(isFull)
  return lists.filter(
    (list) => !isFull(list) && !full.some((one) => isListOf(one, { name: list.issuer, keyId: list.keyId })),
  )
}

interface Extension {
  readonly isCritical: boolean
  readonly value: DerValue | undefined
}

/** The fields of a TBSCertificate from the serial number on, and its extensions. */
function partsOf({ raw }: X509Certificate): { fields: DerValue[]; extensions: Map<string, Extension> } {
  const fields = inside(inside(readDer(raw)?.[0], tags.sequence)?.[0], tags.sequence) ?? []
  return {
    fields: fields[0]?.tag === 0xa0 ? fields.slice(1) : fields,
    extensions: extensionsIn(fields.find(({ tag }) => tag === 0xa3)),
  }
}

/** By OID; `wrapper` is the tagged field that holds all extensions. */
function extensionsIn(wrapper: DerValue | undefined): Map<string, Extension> {
  const extensions = new Map<string, Extension>()
  for (const extension of inside(wrapper && readDer(wrapper.content)?.[0], tags.sequence) ?? []) {
    const [id, flag, value = flag] = inside(extension, tags.sequence) ?? []
    const isCritical = id === undefined || (flag?.tag === tags.boolean && flag.content[0] !== 0)
    extensions.set(id === undefined ? '' : hexOf(id), { isCritical, value: value && readDer(value.content)?.[0] })
  }
  return extensions
}

/** Names match whatever their string types, case and spacing (RFC 5280 §7.1). */
function canonicalName(name: DerValue | undefined): string {
  const attributeOf = (attribute: DerValue): string => {
    const [type, value] = inside(attribute, tags.sequence) ?? []
    if (type === undefined || value === undefined) return ''
    const encoding = value.tag === bmpString ? 'utf-16be' : value.tag === teletexString ? 'latin1' : 'utf-8'
    return `${hexOf(type)}=${new TextDecoder(encoding).decode(value.content).trim().replaceAll(/\s+/g, ' ')}`
  }
  const parts = (inside(name, tags.sequence) ?? []).map((part) => (inside(part, tags.set) ?? []).map(attributeOf))
  return JSON.stringify(parts.map((part) => part.map((text) => text.toLowerCase()).sort()))
}
