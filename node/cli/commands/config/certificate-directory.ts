/**
 * Certificates for `haechi run --certificates DIR`: `NAME.pem` is a certificate with intermediates and private key,
 * `NAME.ca.pem` a CA (with any revocation lists), `NAME.ocsp` the OCSP response to staple (DER; checked as in a
 * cluster), and `ticket.key` the 48 bytes that several proxies share so that clients resume on any of them. The key may
 * be in `NAME.key`, and its passphrase in `NAME.passphrase`; with `NAME.key` the certificate may also be `NAME.p7b`,
 * `.crt`, `.cer` or `.der`. Other files are not looked at.
 */
import { hash } from 'node:crypto'
import { globSync, readdirSync, readFileSync } from 'node:fs'
import { extname, join } from 'node:path'
import { authorityWarnings } from '../../../traffic/certificates/authority-warnings.ts'
import { certificatesOf, factsOf } from '../../../traffic/certificates/facts.ts'
import { textOfFile } from '../../../traffic/certificates/file-text.ts'
import { blocksOf } from '../../../traffic/certificates/forms.ts'
import type { checkOcspResponse } from '../../../traffic/certificates/ocsp-messages.ts'
import { ocspFactsOf } from '../../../traffic/certificates/ocsp.ts'
import { fromPem, leafOf, orderChain, pemOf, Refused, x509Of } from '../../../traffic/certificates/parts.ts'
import { revocationBlocks, revocationFaults } from '../../../traffic/certificates/revocation-list.ts'
import { namePattern } from '../../../config/schema/document.ts'
import type { AuthorityMaterial, KeyPairMaterial, TlsMaterial } from '../../../traffic/proxy/tls/material.ts'
import { atOnce, type Steps } from '../../../base/slices/steps.ts'

const isName = new RegExp(namePattern)
const ticketKeyBytes = 48
/** A larger file cannot be a certificate. */
const maxFileBytes = 16 * 1024 * 1024
const maxChain = 100
/** Extensions of certificate files, in order of precedence. */
const endings = ['.pem', '.p7b', '.crt', '.cer', '.der']

/** `warnings` has one sentence for each skipped or unusable item. */
export type CertificatesRead =
  | { readonly material: TlsMaterial; readonly warnings: readonly string[] }
  | { readonly error: string }

/** By certificate file name: the hash of the key pair's files, and the parse result. */
export type ParsedPairs = Map<
  string,
  { readonly hash: string; readonly pair: KeyPairMaterial; readonly warnings: readonly string[] }
>

/** Loads the check of OCSP responses, if the directory has any. */
export async function ocspCheckFor(directory: string): Promise<typeof checkOcspResponse | undefined> {
  if (globSync('*.ocsp', { cwd: directory }).length === 0) return undefined
  return (await import('../../../traffic/certificates/ocsp-messages.ts')).checkOcspResponse
}

/**
 * Reads the directory. Errors name the file, and never quote a key.
 * @param parsed kept between calls, so that only changed key pairs are parsed again
 * @param checkOcsp from `ocspCheckFor`; without it, nothing is stapled
 */
export function readCertificates(
  directory: string,
  nowEpochMs: number = Date.now(),
  parsed: ParsedPairs = new Map(),
  checkOcsp?: typeof checkOcspResponse,
): CertificatesRead {
  return atOnce(readCertificatesInSteps(directory, nowEpochMs, parsed, checkOcsp))
}

