/**
 * Takes in what an operator brings: PEM texts or a PKCS#12 file, checked so that what is stored works. Runs in a thread of its
 * own (`import.ts`), because a passphrase can be made to take long. What is wrong is told with the field of the request.
 */
import { createPrivateKey, createPublicKey, X509Certificate, type KeyObject } from 'node:crypto'
import { createSecureContext } from 'node:tls'
import { authorityWarnings } from './authority-warnings.ts'
import { day, factsOf, keyTypeOf } from './facts.ts'
import { blocksOf } from './forms.ts'
import { fromPem, isIssuer, leafOf, orderChain, pemOf, reasonOf, Refused, x509Of, type Parts } from './parts.ts'
import { readPkcs12 } from './pkcs12.ts'
import { revocationBlocks, revocationFaults } from './revocation-list.ts'

/** A fault of the input: JSON pointer of the field, and what is wrong with it. */
export interface Fault {
  readonly field: string
  readonly message: string
}

export interface KeyPairInput {
  readonly kind: 'key-pair'
  /** PEM: the certificate and its intermediates in any order; the key may be among them. */
  readonly certificate?: string
  /** PEM: PKCS#8 (also encrypted), PKCS#1 or SEC 1. */
  readonly key?: string
  readonly passphrase?: string
  /** Base64 of a PKCS#12 file (RFC 7292) with certificate and key. */
  readonly pkcs12?: string
}

export interface AuthorityInput {
  readonly kind: 'authority'
  readonly certificates: string
  readonly revocations?: string
}

export type ReadInput = (KeyPairInput | AuthorityInput) & {
  /** Wall clock, milliseconds since the epoch. */
  readonly nowEpochMs: number
}

export type ReadResult =
  | {
      readonly ok: true
      /** PEM: certificate then intermediates, and the key as PKCS#8 without encryption; or the authority's two texts. */
      readonly value:
        | { readonly kind: 'key-pair'; readonly chain: string; readonly key: string }
        | { readonly kind: 'authority'; readonly certificates: string; readonly revocations: string }
      /** What an operator should know and may intend, a sentence each. */
      readonly warnings: readonly string[]
    }
  | { readonly ok: false; readonly faults: readonly Fault[] }

const maxAuthorities = 200
const minRsaBits = 2048
const knownCurves: ReadonlySet<string> = new Set(['prime256v1', 'secp384r1', 'secp521r1'])
/** OpenSSL checks no signature with more, and each handshake would take seconds. */
const maxRsaBits = 16_384

export async function readCertificate(input: ReadInput): Promise<ReadResult> {
  try {
    return input.kind === 'authority' ? readAuthority(input) : readKeyPair(input)
  } catch (error) {
    if (error instanceof Refused) return { ok: false, faults: [{ field: error.field, message: error.message }] }
    throw error
  }
}

// — key pairs —

function readKeyPair(input: KeyPairInput & { readonly nowEpochMs: number }): ReadResult {
  const { certificates, key, field, keyField } = input.pkcs12 === undefined ? fromPem(input) : fromPkcs12(input)
  checkKey(key, keyField)
  const leaf = leafOf(certificates, key, keyField)
  const warnings: string[] = []
  const chain = chainFrom(leaf, certificates, warnings)
  checkTimes(chain, input.nowEpochMs, field, warnings)
  if (leaf.ca) warnings.push('The certificate is one of a certificate authority: clients may refuse it.')
  if (factsOf(leaf).names.length === 0)
    warnings.push('The certificate names no host (subjectAltName): clients refuse it.')
  const text = pemOf(chain)
  const keyText = key.export({ type: 'pkcs8', format: 'pem' }) as string
  try {
    // The last word: what OpenSSL does not take could not be served.
    createSecureContext({ cert: text, key: keyText })
  } catch (error) {
    throw new Refused(field, `cannot be used for TLS: ${reasonOf(error)}`)
  }
  return { ok: true, value: { kind: 'key-pair', chain: text, key: keyText }, warnings }
}

