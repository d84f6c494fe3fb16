/** The forms in which certificates, keys and revocation lists come (PEM, DER as base64, P7B), as plain PEM blocks. */
import { hexOf, inside, readDer, tags, type DerValue } from '../../base/x509/der.ts'
import { derOf, pemBlocks, type PemBlock } from './facts.ts'

/** RFC 2315 §14. */
const oidSignedData = '2a864886f70d010702'
/** `certificates [0]` and `crls [1]` of SignedData (RFC 2315 §9.1); [0] is also the content of a ContentInfo. */
const context0 = 0xa0
const context1 = 0xa1
/** PKCS#7 is BER, and streaming encoders write indefinite lengths. */
const berDepth = 8
/** Microsoft's certificate services label a P7B as a certificate. */
const mayBeBundle: ReadonlySet<string> = new Set(['PKCS7', 'CMS', 'PKCS #7 SIGNED DATA', 'CERTIFICATE'])

/** The blocks of a PEM text, or of base64 without PEM lines, with P7B bundles unpacked. Nothing is validated. */
export function blocksOf(text: string): PemBlock[] {
  const blocks = pemBlocks(text)
  if (blocks.length > 0) {
    return blocks.flatMap((block) => {
      if (block.label === 'X509 CERTIFICATE') return blockOf('CERTIFICATE', derOf(block.text))
      return (mayBeBundle.has(block.label) ? unpack(readDer(derOf(block.text), berDepth)?.[0]) : undefined) ?? block
    })
  }
  if (/[^A-Za-z0-9+/=\s]/.test(text)) return []
  return (readDer(Buffer.from(text, 'base64'), berDepth) ?? []).flatMap((value) => {
    // Everything but a bundle must be DER.
    const label = labelOf(readDer(value.whole)?.[0])
    return unpack(value) ?? (label === undefined ? [] : blockOf(label, value.whole))
  })
}

export function blockOf(label: string, der: Uint8Array): PemBlock {
  const base64 = Buffer.from(der).toString('base64')
  const lines: string[] = []
  for (let at = 0; at < base64.length; at += 64) lines.push(base64.slice(at, at + 64))
  return { label, text: `-----BEGIN ${label}-----\n${lines.join('\n')}\n-----END ${label}-----\n` }
}

/** Undefined: the value is no PKCS#7 SignedData. */
function unpack(value: DerValue | undefined): PemBlock[] | undefined {
  const [type, content] = inside(value, tags.sequence, berDepth) ?? []
  if (type?.tag !== tags.oid || hexOf(type) !== oidSignedData) return undefined
  const fields = inside(inside(content, context0, berDepth)?.[0], tags.sequence, berDepth) ?? []
  const all = (tag: number, label: string): PemBlock[] =>
    fields.flatMap((field) => inside(field, tag) ?? []).map(({ whole }) => blockOf(label, whole))
  return [...all(context0, 'CERTIFICATE'), ...all(context1, 'X509 CRL')]
}

/** By the types of the first fields (RFC 5280 §4.1, §5.1; RFC 5958; RFC 8017 A.1.2; RFC 5915; RFC 7292 §4). */
function labelOf(value: DerValue | undefined): string | undefined {
  const [first, second] = inside(value, tags.sequence) ?? []
  if (first === undefined || second === undefined) return undefined
  if (first.tag === tags.integer) {
    if (second.tag === tags.sequence) return hexOf(first) === '03' ? 'PKCS12' : 'PRIVATE KEY'
    return second.tag === tags.integer ? 'RSA PRIVATE KEY' : 'EC PRIVATE KEY'
  }
  if (first.tag !== tags.sequence) return undefined
  if (second.tag === tags.octetString) return 'ENCRYPTED PRIVATE KEY'
  const hasTime = inside(first, tags.sequence)?.some(({ tag }) => tag === tags.utcTime || tag === tags.generalizedTime)
  return hasTime === true ? 'X509 CRL' : 'CERTIFICATE'
}
