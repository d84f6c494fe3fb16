/**
 * Certificates for `haechi run --certificates DIR`, by file name: `NAME.pem` is a certificate with its intermediates and its private
 * key, `NAME.ca.pem` an authority (with its revocation lists, if any), `NAME.ocsp` the OCSP response to staple to NAME (DER; checked as in a
 * cluster), and `ticket.key` the 48 bytes that several proxies share so that clients resume on any of them. Other files are not looked at.
 */
import { createPrivateKey, X509Certificate } from 'node:crypto'
import { readdirSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { authorityWarnings } from '../certificates/authority-warnings.ts'
import { certificatesOf } from '../certificates/facts.ts'
import { checkOcspResponse, ocspFactsOf } from '../certificates/ocsp.ts'
import { revocationBlocks, revocationFaults } from '../certificates/revocation-list.ts'
import { namePattern } from '../config/schema.ts'
import { pemBlocks, type AuthorityMaterial, type KeyPairMaterial, type TlsMaterial } from '../proxy/tls/material.ts'

const isName = new RegExp(namePattern)
const ticketKeyBytes = 48
/** More in one file is no certificate. */
const maxFileBytes = 16 * 1024 * 1024

/** `warnings`: what is left out or cannot work, a sentence each. */
export type CertificatesRead = { readonly material: TlsMaterial; readonly warnings: readonly string[] } | { readonly error: string }

/** Names the file at fault; says nothing of a key. */
export function readCertificates(directory: string, nowEpochMs: number = Date.now()): CertificatesRead {
  const warnings: string[] = []
  const keyPairs: KeyPairMaterial[] = []
  const authorities: AuthorityMaterial[] = []
  let ticketKeys: Uint8Array | undefined
  let file = directory
  try {
    const files = readdirSync(directory)
    const read = (name: string): Buffer => {
      file = join(directory, name)
      const bytes = readFileSync(file)
      if (bytes.length > maxFileBytes) throw new Error('is too large')
      return bytes
    }
    for (const entry of files.sort()) {
      if (entry === 'ticket.key') {
        ticketKeys = read(entry)
        if (ticketKeys.length !== ticketKeyBytes) throw new Error(`has ${ticketKeys.length} bytes, expected ${ticketKeyBytes}`)
      } else if (entry.endsWith('.ca.pem')) {
        const authority = authorityOf(nameOf(entry, '.ca.pem'), read(entry).toString('latin1'))
        const faults = revocationFaults(revocationBlocks(authority.revocations), certificatesOf(authority.certificates))
        const problems = [...faults, ...authorityWarnings(authority, nowEpochMs)]
        warnings.push(...problems.map((problem) => `${file}: ${problem}`))
        authorities.push(authority)
      } else if (entry.endsWith('.pem')) {
        const name = nameOf(entry, '.pem')
        const pair = keyPairOf(name, read(entry).toString('latin1'))
        const ocspResponse = files.includes(`${name}.ocsp`) ? read(`${name}.ocsp`) : undefined
        const check = ocspResponse === undefined ? undefined : checkOcspResponse(ocspResponse, certificatesOf(pair.chain), nowEpochMs)
        // Clients refuse a certificate with a wrong response; without one they take it.
        if (check?.ok === false) warnings.push(`${file} ${check.message}; it is not stapled`)
        keyPairs.push(ocspResponse !== undefined && check?.ok === true ? { ...pair, ocspResponse } : pair)
      }
    }
    return { material: { keyPairs, authorities, ticketKeys }, warnings }
  } catch (error) {
    return { error: `${file}: ${(error as Error).message}` }
  }
}

/** Without the OCSP responses whose time is over; `material` itself when all are current. */
export function withoutStale(material: TlsMaterial, nowEpochMs: number): TlsMaterial {
  const stale = ({ ocspResponse }: KeyPairMaterial): boolean => ocspResponse !== undefined && (ocspFactsOf(ocspResponse)?.nextUpdateEpochMs ?? Infinity) <= nowEpochMs
  if (!material.keyPairs.some(stale)) return material
  return { ...material, keyPairs: material.keyPairs.map((pair) => (stale(pair) ? { name: pair.name, chain: pair.chain, key: pair.key } : pair)) }
}

function nameOf(entry: string, ending: string): string {
  const name = entry.slice(0, -ending.length)
  if (!isName.test(name)) throw new Error(`${JSON.stringify(entry)} is not named after a certificate: lower-case letters, digits and hyphens, then ${ending}`)
  return name
}

function keyPairOf(name: string, text: string): KeyPairMaterial {
  const chain = pemBlocks(text, 'CERTIFICATE')
  const keys = pemBlocks(text, '(?:[A-Z]+ )?PRIVATE KEY')
  if (chain.length === 0) throw new Error('has no certificate')
  if (keys.length !== 1) throw new Error(`expected one private key without a passphrase, found ${keys.length}`)
  const key = createPrivateKey(keys[0]!)
  if (!new X509Certificate(chain[0]!).checkPrivateKey(key)) throw new Error('the private key is not that of the first certificate')
  return { name, chain: `${chain.join('\n')}\n`, key: key.export({ type: 'pkcs8', format: 'pem' }) as string }
}

function authorityOf(name: string, text: string): AuthorityMaterial {
  const certificates = pemBlocks(text, 'CERTIFICATE')
  if (certificates.length === 0) throw new Error('has no certificate')
  for (const certificate of certificates) void new X509Certificate(certificate)
  // Some tools write the label `CRL`, which OpenSSL does not read.
  const lists = pemBlocks(text.replaceAll(/(BEGIN|END) CRL-/g, '$1 X509 CRL-'), 'X509 CRL').map((list) => `${list}\n`)
  return { name, certificates: `${certificates.join('\n')}\n`, revocations: lists.join('') }
}
