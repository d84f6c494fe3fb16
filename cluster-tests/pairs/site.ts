/** `haechi run` with the routes of all cases, and the members, providers and files that the samples name. */
import { execFileSync } from 'node:child_process'
import { once } from 'node:events'
import { writeFileSync } from 'node:fs'
import { createServer } from 'node:http'
import type { AddressInfo } from 'node:net'
import { join } from 'node:path'
import { createSecureContext } from 'node:tls'
import type { ExecutionContext } from 'ava'
import { ScriptedProvider } from '../../node/features/login/testing/scripted-provider.ts'
import { ruleSetArchive } from '../../node/features/waf/service/testing.ts'
import { TestAuthority } from '../../node/traffic/proxy/testing/certificates.ts'
import { makeDatabase } from '../../node/traffic/proxy/testing/mmdb.ts'
import { freePorts } from '../../testing/ports.ts'
import { certificateDirectory } from '../examples/tls.ts'
import { scratchDirectory } from '../lab/program.ts'
import { startHaechi } from '../lab/standalone.ts'
import type { Case } from './cases.ts'
import { Client, host, userNames, users, type User } from './client.ts'
import { samples, scripts, secret } from './samples.ts'

export interface Site {
  readonly client: Client
  readonly provider: ScriptedProvider
  /** The Cookie header after each user's one login on a listener. */
  readonly sessions: Map<string, Promise<string>>
  portOf(one: Case): number
}

/** Its pages are cacheable, have no Vary, and repeat what the request says about the user. @returns its port */
async function startMember(t: ExecutionContext, name: string): Promise<number> {
  const server = createServer({ keepAliveTimeout: 0 }, ({ url, headers }, response) => {
    const session = String(headers['x-session'])
    if (url === '/account') return response.writeHead(session in users ? 200 : 403, { 'x-id-forward': session }).end()
    const ids = Object.keys(headers).flatMap((key) => (key.startsWith('x-id-') ? `${key}=${String(headers[key])}` : []))
    response.setHeader('cache-control', 'max-age=600').setHeader('content-type', 'text/html')
    return response
      .setHeader('content-location', '/inner')
      .end(`Hello from ${name} ${url} ${ids.join(' ')}`.padEnd(1100))
  })
  await once(server.listen(0, '127.0.0.1'), 'listening')
  t.teardown(() => server.close().closeAllConnections())
  return (server.address() as AddressInfo).port
}

async function writeFiles(t: ExecutionContext): Promise<string> {
  const directory = scratchDirectory(t)
  const places = [...Object.values(users), { network: '2001:db8:c', country: 'AQ' }]
  const records = places.map(({ network, country }) => [`${network}::/48`, { country_code: country }] as const)
  writeFileSync(join(directory, 'countries.mmdb'), makeDatabase(Object.fromEntries(records)))
  const rule = 'SecRule REQUEST_HEADERS:X-Debug "@streq on" "id:10001,phase:1,deny"\n'
  writeFileSync(join(directory, 'rules.tar.gz'), await ruleSetArchive({ 'rules/debug.conf': rule }))
  writeFileSync(join(directory, 'index.html'), 'Hello from a file')
  execFileSync('tar', ['-czf', 'site.tar.gz', 'index.html'], { cwd: directory })
  return directory
}

async function issueCertificates(t: ExecutionContext): Promise<{ directory: string; client: Client }> {
  const authority = await TestAuthority.create('pairs', 30, 'spiffe://pairs.test')
  const front = await authority.issue('front', [host])
  const ca = authority.pem
  const contexts = new Map<User | undefined, object>([[undefined, createSecureContext({ ca })]])
  for (const user of userNames) {
    const { chain, key } = await authority.issue(user, [`spiffe://pairs.test/${user}`])
    contexts.set(user, createSecureContext({ ca, cert: chain, key }))
  }
  return {
    directory: certificateDirectory(t, { 'front.pem': front.chain + front.key, 'users.ca.pem': ca }),
    client: new Client((user) => ({ secureContext: contexts.get(user), servername: host })),
  }
}

export async function startSite(t: ExecutionContext, cases: readonly Case[]): Promise<Site> {
  const provider = new ScriptedProvider()
  await provider.start()
  t.teardown(() => provider.close())
  const pools = ['web', 'sticky', ...userNames].map(async (name) => ({
    name,
    healthCheck: { type: 'none' },
    members: [{ name, address: '127.0.0.1', port: await startMember(t, name) }],
    ...(name === 'sticky' && { persistence: { type: 'cookie' } }),
  }))
  const listeners = [...new Set(cases.map(({ listener }) => listener))]
  const firstPort = await freePorts(listeners.length)
  const named = (name: string): object => ({ name, claimHeaders: [{ claim: 'sub', header: `X-Id-${name}` }] })
  const document = {
    pools: await Promise.all(pools),
    cacheStore: { warmObjects: 100 },
    geoDatabases: { country: 'countries' },
    tracing: { endpoint: `http://127.0.0.1:${await startMember(t, 'collector')}` },
    maps: [{ name: 'users', key: '${cookie.user}', entries: userNames.map((user) => ({ exact: user, value: user })) }],
    scripts: Object.entries(scripts).map(([name, code]) => ({
      name,
      source: `export async function onRequest(r) { ${code} }`,
    })),
    authProviders: {
      jwt: [{ ...named('jwt'), secret, tokenHeader: 'X-Token' }],
      oidc: [{ ...named('oidc'), issuer: provider.issuer, clientId: 'pairs' }],
      forward: [
        { name: 'forward', pool: 'web', path: '/account', identityHeaders: ['X-Id-Forward'], authTimeout: '30s' },
      ],
    },
    listeners: listeners.map((sample, i) => ({
      name: `l${i}`,
      address: '127.0.0.1',
      port: firstPort + i,
      protocol: 'https',
      tls: { certificates: ['front'], clientAuth: { mode: 'optional', authority: 'users', forwardHeaders: false } },
      clientAddress: { header: 'X-Real-IP', trusted: ['127.0.0.1'] },
      requestId: {},
      trace: { sample: 1 },
      ...samples[sample]?.fields,
      routes: cases.flatMap(({ listener, routes }) => (listener === sample ? routes : [])),
    })),
  }
  const { directory, client } = await issueCertificates(t)
  const options = ['--files', await writeFiles(t), '--certificates', directory]
  const haechi = await startHaechi(t, document, { arguments: options })
  t.teardown(() => client.close())
  if (cases.some(({ names }) => names.includes('waf')))
    await haechi.until('the WAF is ready', () => haechi.output().includes('a WAF engine is ready'))
  return { client, provider, sessions: new Map(), portOf: ({ listener }) => firstPort + listeners.indexOf(listener) }
}
