/** A field that can name an outside service must be in the table, or have a reason here why it names none. */
import test from 'ava'
import type { TSchema } from 'typebox'
import { annotationsOf } from '../../node/config/schema/base/parts.ts'
import { ConfigurationDocument } from '../../node/config/schema/document.ts'
import { serviceKinds } from '../../node/observe/dependencies/kinds.ts'
import { table } from '../interop/outside-services/table.ts'

/** Sections whose addresses, hosts and secrets are those of the traffic. A URL in them still needs a decision. */
const trafficSections = /^(vips|pools|listeners|sites|servers|gslb\.zones|discovery\.kubernetes\.controller)\./

/** URLs that Haechi compares with requests, or sends to clients. */
const clientUrls = /\.(cors\.origins|redirect\.location|spiffe\.allow|spiffeIds?)$/

const others: Readonly<Record<string, readonly string[]>> = {
  'Haechi never contacts it': [
    'authProviders.jwt.issuer',
    'authProviders.forward.signInUrl',
    'authProviders.oidc.postLogoutUrl',
    'discovery.kubernetes.controller.externalAuthUrls',
  ],
  'Haechi checks or encrypts with it, and sends it nowhere': [
    'authProviders.jwt.secret',
    'authProviders.basic.users.password',
    'authProviders.basic.users.passwordHash',
    'authProviders.signedUrl.keys.secret',
    'backups.passphrase',
  ],
  'others connect to Haechi': [
    'snmp.listen.address',
    'snmp.community',
    'snmp.users.authPassword',
    'snmp.users.privacyPassword',
    'xds.listen.address',
    'xds.credentials.secret',
  ],
  'traps get no response': ['snmp.receivers.address', 'snmp.receivers.community'],
  'the findings of VIPs cover BGP sessions': ['bgp.neighbors.address', 'bgp.neighbors.password'],
  'a monitor asks a site, and has a finding of its own': ['monitors.url', 'monitors.secrets.secret'],
}

interface Shape {
  readonly type?: string
  readonly pattern?: string
  readonly items?: Shape
  readonly anyOf?: readonly Shape[]
  readonly properties?: Readonly<Record<string, Shape>>
}

function* candidatesOf(shape: Shape, path: string): Generator<string> {
  for (const inner of [...(shape.anyOf ?? []), ...(shape.items ? [shape.items] : [])]) yield* candidatesOf(inner, path)
  for (const [name, inner] of Object.entries(shape.properties ?? {}))
    yield* candidatesOf(inner, path === '' ? name : `${path}.${name}`)
  if (shape.type !== 'string') return
  const { secret, refersTo } = annotationsOf(shape as TSchema)
  const isUrl = /(url|uri|endpoint|issuer)s?$/i.test(path) || (shape.pattern?.includes('://') ?? false)
  const isPeer = /\.(host|address|addresses|servers?)$/.test(path) || secret !== undefined || refersTo === 'pool'
  if (isUrl ? !clientUrls.test(path) : isPeer && !trafficSections.test(path)) yield path
}

test('every URL, server and secret of the schema belongs to a service of the table, or is known to name none', (t) => {
  const classified = [...Object.values(table).map(({ fields }) => fields), ...Object.values(others)].flat()
  const found = new Set(candidatesOf(ConfigurationDocument as Shape, ''))
  t.deepEqual([...found.difference(new Set(classified))], [], 'not classified')
  t.deepEqual([...new Set(classified).difference(found)], [], 'not in the schema')
})

test('every kind of service has a row', (t) => {
  t.deepEqual(
    serviceKinds.filter((kind) => !(table[kind]?.rows.length > 0)),
    [],
  )
})