function fromPkcs12({ pkcs12 = '', passphrase, certificate, key }: KeyPairInput): Parts {
  if (certificate !== undefined || key !== undefined)
    throw new Refused('/pkcs12', 'cannot be given together with certificate or key')
  if (!/^[A-Za-z0-9+/\s]+={0,2}\s*$/.test(pkcs12)) throw new Refused('/pkcs12', 'is not base64')
  const read = readPkcs12(Buffer.from(pkcs12, 'base64'), passphrase ?? '')
  if (!read.ok) throw new Refused(read.passphrase ? '/passphrase' : '/pkcs12', read.message)
  if (read.certificates.length === 0) throw new Refused('/pkcs12', 'holds no certificate')
  if (read.keys.length !== 1) throw new Refused('/pkcs12', `holds ${read.keys.length} private keys; expected one`)
  let certificates: X509Certificate[]
  try {
    certificates = read.certificates.map((der) => new X509Certificate(der))
  } catch (error) {
    throw new Refused('/pkcs12', `holds a certificate that cannot be read: ${reasonOf(error)}`)
  }
  try {
    const found = createPrivateKey({ key: Buffer.from(read.keys[0]!), type: 'pkcs8', format: 'der' })
    return { certificates, key: found, field: '/pkcs12', keyField: '/pkcs12' }
  } catch (error) {
    throw new Refused('/pkcs12', `holds a private key that cannot be read: ${reasonOf(error)}`)
  }
}

function checkKey(key: KeyObject, field: string): void {
  const { modulusLength = 0, namedCurve = '' } = key.asymmetricKeyDetails ?? {}
  switch (key.asymmetricKeyType) {
    case 'rsa':
      if (modulusLength < minRsaBits)
        throw new Refused(field, `holds an RSA key of ${modulusLength} bits; at least ${minRsaBits} are needed`)
      if (modulusLength > maxRsaBits)
        throw new Refused(field, `holds an RSA key of ${modulusLength} bits; at most ${maxRsaBits} are taken`)
      return
    case 'ec':
      if (!knownCurves.has(namedCurve))
        throw new Refused(field, `holds a key of the curve ${namedCurve}; P-256, P-384 and P-521 are taken`)
      return
    case 'ed25519':
      return
    default:
      throw new Refused(
        field,
        `holds a key of the type ${keyTypeOf(createPublicKey(key))}; RSA, EC and Ed25519 are taken`,
      )
  }
}

function chainFrom(leaf: X509Certificate, given: readonly X509Certificate[], warnings: string[]): X509Certificate[] {
  const { chain, rest, inOrder } = orderChain(leaf, given)
  if (!inOrder) warnings.push('The certificates were put in order, the one of the key first.')
  for (const certificate of rest)
    warnings.push(`${factsOf(certificate).subject} was left out: it is no part of the chain.`)
  if (isIssuer(leaf, leaf))
    warnings.push('The certificate is signed by itself: clients trust it only when they were told to.')
  else if (chain.length === 1)
    warnings.push(
      `There is no certificate of the issuer (${factsOf(leaf).issuer}): clients that do not have it refuse the connection.`,
    )
  return chain
}

function checkTimes(chain: readonly X509Certificate[], nowEpochMs: number, field: string, warnings: string[]): void {
  for (const [at, certificate] of chain.entries()) {
    const { subject, notBeforeEpochMs, notAfterEpochMs } = factsOf(certificate)
    if (notAfterEpochMs < nowEpochMs)
      throw new Refused(
        field,
        `${at === 0 ? 'the certificate' : 'the intermediate certificate'} ${subject} has expired on ${day(notAfterEpochMs)}`,
      )
    if (notBeforeEpochMs > nowEpochMs) warnings.push(`${subject} is not valid before ${day(notBeforeEpochMs)}.`)
  }
}

// — authorities —

function readAuthority(input: AuthorityInput & { readonly nowEpochMs: number }): ReadResult {
  const seen = new Map<string, X509Certificate>()
  for (const certificate of x509Of(blocksOf(input.certificates), '/certificates', maxAuthorities)) {
    seen.set(certificate.fingerprint256, certificate)
  }
  const certificates = [...seen.values()]
  for (const certificate of certificates) {
    const { subject } = factsOf(certificate)
    if (!certificate.ca) throw new Refused('/certificates', `${subject} is not the certificate of an authority`)
  }
  if (certificates.every((certificate) => certificate.validToDate.getTime() < input.nowEpochMs))
    throw new Refused('/certificates', 'have all expired')
  const lists = revocationBlocks(input.revocations ?? '')
  if ((input.revocations ?? '').trim() !== '' && lists.length === 0)
    throw new Refused('/revocations', 'holds no PEM block of a revocation list (-----BEGIN X509 CRL-----)')
  for (const [at, list] of lists.entries()) {
    try {
      // OpenSSL reads the entries, as it will for each listener.
      createSecureContext({ ca: certificates[0]!.toString(), crl: list })
    } catch (error) {
      throw new Refused('/revocations', `list ${at + 1} cannot be read: ${reasonOf(error)}`)
    }
  }
  const [fault] = revocationFaults(lists, certificates)
  if (fault !== undefined) throw new Refused('/revocations', fault)
  const value = { kind: 'authority', certificates: pemOf(certificates), revocations: lists.join('') } as const
  return { ok: true, value, warnings: authorityWarnings(value, input.nowEpochMs) }
}
