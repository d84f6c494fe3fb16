/** Extracts the displayed fields of certificates and revocation lists. */
import { X509Certificate, type KeyObject } from 'node:crypto'
import { isFull, listsOf, withoutFullList } from '../../base/x509/crl.ts'
import { readSvid } from '../../base/x509/svid.ts'
import type { CertificateFacts } from './schemas.ts'

export type { CertificateFacts }

/** One block of a PEM text (RFC 7468). */
export interface PemBlock {
  readonly label: string
  readonly text: string
}

/** The most names that are displayed for one certificate. */
const maxNames = 100
const maxTextLength = 300

/**
 * All blocks in order; text around them is left out. Blocks may touch each other, be indented, or have lost their line
 * ends. One pass, whatever the text.
 */
export function pemBlocks(text: string): PemBlock[] {
  const blocks: PemBlock[] = []
  let label = ''
  let begun = -1
  for (const { 0: marker, 1: word, 2: name = '', index } of text.matchAll(
    /-----(BEGIN|END) ([A-Z0-9 #]{1,40})-----/g,
  )) {
    if (word === 'BEGIN') {
      label = name
      begun = index + marker.length
    } else if (begun >= 0 && name === label) {
      blocks.push({
        label,
        text: `-----BEGIN ${label}-----\n${bodyOf(text.slice(begun, index))}\n-----END ${label}-----\n`,
      })
      begun = -1
    }
  }
  return blocks
}

/** With the line ends that OpenSSL expects. A traditional encrypted key has two header lines (RFC 1421 §4.6.1). */
function bodyOf(saved: string): string {
  // The usual case, which must be quick for a revocation list of several megabytes.
  if (!/[^A-Za-z0-9+/=\r\n]/.test(saved)) {
    const plain = saved.replaceAll('\r', '\n').trim()
    return plain.includes('\n\n') ? plain.replaceAll(/\n\n+/g, '\n') : plain
  }
  const body = saved.replaceAll(/\\[rn]/g, '\n').trim()
  const [head = '', cipher] = /^Proc-Type: *4, *ENCRYPTED\s+DEK-Info: *(\S+)\s+/.exec(body) ?? []
  const lines = body.slice(head.length).split(/\s+/).join('\n')
  return cipher === undefined ? lines : `Proc-Type: 4,ENCRYPTED\nDEK-Info: ${cipher}\n\n${lines}`
}

/** The certificates of a PEM text that was validated on upload. */
export function certificatesOf(pem: string): X509Certificate[] {
  return pemBlocks(pem)
    .filter(({ label }) => label === 'CERTIFICATE')
    .map(({ text }) => new X509Certificate(text))
}

/** The DER of the OID of embedded Certificate Transparency timestamps (RFC 6962 §3.3), which public CAs add. */
const timestampsOid = Buffer.from('060a2b06010401d679020402', 'hex')

export const isFromPublicCa = (chain: string): boolean =>
  Buffer.from(derOf(pemBlocks(chain)[0]!.text)).includes(timestampsOid)

export function factsOf(certificate: X509Certificate): CertificateFacts {
  const names = alternativeNames(certificate.subjectAltName)
  return {
    subject: nameText(shownSubject(certificate, names[0])),
    issuer: nameText(certificate.issuer),
    names,
    notBeforeEpochMs: certificate.validFromDate.getTime(),
    notAfterEpochMs: certificate.validToDate.getTime(),
    fingerprint: certificate.fingerprint256.replaceAll(':', '').toLowerCase(),
    serialNumber: certificate.serialNumber.toLowerCase(),
    keyType: keyTypeOf(certificate.publicKey),
  }
}

/** Without a CN, the first name leads. A CA's subject is compared with issuers, so it stays as it is. */
function shownSubject(
  { subject = '', issuer, ca, raw }: X509Certificate,
  firstName: string | undefined,
): string | undefined {
  if (subject === '') return readSvid(raw).id ?? firstName
  return ca || subject === issuer || /^CN=/m.test(subject) ? subject : `${firstName ?? ''}\n${subject}`
}

const curves: Readonly<Record<string, string>> = { prime256v1: 'P-256', secp384r1: 'P-384', secp521r1: 'P-521' }

export function keyTypeOf(key: KeyObject): string {
  const details = key.asymmetricKeyDetails ?? {}
  switch (key.asymmetricKeyType) {
    case 'rsa':
    case 'rsa-pss':
      return `RSA ${details.modulusLength ?? ''}`.trim()
    case 'ec':
      return `EC ${curves[details.namedCurve ?? ''] ?? details.namedCurve ?? ''}`.trim()
    case 'ed25519':
      return 'Ed25519'
    default:
      return key.asymmetricKeyType ?? 'unknown'
  }
}

interface ListPeriod {
  readonly thisUpdateEpochMs: number
  readonly nextUpdateEpochMs: number
}

/** The period of the first CA that is left without a current full list. Undefined if no list has a next update. */
export function revocationPeriodOf(revocations: string): ListPeriod | undefined {
  const lists = listsOf(revocations)
  // Earlier releases stored a delta list without its full list. It was never valid, so it counts as expired.
  const [alone] = withoutFullList(lists)
  if (alone !== undefined)
    return { thisUpdateEpochMs: alone.thisUpdateEpochMs, nextUpdateEpochMs: alone.thisUpdateEpochMs }
  const byEnd = lists
    .filter(isFull)
    .map(({ issuer, scope, thisUpdateEpochMs, nextUpdateEpochMs = Infinity }) => ({
      series: issuer + scope.key,
      thisUpdateEpochMs,
      nextUpdateEpochMs,
    }))
    .sort((a, b) => Math.sign(a.nextUpdateEpochMs - b.nextUpdateEpochMs) || 0)
  const latest = new Map(byEnd.map((list) => [list.series, list]))
  return byEnd.find((list) => latest.get(list.series) === list && list.nextUpdateEpochMs < Infinity)
}

/** The bytes of one PEM block. */
export function derOf(pem: string): Uint8Array {
  return new Uint8Array(Buffer.from(pem.replaceAll(/-----[^-]+-----/g, ''), 'base64'))
}

/** `2027-01-31`, in UTC. */
export function day(epochMs: number): string {
  return new Date(epochMs).toISOString().slice(0, 10)
}

/** `CN=a\nO=b` as `CN=a, O=b`, without control characters. */
function nameText(name: string | undefined): string {
  const text = (name ?? '')
    .split('\n')
    .filter((part) => part !== '')
    .join(', ')
    .replaceAll(/\p{Cc}/gu, '\ufffd')
  return text.length <= maxTextLength ? text : `${text.slice(0, maxTextLength - 1)}…`
}

/** The text of OpenSSL: `DNS:a, IP Address:192.0.2.1, DNS:"odd, one"`. */
function alternativeNames(text: string | undefined, most = maxNames): string[] {
  const names: string[] = []
  for (const [, name] of (text ?? '').matchAll(/(?:^|, )(?:DNS|IP Address):((?:"(?:[^"\\]|\\.)*")|[^,]*)/g)) {
    if (names.length < most && name !== undefined) names.push(name.slice(0, maxTextLength))
  }
  return names
}

/** Every name and address that a certificate is for, in lower case. */
export function hostNamesOf(certificate: X509Certificate): ReadonlySet<string> {
  return new Set(alternativeNames(certificate.subjectAltName, Infinity).map((name) => name.toLowerCase()))
}
