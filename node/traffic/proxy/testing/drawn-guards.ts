/** For tests: adds guards of every kind to drawn configurations, and draws requests that they tell apart. */
import { createHmac } from 'node:crypto'
import type { ConfigurationDocument } from '../../../config/schema/document.ts'
import { validateDocument } from '../../../config/validate.ts'
import { Draws, type DrawnRequest } from './drawn-configurations.ts'

export interface GuardedRequest extends DrawnRequest {
  readonly headers: readonly { readonly name: string; readonly value: string }[]
  readonly bodyBytes: number
}

const office = '10.0.0.0/8'
const guests = '10.9.0.0/16'
/** The databases of `mmdb.ts` locate these in KR, and in AS 64497. */
const korea = '192.0.2.0/24'
const partner = '203.0.113.0/25'
const linkLocal = 'fe80::/10'

const secret = 's'.repeat(32)
const sections = {
  accessLists: [
    { name: 'office', prefixes: [office, linkLocal] },
    { name: 'guests', prefixes: [guests, partner] },
  ],
  geoDatabases: { country: 'countries', asn: 'networks' },
  scripts: [{ name: 'check', source: 'export function onRequest() {}' }],
  authProviders: {
    basic: [{ name: 'basic', users: [{ name: 'kim', password: 'password' }] }],
    jwt: [{ name: 'jwt', secret }],
    signedUrl: [{ name: 'signed', keys: [{ name: 'one', secret }] }],
    ldap: [{ name: 'ldap', servers: ['ldaps://directory.test'], baseDn: 'dc=test' }],
    forward: [{ name: 'forward', pool: 'r' }],
    oidc: [{ name: 'oidc', issuer: 'https://login.test', clientId: 'app' }],
  },
}
export const providerNames: readonly string[] = Object.values(sections.authProviders).map(([one]) => one!.name)

const tokenBody = [{ alg: 'HS256' }, { sub: 'kim', exp: 2 ** 32 }]
  .map((part) => Buffer.from(JSON.stringify(part)).toString('base64url'))
  .join('.')
const token = `${tokenBody}.${createHmac('sha256', secret).update(tokenBody).digest('base64url')}`

/** A client's second request exceeds it. */
const once = { requests: 1, per: '1h' }

type Owner = Record<string, unknown> & { routes?: Owner[]; paths?: Owner[] }

export class GuardDraws {
  readonly #draws: Draws
  #clients = 0

  constructor(seed: string) {
    this.#draws = new Draws(seed)
  }

  /** A valid document. A drawn setting that validation refuses at its place is left out. */
  document(): ConfigurationDocument {
    const draws = this.#draws
    const input = structuredClone({ ...draws.document(), ...sections }) as unknown as Record<string, Owner[]>
    const [listener, sites] = [input['listeners']![0]!, input['sites']!]
    const trySetting = (owner: Owner, fields: object): void => {
      const former = { ...owner }
      Object.assign(owner, fields)
      if (validateDocument(structuredClone(input)).ok) return
      for (const name of Object.keys(fields)) delete owner[name]
      Object.assign(owner, former)
    }
    if (draws.chance(30)) {
      const clientAuth = draws.pick([{}, { clientAuth: { mode: 'optional', authority: 'ca' } }])
      trySetting(listener, { protocol: 'https', tls: { certificates: ['site'], ...clientAuth } })
    }
    if (draws.chance(15))
      trySetting(
        listener,
        draws.pick([{ allow: ['office'] }, { deny: ['guests'] }, { allow: ['office'], deny: ['guests'] }]),
      )
    // The same kind in several places shows whose setting applies.
    const kinds = Array.from({ length: 3 }, () => draws.pick(Object.keys(this.#guards())))
    for (const owner of [listener, ...listener.routes!, ...sites, ...sites.flatMap(({ paths = [] }) => paths)])
      for (const kind of kinds) if (draws.chance(25)) trySetting(owner, draws.pick(this.#guards()[kind]!))
    const checked = validateDocument(input)
    if (!checked.ok) throw new Error(JSON.stringify(checked.problems))
    return checked.document
  }

  /** Up to 100 consecutive requests come from different clients, so that none uses up the limits of another. */
  request(): GuardedRequest {
    const draws = this.#draws
    const request = draws.request()
    const n = (this.#clients++ % 100) + 1
    const sources = [`10.0.0.${n}`, `10.0.0.${n}`, `10.9.0.${n}`, `192.0.2.${n}`, `203.0.113.${n}`, `fe80:${n}::1%eth0`]
    return {
      ...request,
      source: draws.pick(sources),
      headers: draws.chance(20) ? [{ name: 'Authorization', value: `Bearer ${token}` }] : [],
      bodyBytes: request.method === 'POST' ? draws.pick([10, 2000]) : 0,
    }
  }

  /** By kind: the fields that a listener, route, site or path may get. */
  #guards(): Record<string, readonly object[]> {
    const draws = this.#draws
    const networks = [draws.pick([office, office, guests, korea, partner, linkLocal])]
    const auth = { provider: draws.pick(providerNames) }
    const off = (name: string): object[] => [{ [name]: { enabled: false } }, { except: [name] }]
    return {
      addresses: [
        { access: { allowSources: networks } },
        { access: { denySources: networks } },
        { access: { allowLists: ['office'], denySources: networks } },
        { access: { allowSources: networks, denyLists: ['guests'] } },
        ...off('access'),
      ],
      certificate: [
        { access: { clientAuthority: 'ca' } },
        { access: { clientAuthority: 'ca', certificateOptional: true } },
        { access: { clientAuthority: 'ca', certificateOptional: true, subjectRegex: 'CN=kim' } },
      ],
      concurrency: [
        { access: { maxRequestsPerSource: 1 } },
        { access: { maxRequestsPerSource: 1, limitExempt: networks } },
      ],
      spiffe: [
        { spiffe: { allow: ['spiffe://corp.test'] } },
        { spiffe: { allow: ['spiffe://corp.test'] }, access: { clientAuthority: 'ca' } },
      ],
      auth: [{ auth }, { auth }, { auth, access: { authExempt: networks } }, { access: { authExempt: networks } }],
      authOff: [{ auth }, { auth }, ...off('auth')],
      rateLimit: [
        { rateLimit: once },
        { rateLimit: { ...once, requests: 2 } },
        { rateLimit: once, access: { limitExempt: networks } },
        { rateLimit: once, access: { limitGroup: 'group' } },
      ],
      geo: [
        { geo: { allowCountries: ['KR'], allowPrivate: draws.chance(50) } },
        { geo: { denyCountries: ['KR'] } },
        { geo: { denyAsns: [64_497] } },
        ...off('geo'),
      ],
      waf: [{ waf: { mode: 'block' } }, { waf: { mode: 'detect' } }, { waf: { paranoiaLevel: 2 } }, ...off('waf')],
      ban: [{ ban: once }, { ban: { ...once, exempt: networks } }, { ban: { errors: 9 } }, ...off('ban')],
      challenge: [{ challenge: {} }, { challenge: once }, { challenge: { exempt: networks } }, ...off('challenge')],
      maintenance: [{ maintenance: { allow: networks } }, ...off('maintenance')],
      bodyLimit: [{ maxRequestBodyBytes: 1000 }, { maxRequestBodyBytes: 5000 }, { maxRequestBodyBytes: 0 }],
      scripts: [{ scripts: ['check'] }],
    }
  }
}
