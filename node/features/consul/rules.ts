/** What Consul sources must fulfil beyond their shape. Pure. */
import { rulesMessages } from '../../../messages/en/rules.ts'
import { coded } from '../../../messages/message.ts'
import { checkedSources } from '../../config/rules/discovery.ts'
import type { FeatureRules } from '../../config/rules/feature.ts'
import type { ProblemList } from '../../config/schema/complete.ts'
import type { ExpandedDocument, Pool, Problem } from '../../config/schema/document.ts'
import { consulMessages } from './messages/en.ts'

const sourceFields = {
  required: ['connection', 'service'],
  optional: ['tags', 'health', 'catalogWeights', 'connect', 'portName'],
} as const

/** One segment of a SPIFFE id, which is also safe in the path of a URL. */
const meshName = /^(?!\.+$)[\w.-]+$/

const hasOnlySidecars = ({ members, discover = [] }: Pool): boolean =>
  members.length === 0 && discover.length > 0 && discover.every(({ connect }) => connect === true)

export const consulRules: FeatureRules = {
  check(document, out) {
    for (const { source, field } of checkedSources(document, 'consul', sourceFields, out)) {
      // In the URL path, such a name would send the connection's token to another endpoint of the API.
      if (/^\.+$|\//.test(source.service ?? '')) out.add(`${field}/service`, consulMessages.serviceName())
      else if (source.connect === true && source.service !== undefined && !meshName.test(source.service))
        out.add(`${field}/service`, consulMessages.meshName())
      if (source.connect === true && source.portName !== undefined)
        out.add(`${field}/portName`, rulesMessages.eitherOr({ one: 'connect', other: 'portName' }))
    }
    for (const [index, { identity }] of (document.discovery?.consul ?? []).entries()) {
      if (identity !== undefined && !meshName.test(identity))
        out.add(`/discovery/consul/${index}/identity`, consulMessages.meshName())
    }
    checkMeshPools(document, out)
    document.pools.forEach((pool, index) => {
      if (!hasOnlySidecars(pool)) return
      for (const name of ['spiffeIds', 'authority', 'certificate', 'serverName'] as const)
        if (pool.tls?.[name]) out.add(`/pools/${index}/tls/${name}`, consulMessages.setByMesh())
    })
  },
  warnings: plainMemberWarnings,
}

const isImplicitlyPlain = ({ tls, discover = [] }: Pool): boolean =>
  tls === undefined && discover.some(({ connect }) => connect === true)

/** Nothing identifies a configured member as a sidecar while the source does not list it. */
function plainMemberWarnings({ pools }: ExpandedDocument): Problem[] {
  return pools.flatMap((pool, index) =>
    (isImplicitlyPlain(pool) ? pool.members : []).map(({ name }, at) => ({
      field: `/pools/${index}/members/${at}`,
      ...coded('message', consulMessages.plainMember({ name })),
    })),
  )
}

/** Refuses every setting with which bytes would reach a sidecar outside Haechi's TLS connection. */
function checkMeshPools({ pools, listeners }: ExpandedDocument, out: ProblemList): void {
  const meshPools = new Set<string>()
  const refuse = (pool: string | undefined, field: string, setting: string): void => {
    if (pool !== undefined && meshPools.has(pool)) out.add(field, consulMessages.needsTls({ pool, setting }))
  }
  pools.forEach(({ name, discover, sendProxyProtocol = 'off' }, index) => {
    if (discover?.some(({ connect }) => connect === true) !== true) return
    meshPools.add(name)
    if (sendProxyProtocol !== 'off') refuse(name, `/pools/${index}/sendProxyProtocol`, 'sendProxyProtocol')
  })
  if (meshPools.size === 0) return
  for (const [index, { protocol, forward, pool, routes }] of listeners.entries()) {
    const isRelayed = protocol === 'udp' || protocol === 'tls-passthrough'
    const ofListener = isRelayed ? `protocol: ${protocol}` : forward === 'direct' ? 'forward: direct' : undefined
    if (ofListener !== undefined) refuse(pool, `/listeners/${index}/pool`, ofListener)
    for (const [at, route] of routes.entries()) {
      const setting = route.passthrough === true ? 'passthrough' : ofListener
      if (setting === undefined) continue
      const field = `/listeners/${index}/routes/${at}`
      refuse(route.pool, `${field}/pool`, setting)
      route.pools?.forEach((share, position) => refuse(share.pool, `${field}/pools/${position}/pool`, setting))
    }
  }
}
