/** The sites of each round. Some stay for the whole run, and the others are created, renamed and removed. Pure. */
import { hostName, memberAddress, memberPort, sitePort, siteVip } from '../large-site/site.ts'

const steadySites = 10
/** A temporary site exists for this many rounds, and is renamed halfway. */
const lifeRounds = 4
/** The history of a removed site stays for a day, so it stops growing only if host names repeat. */
const hostCount = 100
export const hostOf = (site: number): string => hostName(site < steadySites ? site : steadySites + (site % hostCount))
export const hasWaf = (site: number): boolean => site % 7 === 1
export const certificateCount = 10
export const certificateName = (index: number): string => `certificate-${index % certificateCount}`

interface Site {
  readonly number: number
  readonly name: string
}

export function sitesOf(round: number): Site[] {
  const steady = Array.from({ length: steadySites }, (_, number) => ({ number, name: `steady-${number}` }))
  const temporary = Array.from({ length: lifeRounds }, (_, age) => {
    const number = steadySites + lifeRounds + round - age
    return { number, name: `${age < lifeRounds / 2 ? 'new' : 'renamed'}-${number}` }
  })
  return [...steady, ...temporary]
}

const persistence = [{ type: 'cookie' }, { type: 'header', header: 'x-user', maxEntries: 100 }, { type: 'source' }]
/** It fills the session table, and the first round removes it. Its entries expire long before a measurement. */
export const fillingSite = steadySites
const fillingPersistence = { ...persistence[1], maxEntries: 50_000, ttl: '1m' }

const poolOf = ({ number, name }: Site): object => ({
  name,
  persistence: number === fillingSite ? fillingPersistence : persistence[number % persistence.length],
  healthCheck: { type: 'http', path: '/health', interval: '1s' },
  members: [0, 1].map((at) => ({ name: `${name}-${at}`, address: memberAddress(number, at), port: memberPort })),
})

const routeOf = ({ number, name }: Site): object => ({
  name,
  hosts: [hostOf(number)],
  pool: name,
  rateLimit: { requests: 10_000, per: '1s' },
  headers: { setRequest: [{ name: 'X-Site', value: name }] },
  ...(number % 2 === 0 && { cache: {} }),
  ...(number % 5 < 2 && { compression: {} }),
  ...(hasWaf(number) && { waf: {} }),
  ...(number % 4 === 3 && { scripts: ['mark'] }),
})

export function documentOf(round: number): object {
  const sites = sitesOf(round)
  const newest = sites[steadySites]!
  const certificates = Array.from({ length: certificateCount }, (_, index) => certificateName(index))
  const https = { vip: 'main', protocol: 'https', tls: { certificates } }
  // The script changes in every tenth round.
  const source = `export function onRequest(request: ProxyRequest): void {
    request.headers.set('x-script', '${Math.floor(round / 10)}')
  }`
  return {
    haechi: 1,
    vips: [{ name: 'main', address: siteVip, prefixLength: 32, interface: 'lo' }],
    cacheStore: { maxBytes: 4 * 1024 * 1024 },
    scripts: [{ name: 'mark', source }],
    pools: sites.map(poolOf),
    listeners: [
      { ...https, name: 'sites', port: sitePort, routes: sites.map(routeOf) },
      { ...https, name: newest.name, port: 10_000 + (round % 1000), pool: newest.name },
    ],
  }
}
