/** The services that authenticate the users of sites and of the console. */
import { generateKeyPairSync } from 'node:crypto'
import type { RequestListener } from 'node:http'
import { Attribute, Change } from 'ldapts'
import { startTestProvider, testClient, type TestProvider } from '../../../node/api/testing/provider.ts'
import { CookieJar } from '../../../node/features/login/testing/cookie-jar.ts'
import { freePorts } from '../../../testing/ports.ts'
import { fetchOnce } from '../../e2e/dev-cluster.ts'
import { startFreeRadius } from '../freeradius.ts'
import { baseDn, group, passwordOf, person, readerDn, startSlapd } from '../slapd.ts'
import {
  call,
  faultOf,
  front,
  putAuthority,
  type Row,
  type Running,
  siteOf,
  sitesPort,
  type Stage,
  startHttp,
  startRelay,
  visit,
} from './stage.ts'

const finding = 'dependency-failing'

/** Follows redirects from `url`, as a browser does. @param until stops before a URL that it matches */
async function browse(url: string, jar = new CookieJar(), until?: RegExp): Promise<string> {
  for (let hops = 0; hops < 10 && until?.test(url) !== true; hops++) {
    const { host, pathname, search } = new URL(url)
    const headers = { host, accept: 'text/html', 'sec-fetch-mode': 'navigate', cookie: jar.header }
    const target = host.endsWith('.test') ? `http://${front}:${sitesPort}${pathname}${search}` : url
    const response = await fetchOnce(target, { headers, timeoutMs: 30_000 })
    jar.store([response.headers['set-cookie'] ?? []].flat())
    if (response.headers['location'] === undefined) break
    url = new URL(String(response.headers['location']), url).href
  }
  return url
}

/** A user is at the provider when it stops, and comes back with a code. */
function providerFaults(provider: TestProvider, start: string): Pick<Running, 'use' | 'revoke' | 'stop'> {
  provider.next = { sub: 'kim', claims: { preferred_username: 'kim', groups: ['staff'] } }
  const stop = async (): Promise<void> => {
    const jar = new CookieJar()
    const callback = await browse(start, jar, /\/callback\?/)
    await provider.close()
    await browse(callback, jar)
  }
  return {
    use: () => browse(start),
    revoke: faultOf(
      () => provider.setSecret('another secret'),
      () => provider.setSecret(testClient.secret),
    ),
    stop: faultOf(stop, provider.reopen),
  }
}

export const oidc: Row = {
  name: 'company',
  finding,
  names: /^oidc\/company /,
  sites: ['oidc.test'],
  programs: [],
  async start(stage) {
    const provider = await startTestProvider(['http://oidc.test/.haechi/callback'])
    stage.teardown(provider.close)
    const client = { issuer: provider.issuer, clientId: testClient.id, clientSecret: testClient.secret }
    return {
      settings: { authProviders: { oidc: [{ name: 'company', ...client, scopes: ['openid'] }] } },
      routes: [siteOf('oidc.test', { auth: { provider: 'company' } })],
      ...providerFaults(provider, 'http://oidc.test/'),
    }
  },
}

export const consoleOidc: Row = {
  name: 'console',
  finding,
  names: /^console-oidc\/console /,
  sites: [],
  programs: [],
  async start(stage) {
    const url = `http://${stage.cluster.apiAddress('node1')}`
    const provider = await startTestProvider([`${url}/api/v1/session/provider/callback`])
    stage.teardown(provider.close)
    const client = { issuer: provider.issuer, clientId: testClient.id, secret: testClient.secret }
    return {
      prepare: () => call(stage, 'PUT', '/provider', { label: 'SSO', url, ...client, roles: { viewer: ['staff'] } }),
      ...providerFaults(provider, `${url}/api/v1/session/provider/begin`),
    }
  },
}

const keySet = JSON.stringify({
  keys: [generateKeyPairSync('ec', { namedCurve: 'P-256' }).publicKey.export({ format: 'jwk' })],
})
export const serveKeys: RequestListener = (_request, response) => void response.end(keySet)

/** A JWT provider with a site, and a request whose unknown key makes Haechi fetch the keys again. */
export function jwtSite(name: string, url: string, authority?: string): Pick<Running, 'settings' | 'routes' | 'use'> {
  const part = (value: object): string => Buffer.from(JSON.stringify(value)).toString('base64url')
  const token = `${part({ alg: 'ES256', kid: 'new' })}.${part({})}.${'A'.repeat(86)}`
  const jwt = [{ name, jwksUrl: `${url}/keys`, authority, jwksRefresh: '1m', issuer: url, audiences: ['api'] }]
  return {
    settings: { authProviders: { jwt } },
    routes: [siteOf(`${name}.test`, { auth: { provider: name } })],
    use: () => visit(`${name}.test`, '/', { authorization: `Bearer ${token}` }),
  }
}

