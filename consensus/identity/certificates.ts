/**
 * The cluster's certificate authority, using EC P-256 throughout. A node's certificate is its client and server
 * certificate for mutual TLS between nodes, and also the server certificate of its API and console.
 *
 * The X.509 library is large, so this module is imported only to issue a certificate, never by the control process.
 */
import 'reflect-metadata'
import { Buffer } from 'node:buffer'
import { createPrivateKey, randomBytes, webcrypto, X509Certificate } from 'node:crypto'
import * as x509 from '@peculiar/x509'
import type { Peer } from '../core/types.ts'
import { alternativeNames } from './names.ts'
import { authorityPrefix, originalOf, originalPrefix } from '../transport/trust.ts'

const algorithm = { name: 'ECDSA', namedCurve: 'P-256', hash: 'SHA-256' } as const
const dayMs = 86_400_000
/** Of the CA. A member's certificate has the CA's dates, so the clock of the issuing node does not matter. */
const lifetimeMs = 3653 * dayMs
/** Certificates are backdated by this much, to allow for clock skew between machines. */
const skewMs = dayMs

export interface CertificateAuthority {
  readonly certificatePem: string
  /** PKCS#8 PEM. */
  readonly keyPem: string
}

x509.cryptoProvider.set(crypto)

export async function createAuthority(clusterId: string, nowMs: number = Date.now()): Promise<CertificateAuthority> {
  const keys = await crypto.subtle.generateKey(algorithm, true, ['sign', 'verify'])
  const certificate = await x509.X509CertificateGenerator.createSelfSigned({
    serialNumber: serialNumber(),
    name: [{ CN: [authorityPrefix + clusterId] }, { O: ['Haechi'] }],
    notBefore: new Date(nowMs - skewMs),
    notAfter: new Date(nowMs + lifetimeMs),
    signingAlgorithm: algorithm,
    keys,
    extensions: [
      new x509.BasicConstraintsExtension(true, 0, true),
      new x509.KeyUsagesExtension(x509.KeyUsageFlags.keyCertSign | x509.KeyUsageFlags.cRLSign, true),
      await x509.SubjectKeyIdentifierExtension.create(keys.publicKey),
    ],
  })
  return { certificatePem: `${certificate.toString('pem')}\n`, keyPem: await privatePem(keys.privateKey) }
}

/**
 * A new CA certificate (PEM) with the same key and subject. Its validity period contains the old one, so a renewal with
 * a wrong clock invalidates nothing.
 */
export async function renewAuthority(authority: CertificateAuthority, nowMs: number): Promise<string> {
  const ca = new x509.X509Certificate(authority.certificatePem)
  const certificate = await x509.X509CertificateGenerator.create({
    serialNumber: serialNumber(),
    subject: ca.subjectName,
    issuer: ca.subjectName,
    notBefore: new Date(Math.min(nowMs - skewMs, ca.notBefore.getTime())),
    notAfter: new Date(Math.max(nowMs + lifetimeMs, ca.notAfter.getTime() + 1000)),
    signingAlgorithm: algorithm,
    publicKey: ca.publicKey,
    signingKey: await signingKeyOf(authority),
    extensions: [
      ...ca.extensions.filter((extension) => !(extension instanceof x509.SubjectAlternativeNameExtension)),
      new x509.SubjectAlternativeNameExtension([originalName(authority.certificatePem)]),
    ],
  })
  return `${certificate.toString('pem')}\n`
}

/** Creates a key and a signing request for it. The name in the request is informational; the signer ignores it. */
export async function createRequest(id: string): Promise<{ readonly csrPem: string; readonly keyPem: string }> {
  const keys = await crypto.subtle.generateKey(algorithm, true, ['sign', 'verify'])
  const csr = await x509.Pkcs10CertificateRequestGenerator.create({
    name: [{ CN: [id] }],
    keys,
    signingAlgorithm: algorithm,
  })
  return { csrPem: `${csr.toString('pem')}\n`, keyPem: await privatePem(keys.privateKey) }
}

