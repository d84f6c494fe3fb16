/** Reads revocation lists (RFC 5280 §5) without decoding their entries, and finds the authority that issued one. */
import type { X509Certificate } from 'node:crypto'
import { certificatesMessages } from '../../../messages/en/certificates.ts'
import type { Message } from '../../../messages/message.ts'
import { hexOf, inside, readDer, readTime, tags, type DerValue } from '../../base/x509/der.ts'
import { derOf } from './facts.ts'
import { blocksOf } from './forms.ts'
import { isSignedWith, isSupported, type Signed } from '../../base/x509/signature.ts'

export interface RevocationList extends Signed {
  /** Issuer name, comparable with that of `identityOf`. */
  readonly issuer: string
  /** Authority key identifier, hexadecimal; undefined: the list has none. */
  readonly keyId: string | undefined
  readonly thisUpdateEpochMs: number
  readonly nextUpdateEpochMs: number | undefined
  /** CRL number; 0: the list has none. */
  readonly number: bigint
  /** False for a delta list, one with a limited scope, and one with another critical extension. */
  readonly isComplete: boolean
}

/** How a revocation list refers to an authority. */
export interface Identity {
  readonly name: string
  readonly keyId: string | undefined
}

const oidSubjectKeyId = '551d0e'
const oidAuthorityKeyId = '551d23'
const oidListNumber = '551d14'
/** Delta CRL indicator and issuing distribution point. */
const partialOids: ReadonlySet<string> = new Set(['551d1b', '551d1c'])
const bmpString = 0x1e
const teletexString = 0x14

/** The lists of a PEM text, each with the label that OpenSSL expects. Some tools write `CRL` for `X509 CRL`. */
export function revocationBlocks(text: string): string[] {
  return blocksOf(text)
    .filter(({ label }) => label === 'X509 CRL' || label === 'CRL')
    .map((block) => block.text.replaceAll(/^-----(BEGIN|END) CRL-----$/gm, '-----$1 X509 CRL-----'))
}

/** One PEM block; undefined when it is not a revocation list. */
export function readRevocationList(pem: string): RevocationList | undefined {
  const [data, algorithm, signature] = inside(readDer(derOf(pem))?.[0], tags.sequence) ?? []
  // TBSCertList: version (optional), signature, issuer, thisUpdate, then optional nextUpdate, entries and extensions.
  const fields = inside(data, tags.sequence) ?? []
  const at = fields[0]?.tag === tags.integer ? 2 : 1
  const thisUpdateEpochMs = readTime(fields[at + 1])
  if (data === undefined || algorithm === undefined || signature === undefined) return undefined
  if (thisUpdateEpochMs === undefined) return undefined
  const extensions = fields.find(({ tag }) => tag === 0xa0)
  const authorityKeyId = extensionOf(extensions, oidAuthorityKeyId)
  const number = extensionOf(extensions, oidListNumber)
  const keyId = inside(authorityKeyId, tags.sequence)?.find(({ tag }) => tag === 0x80)
  return {
    data,
    algorithm,
    signature,
    issuer: canonicalName(fields[at]),
    keyId: keyId && hexOf(keyId),
    thisUpdateEpochMs,
    nextUpdateEpochMs: readTime(fields[at + 2]),
    number: BigInt(`0x0${number === undefined ? '' : hexOf(number)}`),
    isComplete: extensionsIn(extensions).every(
      ([id, flag]) =>
        id !== undefined && !partialOids.has(hexOf(id)) && !(flag?.tag === tags.boolean && flag.content[0]),
    ),
  }
}

export function identityOf(certificate: X509Certificate): Identity {
  const fields = inside(inside(readDer(certificate.raw)?.[0], tags.sequence)?.[0], tags.sequence) ?? []
  const keyId = extensionOf(
    fields.find(({ tag }) => tag === 0xa3),
    oidSubjectKeyId,
  )
  return { name: canonicalName(fields[fields[0]?.tag === 0xa0 ? 5 : 4]), keyId: keyId && hexOf(keyId) }
}

/** Whether a handshake would choose this list for the authority. The signature is not checked. */
export function isListOf(list: RevocationList, { name, keyId }: Identity): boolean {
  return list.issuer === name && (list.keyId === undefined || keyId === undefined || list.keyId === keyId)
}

/** What is wrong with each of the PEM blocks that is unreadable or that none of the authorities has signed. */
export function revocationFaults(blocks: readonly string[], authorities: readonly X509Certificate[]): Message[] {
  const signers = authorities.map((authority) => ({ identity: identityOf(authority), key: authority.publicKey }))
  return blocks.flatMap((block, at) => {
    const list = readRevocationList(block)
    if (list === undefined) return [certificatesMessages.unreadableList({ position: at + 1 })]
    if (!isSupported(list.algorithm)) return [certificatesMessages.listAlgorithm({ position: at + 1 })]
    // The authority that the list names goes first: there may be 200 of them, each with its list.
    const named = signers.filter(({ identity }) => isListOf(list, identity))
    const isSigned = [...named, ...signers].some(({ key }) => isSignedWith(list, key))
    return isSigned ? [] : [certificatesMessages.listSigner({ position: at + 1 })]
  })
}

function extensionsIn(wrapper: DerValue | undefined): DerValue[][] {
  const extensions = inside(wrapper && readDer(wrapper.content)?.[0], tags.sequence) ?? []
  return extensions.map((extension) => inside(extension, tags.sequence) ?? [])
}

/** The value of an extension; `wrapper` is the tagged field that holds all extensions. */
function extensionOf(wrapper: DerValue | undefined, oid: string): DerValue | undefined {
  for (const parts of extensionsIn(wrapper)) {
    if (parts[0] !== undefined && hexOf(parts[0]) === oid) return readDer(parts.at(-1)!.content)?.[0]
  }
  return undefined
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
