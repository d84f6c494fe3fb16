/** The values of the form that publishes a site, and the request that they make. Pure. */
import type { ExpandedDocument } from '../../../api/contract/types.ts'
import { ownAddressesOf, placesOf as placesOfListener } from '../../../config/values/listener-address.ts'
import type { PublishBody } from '../api-schemas.ts'
import { wordsIn } from './data/lists.ts'

export interface Values {
  readonly hosts: string
  readonly servers: string
  /** `vip=NAME`, `newVip=ADDRESS` or `address=ADDRESS`. */
  readonly place: string
  readonly source: 'acme' | 'stored' | 'none'
  readonly certificate: string
  /** Empty: a new account. */
  readonly account: string
  readonly email: string
  readonly agreed: boolean
  /** Undefined: the default CA. */
  readonly directory: string | undefined
  readonly authority: string
  readonly dnsProvider: string
  readonly httpsPort: string
  readonly httpPort: string
  readonly redirect: boolean
  readonly healthPath: string
  readonly verifyServers: boolean
  readonly serverAuthority: string
  readonly serverName: string
  readonly monitor: boolean
  readonly monitorAuthority: string
  readonly bypass: readonly string[]
}

/** What each group of fields gets. `errorAt` takes a JSON pointer into the request. */
export interface FieldsProps {
  readonly document: ExpandedDocument
  readonly values: Values
  readonly set: (change: Partial<Values>) => void
  readonly errorAt: (pointer: string) => string | undefined
}

/** Where a site can listen. `wanted` is an address that the setup has passed on. */
export function placesOf(
  { vips, listeners }: ExpandedDocument,
  wanted: string | null,
): { readonly value: string; readonly label: string }[] {
  const own = listeners.filter(({ protocol }) => protocol.startsWith('http')).flatMap(ownAddressesOf)
  const places = new Map<string, string>([
    ...vips.map(({ name, address }) => [`vip=${name}`, `${address} (${name})`] as const),
    ...own.map((address) => [`address=${address}`, address] as const),
  ])
  const added = /^(?:newVip|address)=(.+)/.exec(wanted ?? '')
  if (added !== null) places.set(added[0], added[1]!)
  if (places.size === 0) places.set('address=0.0.0.0', '0.0.0.0')
  return [...places].map(([value, label]) => ({ value, label }))
}

/** The ports of the listeners that a place has, so that a second site joins them. The standard ports come first. */
export function portsAt({ listeners }: ExpandedDocument, place: string): Pick<Values, 'httpsPort' | 'httpPort'> {
  const here = listeners.filter((one) =>
    placesOfListener(one).some(
      ({ vip, address }) => place === (vip === undefined ? `address=${address}` : `vip=${vip}`),
    ),
  )
  const portOf = (protocol: string, standard: number): string => {
    const own = here.filter((one) => one.protocol === protocol)
    const withSites = own.find(({ routes }) => routes.some(({ hosts }) => hosts.length > 0))
    return String(own.some(({ port }) => port === standard) ? standard : (withSites?.port ?? standard))
  }
  return { httpsPort: portOf('https', 443), httpPort: portOf('http', 80) }
}

export function initialValues(document: ExpandedDocument, query: URLSearchParams): Values {
  const places = placesOf(document, query.get('place'))
  const place = (places.find(({ value }) => value === query.get('place')) ?? places[0]!).value
  return {
    hosts: '',
    servers: query.get('servers') ?? '',
    place,
    source: 'acme',
    certificate: '',
    account: document.acme?.accounts[0]?.name ?? '',
    email: '',
    agreed: false,
    directory: undefined,
    authority: '',
    dnsProvider: '',
    ...portsAt(document, place),
    ...filled({ httpsPort: query.get('httpsPort') ?? '', httpPort: query.get('httpPort') ?? '' }),
    redirect: true,
    healthPath: query.get('healthPath') ?? '',
    verifyServers: true,
    serverAuthority: '',
    serverName: '',
    monitor: false,
    monitorAuthority: '',
    bypass: [],
  }
}

export const hasHttpsServers = ({ servers }: Values): boolean =>
  wordsIn(servers).some((server) => /^https:\/\/|^([^:]+|\[.*\]):443\/?$/i.test(server))

const filled = (fields: Record<string, string>): Record<string, string> =>
  Object.fromEntries(Object.entries(fields).flatMap(([key, text]) => (text.trim() === '' ? [] : [[key, text.trim()]])))

export function bodyOf(values: Values): PublishBody {
  const { source, redirect, verifyServers: verify, serverName } = values
  const [placeField = '', place] = values.place.split('=')
  const serverTls = { verify, ...filled({ serverName, authority: verify ? values.serverAuthority : '' }) }
  return {
    hosts: wordsIn(values.hosts),
    servers: wordsIn(values.servers),
    [placeField]: place,
    ...(source === 'none' ? { tls: false } : { httpsPort: Number(values.httpsPort), redirect }),
    ...((source === 'none' || redirect) && { httpPort: Number(values.httpPort) }),
    ...(source === 'stored' && { certificate: values.certificate }),
    ...(source === 'acme' && { acme: acmeOf(values) }),
    ...(hasHttpsServers(values) && { serverTls }),
    ...filled({ healthPath: values.healthPath }),
    ...(values.monitor && { monitor: filled({ authority: source === 'none' ? '' : values.monitorAuthority }) }),
    bypass: [...values.bypass],
  }
}

function acmeOf({
  account,
  dnsProvider,
  agreed,
  email,
  directory,
  authority,
}: Values): NonNullable<PublishBody['acme']> {
  // An empty directory is sent, and refused: left out, it would mean the public CA.
  const ca = directory === undefined ? {} : { directory: directory.trim(), ...filled({ authority }) }
  const newAccount = { agreeToTerms: agreed, ...filled({ email }), ...ca }
  return { ...(account === '' ? { newAccount } : { account }), ...filled({ dnsProvider }) }
}