export const jwks: Row = {
  name: 'tokens',
  finding,
  names: /^jwks\/tokens /,
  sites: ['tokens.test'],
  programs: [],
  async start(stage) {
    const { url, revoke, stop } = await startHttp(stage, serveKeys)
    return { ...jwtSite('tokens', url), revoke, stop }
  },
}

export const forwardAuth: Row = {
  name: 'gate',
  finding,
  names: /^forward-auth\/gate /,
  sites: ['gate.test'],
  programs: [],
  async start(stage) {
    const { port, stop } = await startHttp(stage)
    return {
      settings: {
        authProviders: { forward: [{ name: 'gate', pool: 'gate' }] },
        pools: [{ name: 'gate', members: [{ name: 'one', address: '127.0.0.1', port }] }],
      },
      routes: [siteOf('gate.test', { auth: { provider: 'gate' } })],
      use: () => visit('gate.test'),
      revoke: 'subrequests carry only the credentials of the user',
      stop,
    }
  },
}

async function startDirectory(stage: Stage, authority: string) {
  const slapd = await startSlapd(stage, [person('reader', readerDn), person('kim'), group('staff', 'uid=kim')])
  const relay = await startRelay(stage, Number(new URL(slapd.ldapsUrl).port))
  await putAuthority(stage, authority, slapd.ca)
  const bindPassword = passwordOf('reader')
  const setPassword = (password: string) => (): Promise<void> => {
    const modification = new Attribute({ type: 'userPassword', values: [password] })
    return slapd.admin.modify(readerDn, new Change({ operation: 'replace', modification }))
  }
  return {
    ldap: { servers: [`ldaps://127.0.0.1:${relay.port}`], authority, bindDn: readerDn, bindPassword, baseDn },
    revoke: faultOf(setPassword('another password'), setPassword(bindPassword)),
    stop: relay.stop,
  }
}

export const ldap: Row = {
  name: 'staff',
  finding,
  names: /^ldap\/staff /,
  sites: ['ldap.test'],
  programs: ['slapd'],
  async start(stage) {
    const { ldap: access, ...faults } = await startDirectory(stage, 'staff-ca')
    const logIn = (password: string): Promise<unknown> =>
      visit('ldap.test', '/', { authorization: `Basic ${Buffer.from(`kim:${password}`).toString('base64')}` })
    return {
      settings: { authProviders: { ldap: [{ name: 'staff', ...access, cacheLifetime: '1s' }] } },
      routes: [siteOf('ldap.test', { auth: { provider: 'staff' } })],
      use: () => logIn(passwordOf('kim')).then(() => logIn('a wrong password')),
      ...faults,
    }
  },
}

const signIn = ({ cluster }: Stage, password: string): Promise<unknown> =>
  fetchOnce(`http://${cluster.apiAddress('node1')}/api/v1/session`, {
    method: 'POST',
    headers: { 'content-type': 'application/json' },
    body: JSON.stringify({ name: 'kim', password }),
    timeoutMs: 30_000,
  })

export const consoleLdap: Row = {
  name: 'console',
  finding,
  names: /^console-ldap\/console /,
  sites: [],
  programs: ['slapd'],
  async start(stage) {
    const { ldap: access, ...faults } = await startDirectory(stage, 'console-ca')
    return {
      settings: { directory: { ldap: access, roles: { viewer: [`cn=staff,${baseDn}`] } } },
      use: () => signIn(stage, passwordOf('kim')),
      ...faults,
    }
  },
}

export const radius: Row = {
  name: 'console',
  finding,
  names: /^radius\/console /,
  sites: [],
  isExclusive: true,
  programs: ['freeradius'],
  async start(stage) {
    const secret = 'the shared secret of the test'
    const at = { address: '127.0.0.1', port: await freePorts(2) }
    const users = 'kim Cleartext-Password := "a password"\n\tFilter-Id := "staff"\n'
    let server = await startFreeRadius(stage, secret, users, at)
    const restartWith = (next: string) => async (): Promise<void> => {
      await server.stop()
      server = await startFreeRadius(stage, next, users, at)
    }
    const servers = [{ host: at.address, port: at.port }]
    return {
      settings: { directory: { radius: { servers, secret, serverTimeout: '2s' }, roles: { viewer: ['staff'] } } },
      use: () => signIn(stage, 'a password'),
      revoke: faultOf(restartWith('another shared secret'), restartWith(secret)),
      stop: faultOf(() => server.stop(), restartWith(secret)),
    }
  },
}