/**
 * Issues a certificate for the key in the request. The names come from `peer`, never from the request. Throws if the
 * request is malformed, has another key type, or is not signed by its own key.
 */
export async function issue(authority: CertificateAuthority, csrPem: string, peer: Peer): Promise<string> {
  let csr: x509.Pkcs10CertificateRequest
  try {
    csr = new x509.Pkcs10CertificateRequest(csrPem)
  } catch {
    throw new Error('the certificate signing request is malformed')
  }
  const key = csr.publicKey.algorithm as { name: string; namedCurve?: string }
  if (key.name !== 'ECDSA' || key.namedCurve !== 'P-256')
    throw new Error('the certificate signing request is not for an EC P-256 key')
  let proven = false
  try {
    proven = await csr.verify()
  } catch {
    proven = false
  }
  if (!proven) throw new Error('the certificate signing request is not signed by its own key')
  return sign(authority, csr.publicKey, peer, [])
}

/** Renews a member's certificate, with the CA's dates and `peer`'s addresses. The key and pinned fingerprint stay. */
export function reissue(authority: CertificateAuthority, certificatePem: string, peer: Peer): Promise<string> {
  return sign(authority, new x509.X509Certificate(certificatePem).publicKey, peer, [originalName(certificatePem)])
}

async function sign(
  authority: CertificateAuthority,
  key: x509.PublicKey,
  peer: Peer,
  moreNames: readonly x509.JsonGeneralName[],
): Promise<string> {
  const publicKey = await key.export()
  const ca = new x509.X509Certificate(authority.certificatePem)
  const signingKey = await signingKeyOf(authority)
  const certificate = await x509.X509CertificateGenerator.create({
    serialNumber: serialNumber(),
    subject: [{ CN: [peer.id] }, { O: ['Haechi'] }],
    issuer: ca.subjectName.toJSON(),
    notBefore: ca.notBefore,
    notAfter: ca.notAfter,
    signingAlgorithm: algorithm,
    publicKey,
    signingKey,
    extensions: [
      new x509.BasicConstraintsExtension(false, undefined, true),
      new x509.KeyUsagesExtension(x509.KeyUsageFlags.digitalSignature, true),
      new x509.ExtendedKeyUsageExtension([x509.ExtendedKeyUsage.serverAuth, x509.ExtendedKeyUsage.clientAuth]),
      new x509.SubjectAlternativeNameExtension([...alternativeNames(peer), ...moreNames]),
      await x509.SubjectKeyIdentifierExtension.create(publicKey),
      await x509.AuthorityKeyIdentifierExtension.create(ca),
    ],
  })
  return `${certificate.toString('pem')}\n`
}

function originalName(certificatePem: string): x509.JsonGeneralName {
  const { raw } = originalOf(new X509Certificate(certificatePem))
  return { type: 'url', value: originalPrefix + raw.toString('base64url') }
}

function signingKeyOf({ keyPem }: CertificateAuthority): ReturnType<typeof crypto.subtle.importKey> {
  const pkcs8 = createPrivateKey(keyPem).export({ type: 'pkcs8', format: 'der' })
  return crypto.subtle.importKey('pkcs8', pkcs8, algorithm, false, ['sign'])
}

function serialNumber(): string {
  const bytes = randomBytes(16)
  // The serial number must be positive; the second bit keeps it at full length (RFC 5280 §4.1.2.2).
  bytes[0] = (bytes[0]! & 0x3f) | 0x40
  return bytes.toString('hex')
}

async function privatePem(key: webcrypto.CryptoKey): Promise<string> {
  const der = Buffer.from(await webcrypto.subtle.exportKey('pkcs8', key))
  return createPrivateKey({ key: der, type: 'pkcs8', format: 'der' }).export({ type: 'pkcs8', format: 'pem' }) as string
}
