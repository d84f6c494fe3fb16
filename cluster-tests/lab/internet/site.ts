/** The site that the internet clients visit: its member, its certificate, and its settings for Haechi and HAProxy. */
import { execFileSync } from 'node:child_process'
import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { TestAuthority } from '../../../node/traffic/proxy/testing/certificates.ts'
import { scratchDirectory, type Owner } from '../program.ts'
import { grpcMethod, protocols, serverName, sitePorts, type Protocol } from './calls.ts'
import { startRemote } from './remote-program.ts'

export interface Site {
  /** The member's address. */
  readonly member: string
  /** In PEM, like `certificate` and `key`. */
  readonly authority: string
  readonly certificate: string
  readonly key: string
  /** Holds the certificate and the key. */
  readonly pemFile: string
}

export async function startSite(owner: Owner, member: string, namespace?: string): Promise<Site> {
  await startRemote(owner, 'member.ts', member, namespace)
  const authority = await TestAuthority.create('root')
  const { chain, key } = await authority.issue('internet', [serverName])
  const pemFile = join(scratchDirectory(owner), 'internet.pem')
  writeFileSync(pemFile, chain + key)
  return { member, authority: authority.pem, certificate: chain, key, pemFile }
}

interface Document {
  readonly pools: readonly { readonly name: string }[]
  readonly listeners: readonly { readonly name: string }[]
}

/**
 * Adds the site to a document. It needs the certificate `internet`.
 * @param where the listener's `vip` or `address`
 */
export function withSite(
  document: Document,
  site: Site,
  where: object,
  served: readonly Protocol[] = protocols,
): Document {
  const pool = (name: string, port: number) => ({ name, members: [{ name: 'a', address: site.member, port }] })
  const listener = {
    name: 'internet',
    ...where,
    port: sitePorts.https,
    protocol: 'https',
    tls: { certificates: ['internet'] },
    pool: 'internet',
    http3: served.includes('HTTP/3'),
    routes: [{ name: 'grpc', paths: [grpcMethod], pool: 'internet-grpc' }],
  }
  const grpcPool = { ...pool('internet-grpc', sitePorts.grpcMember), protocol: 'http2' }
  const isOther = ({ name }: { readonly name: string }): boolean => !name.startsWith('internet')
  return {
    ...document,
    pools: [...document.pools.filter(isOther), pool('internet', sitePorts.httpMember), grpcPool],
    listeners: [...document.listeners.filter(isOther), listener],
  }
}

/** The sections to append to haproxy.cfg, and the protocols that this build of HAProxy serves. */
export function haproxySite(program: string, site: Site, address: string): { sections: string; protocols: Protocol[] } {
  const features = execFileSync(program, ['-vv'], { encoding: 'utf8' })
  const hasQuic = /\+QUIC\b/.test(features)
  const bind = `${address}:${sitePorts.https} ssl crt ${site.pemFile}`
  const sections = `global
  hard-stop-after 30s
  ${features.includes('+QUIC_OPENSSL_COMPAT') ? 'limited-quic' : ''}
listen internet
  bind ${bind} alpn h2,http/1.1
  ${hasQuic ? `bind quic4@${bind} alpn h3` : ''}
  option idle-close-on-response
  use_backend internet-grpc if { path ${grpcMethod} }
  server a ${site.member}:${sitePorts.httpMember}
backend internet-grpc
  server a ${site.member}:${sitePorts.grpcMember} proto h2
`
  return { sections, protocols: protocols.filter((protocol) => hasQuic || protocol !== 'HTTP/3') }
}