/** `readCertificates`, one file per step. */
export function* readCertificatesInSteps(
  directory: string,
  nowEpochMs: number,
  parsed: ParsedPairs,
  checkOcsp?: typeof checkOcspResponse,
): Steps<CertificatesRead> {
  const warnings: string[] = []
  const keyPairs: KeyPairMaterial[] = []
  const authorities: AuthorityMaterial[] = []
  let ticketKeys: Uint8Array | undefined
  let file = directory
  try {
    const files = new Set(readdirSync(directory).sort())
    for (const entry of parsed.keys()) if (!files.has(entry)) parsed.delete(entry)
    const read = (name: string): Buffer => {
      file = join(directory, name)
      const bytes = readFileSync(file)
      if (bytes.length > maxFileBytes) throw new Error('is too large')
      return bytes
    }
    for (const entry of files) {
      yield
      if (entry === 'ticket.key') {
        ticketKeys = read(entry)
        if (ticketKeys.length !== ticketKeyBytes)
          throw new Error(`has ${ticketKeys.length} bytes, expected ${ticketKeyBytes}`)
      } else if (entry.endsWith('.ca.pem')) {
        const authority = authorityOf(nameOf(entry, '.ca.pem'), textOfFile(read(entry)))
        const faults = revocationFaults(revocationBlocks(authority.revocations), certificatesOf(authority.certificates))
        const problems = [...faults, ...authorityWarnings(authority, nowEpochMs)].map(({ text }) => text)
        warnings.push(...problems.map((problem) => `${file}: ${problem}`))
        authorities.push(authority)
      } else if (isCertificateFile(entry, files)) {
        const name = nameOf(entry, extname(entry))
        let pair: KeyPairMaterial
        try {
          const readIfThere = (wanted: string): Buffer | undefined => (files.has(wanted) ? read(wanted) : undefined)
          const contents = [entry, `${name}.key`, `${name}.passphrase`].map((one) => readIfThere(one)?.toString('hex'))
          const sum = hash('sha256', contents.join())
          if (parsed.get(entry)?.hash !== sum) {
            const found: string[] = []
            parsed.set(entry, { hash: sum, pair: keyPairOf(name, entry, readIfThere, found), warnings: found })
          }
          pair = parsed.get(entry)!.pair
          warnings.push(...parsed.get(entry)!.warnings)
        } catch (error) {
          if (error instanceof Refused) file = join(directory, entry)
          if (entry.endsWith('.pem')) throw error
          // The directory may hold such files for other programs.
          warnings.push(`${file}: ${(error as Error).message}; it is left out`)
          continue
        }
        const ocspResponse = files.has(`${name}.ocsp`) ? read(`${name}.ocsp`) : undefined
        const check = ocspResponse && checkOcsp?.(ocspResponse, certificatesOf(pair.chain), nowEpochMs)
        // Clients reject a certificate with an invalid OCSP response, but accept it without one.
        if (check?.ok === false) warnings.push(`${file} ${check.message}; it is not stapled`)
        keyPairs.push(ocspResponse !== undefined && check?.ok === true ? { ...pair, ocspResponse } : pair)
      }
    }
    return { material: { keyPairs, authorities, ticketKeys }, warnings }
  } catch (error) {
    return { error: `${file}: ${(error as Error).message}` }
  }
}

/** Removes expired OCSP responses. Returns `material` itself if none has expired. */
export function withoutStale(material: TlsMaterial, nowEpochMs: number): TlsMaterial {
  const stale = ({ ocspResponse }: KeyPairMaterial): boolean =>
    ocspResponse !== undefined && (ocspFactsOf(ocspResponse)?.nextUpdateEpochMs ?? Infinity) <= nowEpochMs
  if (!material.keyPairs.some(stale)) return material
  return {
    ...material,
    keyPairs: material.keyPairs.map((pair) =>
      stale(pair) ? { name: pair.name, chain: pair.chain, key: pair.key } : pair,
    ),
  }
}

function nameOf(entry: string, ending: string): string {
  const name = entry.slice(0, -ending.length)
  if (!isName.test(name))
    throw new Error(
      `${JSON.stringify(entry)} is not named after a certificate: lower-case letters, digits and hyphens, then ${ending}`,
    )
  return name
}

function isCertificateFile(entry: string, files: ReadonlySet<string>): boolean {
  if (entry.endsWith('.pem')) return true
  const name = entry.slice(0, -extname(entry).length)
  if (!isName.test(name) || name === 'ticket' || !files.has(`${name}.key`)) return false
  return endings.map((ending) => name + ending).find((one) => files.has(one)) === entry
}

function keyPairOf(
  name: string,
  entry: string,
  read: (file: string) => Buffer | undefined,
  warnings: string[],
): KeyPairMaterial {
  const certificate = textOfFile(read(entry)!)
  const keyFile = certificate.includes('PRIVATE KEY-----') ? undefined : read(`${name}.key`)
  const passphrase = read(`${name}.passphrase`)
    ?.toString()
    .replaceAll(/^\ufeff|\r?\n$/g, '')
  try {
    const { certificates, key } = fromPem({ certificate, key: keyFile && textOfFile(keyFile), passphrase }, maxChain)
    const { chain, rest } = orderChain(leafOf(certificates, key, '/key'), certificates)
    for (const one of rest) warnings.push(`${entry}: ${factsOf(one).subject} was left out: it is not part of the chain`)
    return { name, chain: pemOf(chain), key: key.export({ type: 'pkcs8', format: 'pem' }) as string }
  } catch (error) {
    if (!(error instanceof Refused) || error.field === '/certificate') throw error
    // The parser's errors name API fields. Replace those with file names.
    const subject =
      error.field === '/passphrase' ? `${name}.passphrase` : keyFile === undefined ? 'the private key' : `${name}.key`
    throw new Refused(error.field, `${subject} ${error.message}`)
  }
}

function authorityOf(name: string, text: string): AuthorityMaterial {
  const certificates = pemOf(x509Of(blocksOf(text), '/certificates', Infinity))
  return { name, certificates, revocations: revocationBlocks(text).join('') }
}
