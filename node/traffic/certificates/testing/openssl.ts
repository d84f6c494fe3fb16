/** For tests: certificates, revocation lists, OCSP responses and PKCS#12 files, all made by the `openssl` program. */
import { execFileSync } from 'node:child_process'
import { randomBytes } from 'node:crypto'
import { appendFileSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'

const keyOptions = {
  ec: ['ec', '-pkeyopt', 'ec_paramgen_curve:P-256'],
  rsa: ['rsa:2048'],
  'rsa-pss': ['rsa-pss', '-pkeyopt', 'rsa_keygen_bits:2048'],
  ed25519: ['ed25519'],
  ed448: ['ed448'],
} as const

export interface Issued {
  /** Path of its files, without `.pem` and `.key`. */
  readonly path: string
  readonly pem: string
  readonly key: string
  /** Hexadecimal, upper case. */
  readonly serial: string
}

interface IssueOptions {
  readonly type?: keyof typeof keyOptions
  /** Left out: self-signed. */
  readonly issuer?: Issued
  readonly extensions?: readonly string[]
}

/** A temporary directory in which openssl works. */
export class Openssl {
  readonly directory = mkdtempSync(join(tmpdir(), 'haechi-openssl-'))

  /** `t`: the directory is removed when this test ends. */
  constructor(t: { teardown(run: () => void): void }) {
    t.teardown(() => rmSync(this.directory, { recursive: true, force: true }))
    this.#write(
      'openssl.cnf',
      [
        '[req]',
        'distinguished_name = name',
        '[name]',
        '[ca]',
        'default_ca = own',
        '[own]',
        'database = index.txt',
        'default_md = default',
        'default_crl_days = 7',
        '[key_id]',
        'authorityKeyIdentifier = keyid:always',
        '',
      ].join('\n'),
    )
  }

  authority(name: string, options: IssueOptions = {}): Issued {
    return this.#issue(name, options, ['basicConstraints=critical,CA:TRUE', 'keyUsage=keyCertSign,cRLSign'])
  }

  leaf(name: string, options: IssueOptions = {}): Issued {
    return this.#issue(name, options, ['basicConstraints=CA:FALSE', `subjectAltName=DNS:${name}`])
  }

  /** PEM. `revoked`: serial numbers, each with an optional `,reason`; `more`: further arguments of `openssl ca`. */
  revocationList(issuer: Issued, revoked: readonly string[] = [], more: readonly string[] = []): string {
    this.#index(revoked, 'R')
    const signer = ['-cert', `${issuer.path}.pem`, '-keyfile', `${issuer.path}.key`]
    return this.#run('ca', '-config', 'openssl.cnf', '-gencrl', ...signer, ...more).toString()
  }

  /** The arguments of `revocationList` for these lines of CRL extensions, which may end in further sections. */
  listExtensions(...lines: readonly string[]): string[] {
    const section = `list_${randomBytes(4).toString('hex')}`
    appendFileSync(join(this.directory, 'openssl.cnf'), [`[${section}]`, ...lines, ''].join('\n'))
    return ['-crlexts', section]
  }

  /** DER. `more`: further arguments of `openssl ocsp`. */
  ocspResponse(issuer: Issued, of: Issued, status: 'good' | 'revoked', more: readonly string[] = []): Buffer {
    this.#index([of.serial], status === 'good' ? 'V' : 'R')
    const ca = `${issuer.path}.pem`
    this.#run('ocsp', '-issuer', ca, '-cert', `${of.path}.pem`, '-no_nonce', '-reqout', 'request.der')
    const signer = ['-CA', ca, '-rsigner', ca, '-rkey', `${issuer.path}.key`]
    const files = ['-index', 'index.txt', '-reqin', 'request.der', '-respout', 'response.der']
    this.#run('ocsp', ...signer, ...files, '-ndays', '2', ...more)
    return readFileSync(join(this.directory, 'response.der'))
  }

  /** Base64. `more`: further arguments of `openssl pkcs12`. */
  pkcs12({ path }: Issued, passphrase: string, more: readonly string[] = []): string {
    const files = ['-in', `${path}.pem`, '-inkey', `${path}.key`]
    return this.#run('pkcs12', '-export', ...files, '-passout', `pass:${passphrase}`, ...more).toString('base64')
  }

  /** PEM of the certificate for a signing request. OpenSSL verifies the request's signature. */
  sign(request: string, { path }: Issued, extensions: 'copy' | 'none' = 'copy'): string {
    this.#write('request.csr', request)
    const signer = ['-CA', `${path}.pem`, '-CAkey', `${path}.key`, '-days', '90']
    return this.#run('x509', '-req', '-in', 'request.csr', ...signer, '-copy_extensions', extensions).toString()
  }

  pkcs7(certificates: string, form: 'PEM' | 'DER'): Buffer {
    this.#write('bundle.pem', certificates)
    return this.#run('crl2pkcs7', '-nocrl', '-certfile', 'bundle.pem', '-outform', form)
  }

  #issue(name: string, { type = 'ec', issuer, extensions = [] }: IssueOptions, own: readonly string[]): Issued {
    const serial = `4${randomBytes(8).toString('hex').slice(1).toUpperCase()}`
    const path = join(this.directory, serial)
    this.#run(
      'req',
      '-config',
      'openssl.cnf',
      '-x509',
      '-newkey',
      ...keyOptions[type],
      '-noenc',
      '-subj',
      `/CN=${name}`,
      '-days',
      '90',
      '-set_serial',
      `0x${serial}`,
      '-keyout',
      `${path}.key`,
      '-out',
      `${path}.pem`,
      ...(issuer === undefined ? [] : ['-CA', `${issuer.path}.pem`, '-CAkey', `${issuer.path}.key`]),
      ...[...own, 'subjectKeyIdentifier=hash', ...extensions].flatMap((extension) => ['-addext', extension]),
    )
    return { path, serial, pem: readFileSync(`${path}.pem`, 'utf8'), key: readFileSync(`${path}.key`, 'utf8') }
  }

  #index(serials: readonly string[], status: 'V' | 'R'): void {
    const line = (entry: string): string => {
      const [serial, reason = 'keyCompromise'] = entry.split(',')
      const revocation = status === 'R' ? `250101000000Z,${reason}` : ''
      return `${status}\t491231235959Z\t${revocation}\t${serial}\tunknown\t/CN=x\n`
    }
    this.#write('index.txt', serials.map(line).join(''))
  }

  #write(name: string, text: string): void {
    writeFileSync(join(this.directory, name), text)
  }

  #run(...args: string[]): Buffer {
    return execFileSync('openssl', args, { cwd: this.directory, stdio: 'pipe', maxBuffer: 32 * 1024 * 1024 })
  }
}

/** `count` different serial numbers of 8 bytes. */
export function serialNumbers(count: number): string[] {
  return Array.from({ length: count }, (_, at) => `10${at.toString(16).toUpperCase().padStart(14, '0')}`)
}
