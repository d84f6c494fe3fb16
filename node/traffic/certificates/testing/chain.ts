/** For tests: certificate chains of any key type, like those of public CAs. */
import 'reflect-metadata'
import { createPublicKey, KeyObject, randomBytes } from 'node:crypto'
import * as x509 from '@peculiar/x509'

x509.cryptoProvider.set(crypto)

const algorithms = {
  ec: { name: 'ECDSA', namedCurve: 'P-256', hash: 'SHA-256' },
  rsa: { name: 'RSASSA-PKCS1-v1_5', hash: 'SHA-256', modulusLength: 2048, publicExponent: new Uint8Array([1, 0, 1]) },
  rsa1024: {
    name: 'RSASSA-PKCS1-v1_5',
    hash: 'SHA-256',
    modulusLength: 1024,
    publicExponent: new Uint8Array([1, 0, 1]),
  },
  ed25519: { name: 'Ed25519' },
} as const
export type KeyType = keyof typeof algorithms
export const dayMs = 86_400_000

/** `CryptoKeyPair` of the global `crypto`, whose type depends on whether the DOM's types are loaded. */
type KeyPair = Record<'publicKey' | 'privateKey', Awaited<ReturnType<typeof crypto.subtle.importKey>>>

export interface MadeCertificate {
  readonly certificate: x509.X509Certificate
  readonly keys: KeyPair
  readonly type: KeyType
  /** PEM, with a line end. */
  readonly pem: string
  readonly key: KeyObject
  /** PKCS#8 PEM. */
  readonly keyPem: string
}

export interface MakeOptions {
  readonly type?: KeyType
  readonly issuer?: MadeCertificate
  readonly ca?: boolean
  readonly names?: readonly string[]
  /** From now; defaults: yesterday and in 90 days. */
  readonly fromDays?: number
  readonly days?: number
  /** URL of its OCSP responder. */
  readonly ocsp?: string
  readonly extensions?: readonly x509.Extension[]
  /** The certificate is for this private key, as for a signing request, instead of the returned one. */
  readonly forKeyPem?: string
}

export async function makeCertificate(commonName: string, options: MakeOptions = {}): Promise<MadeCertificate> {
  const type = options.type ?? 'ec'
  const keys = (await crypto.subtle.generateKey(algorithms[type], true, ['sign', 'verify'])) as KeyPair
  const { issuer, ca = false, names = [], forKeyPem } = options
  const certificate = await x509.X509CertificateGenerator.create({
    serialNumber: `40${randomBytes(10).toString('hex')}`,
    subject: [{ CN: [commonName] }],
    issuer: issuer === undefined ? [{ CN: [commonName] }] : issuer.certificate.subjectName.toJSON(),
    notBefore: new Date(Date.now() + (options.fromDays ?? -1) * dayMs),
    notAfter: new Date(Date.now() + (options.days ?? 90) * dayMs),
    signingAlgorithm: algorithms[issuer?.type ?? type],
    publicKey: forKeyPem ? createPublicKey(forKeyPem).export({ type: 'spki', format: 'der' }) : keys.publicKey,
    signingKey: (issuer?.keys ?? keys).privateKey,
    extensions: [
      new x509.BasicConstraintsExtension(ca, undefined, true),
      ...(names.length === 0
        ? []
        : [
            new x509.SubjectAlternativeNameExtension(
              names.map((value) => ({ type: /^[\d.]+$/.test(value) ? ('ip' as const) : ('dns' as const), value })),
            ),
          ]),
      ...(options.ocsp === undefined ? [] : [new x509.AuthorityInfoAccessExtension({ ocsp: options.ocsp })]),
      ...(options.extensions ?? []),
      await x509.SubjectKeyIdentifierExtension.create(keys.publicKey),
    ],
  })
  const key = KeyObject.from(keys.privateKey)
  return {
    certificate,
    keys,
    type,
    pem: `${certificate.toString('pem')}\n`,
    key,
    keyPem: key.export({ type: 'pkcs8', format: 'pem' }) as string,
  }
}

/** A revocation list of `issuer`, as PEM. */
export async function makeRevocations(
  issuer: MadeCertificate,
  revoked: readonly MadeCertificate[],
  days = 7,
  fromDays = -10,
): Promise<string> {
  const list = await x509.X509CrlGenerator.create({
    issuer: issuer.certificate.subjectName.toJSON(),
    thisUpdate: new Date(Date.now() + fromDays * dayMs),
    nextUpdate: new Date(Date.now() + days * dayMs),
    signingAlgorithm: algorithms[issuer.type],
    signingKey: issuer.keys.privateKey,
    entries: revoked.map(({ certificate }) => ({ serialNumber: certificate.serialNumber, revocationDate: new Date() })),
  })
  return `${list.toString('pem')}\n`
}
