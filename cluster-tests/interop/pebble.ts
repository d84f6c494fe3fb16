/** A real Pebble, the test CA of Let's Encrypt, on loopback or on a host of a lab. It needs curl. */
import { randomBytes } from 'node:crypto'
import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { makeCertificate } from '../../node/traffic/certificates/testing/chain.ts'
import type { LabHost } from '../lab/lab.ts'
import { inside } from '../../testing/namespaces.ts'
import { runCommand, type CommandResult } from '../lab/network.ts'
import { scratchDirectory, startProgram, type Owner, type Program } from '../lab/program.ts'
import { findProgram } from '../../testing/find-program.ts'
import { freePort } from '../../testing/ports.ts'

export interface PebbleOptions {
  /** IPv4. */
  readonly address?: string
  readonly port?: number
  /** Runs it on this host of a lab, which has `address`. */
  readonly host?: LabHost
  /** Resolves every name that Pebble validates, such as a `Knot`. Required, so that no query leaves the machine. */
  readonly dns: { readonly address: string; readonly port: number }
  /** The ports that Pebble connects to for HTTP-01 and TLS-ALPN-01. Left out: free ones. */
  readonly httpPort?: number
  readonly tlsPort?: number
  /** Whether new accounts need an external account binding. */
  readonly requireExternalAccount?: boolean
  /** The lifetime of certificates. Left out: five years. */
  readonly validitySeconds?: number
  /** Names that Pebble refuses to issue for. */
  readonly blockedHosts?: readonly string[]
  /** The share of good nonces that are refused, and of valid authorizations that are used again. Left out: 0. */
  readonly badNoncePercent?: number
  readonly authorizationReusePercent?: number
}

export interface Pebble extends Program {
  readonly directoryUrl: string
  /** PEM: signs the certificate of Pebble's own HTTPS server. */
  readonly authorityPem: string
  /** PEM: the root of the certificates that Pebble issues. */
  readonly rootPem: string
  readonly httpPort: number
  readonly tlsPort: number
  readonly externalAccount: { readonly keyId: string; readonly hmacKey: string }
  /** Counts from Pebble's log, which may lag behind its responses: wait for them with `until`. */
  issuedCount(): number
  orderCount(): number
}

export async function startPebble(owner: Owner, options: PebbleOptions): Promise<Pebble> {
  const { address = '127.0.0.1', port = await freePort(), dns } = options
  const { httpPort = await freePort(), tlsPort = await freePort() } = options
  const managementPort = await freePort()
  const directory = scratchDirectory(owner)
  const write = (name: string, content: string): string => {
    writeFileSync(join(directory, name), content)
    return join(directory, name)
  }
  const authority = await makeCertificate('Pebble HTTPS authority', { ca: true })
  const server = await makeCertificate('pebble', { issuer: authority, names: [address] })
  const externalAccount = { keyId: 'haechi-test', hmacKey: randomBytes(48).toString('base64url') }
  const pebble = {
    listenAddress: `${address}:${port}`,
    managementListenAddress: `${address}:${managementPort}`,
    certificate: write('certificate.pem', server.pem),
    privateKey: write('key.pem', server.keyPem),
    httpPort,
    tlsPort,
    externalAccountBindingRequired: options.requireExternalAccount ?? false,
    externalAccountMACKeys: { [externalAccount.keyId]: externalAccount.hmacKey },
    certificateValidityPeriod: options.validitySeconds,
    domainBlocklist: options.blockedHosts,
  }
  const onHost = (...argv: string[]): string[] => (options.host ? inside(options.host.namespace, argv) : argv)
  const settings = write('pebble.json', JSON.stringify({ pebble }))
  const [command, ...args] = onHost(
    findProgram('pebble') ?? 'pebble',
    '-strict',
    '-config',
    settings,
    '-dnsserver',
    `${dns.address}:${dns.port}`,
  )
  const program = startProgram(owner, command!, args, {
    env: {
      PEBBLE_VA_NOSLEEP: '1',
      PEBBLE_WFE_NONCEREJECT: String(options.badNoncePercent ?? 0),
      PEBBLE_AUTHZREUSE: String(options.authorizationReusePercent ?? 0),
    },
  })
  const curl = ['curl', '--silent', '--fail', '--noproxy', '*', '--cacert', write('authority.pem', authority.pem)]
  const download = (url: string): Promise<CommandResult> => runCommand(onHost(...curl, url))
  const directoryUrl = `https://${address}:${port}/dir`
  const rootUrl = `https://${address}:${managementPort}/roots/0`
  const serves = async (url: string): Promise<boolean> => (await download(url)).code === 0
  await program.until('pebble serves', async () => (await serves(directoryUrl)) && serves(rootUrl))
  const count = (line: string): number => program.output().split(line).length - 1
  return {
    ...program,
    directoryUrl,
    authorityPem: authority.pem,
    rootPem: (await download(rootUrl)).stdout,
    httpPort,
    tlsPort,
    externalAccount,
    issuedCount: () => count('Issued certificate serial'),
    orderCount: () => count('Added order'),
  }
}
