/**
 * Reads the fields that a node needs of every certificate (RFC 5280 §4.1). `X509Certificate` also decodes the public
 * key, which costs several times as much. Nothing is verified here.
 */
import { inside, readDer, readTime, tags, type DerValue } from './der.ts'

export interface CertificateSummary {
  readonly der: Buffer
  readonly notBeforeEpochMs: number
  readonly notAfterEpochMs: number
  /** In lower case. Undefined without the subjectAltName extension. */
  readonly dnsNames: readonly string[] | undefined
  /** Whether it has the extension that can name an OCSP responder. */
  readonly hasAuthorityInfoAccess: boolean
}

const versionTag = 0xa0
const extensionsTag = 0xa3
const dnsNameTag = 0x82
export const subjectAltName = Buffer.from('551d11', 'hex')
const authorityInfoAccess = Buffer.from('2b06010505070101', 'hex')

/** Each certificate of a PEM text in order; undefined for one that cannot be read. */
export function* summariesOf(pem: string): Generator<CertificateSummary | undefined> {
  for (const [, base64] of pem.matchAll(/-----BEGIN CERTIFICATE-----([^-]+)-/g))
    yield summaryOf(Buffer.from(base64!, 'base64'))
}

export function summaryOf(der: Buffer): CertificateSummary | undefined {
  const fields = fieldsOf(der)
  const [notBeforeEpochMs, notAfterEpochMs] = itemsOf(fields[fields[0]?.tag === versionTag ? 4 : 3]).map(readTime)
  if (notBeforeEpochMs === undefined || notAfterEpochMs === undefined) return undefined
  const extension = extensionsOf(der, fields)
  const names = inside(extension(subjectAltName), tags.sequence)
  return {
    der,
    notBeforeEpochMs,
    notAfterEpochMs,
    dnsNames: names
      ?.filter(({ tag, content }) => tag === dnsNameTag && content.length > 0)
      .map(({ content }) => Buffer.from(content).toString('latin1').toLowerCase()),
    hasAuthorityInfoAccess: extension(authorityInfoAccess) !== undefined,
  }
}

/** Finds the value of an extension by the bytes of its OID. */
export type Extensions = (oid: Buffer) => DerValue | undefined

export function extensionsOf(der: Uint8Array, fields: readonly DerValue[] = fieldsOf(der)): Extensions {
  const extensions = itemsOf(inside(fields.at(-1), extensionsTag)?.[0]).map(itemsOf)
  return (oid) =>
    inside(extensions.find(([id]) => id !== undefined && oid.equals(id.content))?.at(-1), tags.octetString)?.[0]
}

/** The fields of the TBSCertificate. */
function fieldsOf(der: Uint8Array): DerValue[] {
  const [certificate] = readDer(new Uint8Array(der.buffer, der.byteOffset, der.length)) ?? []
  return itemsOf(itemsOf(certificate)[0])
}

function itemsOf(sequence: DerValue | undefined): DerValue[] {
  return inside(sequence, tags.sequence) ?? []
}
