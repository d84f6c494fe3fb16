/** Writes a layout as a haproxy.cfg and a keepalived.conf, and runs the product's importer on them. Pure. */
import { noFiles } from '../../node/import/draft/files.ts'
import { convert } from '../../node/import/import.ts'
import type { ConfigurationDocument } from '../../node/config/schema/document.ts'
import { servicePrefixLength } from '../lab/datacenter-hosts.ts'
import { ports } from '../lab/plan.ts'
import { hasOnlyVipInSubnet, listenersOf, pools, scopesOf, type Layout } from './draw.ts'

function haproxyFile(layout: Layout): string {
  const listeners = listenersOf(layout).filter(({ pool }) => pool !== 'nat')
  const frontends = listeners.map(
    ({ name, address, pool }) => `frontend ${name}
  bind ${address === '0.0.0.0' ? '*' : address}:${pools[pool].port}
  default_backend ${pool}`,
  )
  const backends = [...new Set(listeners.map(({ pool }) => pool))].map(
    (pool) => `backend ${pool}
  option httpchk GET /health
  server ${pools[pool].host} ${pools[pool].address}:${ports.backend} check inter 1s rise 1 fall 2`,
  )
  const timeouts = ['connect 5s', 'client 50s', 'server 50s', 'check 1s'].map((value) => `  timeout ${value}`)
  return ['defaults', '  mode http', ...timeouts, ...frontends, ...backends, ''].join('\n')
}

/** The addresses have no prefix length, as is usual with keepalived, unless only they are in the gateway's subnet. */
function keepalivedFile(layout: Layout): string {
  const prefixes = hasOnlyVipInSubnet(layout) ? { 4: `/${servicePrefixLength}`, 6: '/64' } : { 4: '', 6: '' }
  const instances = layout.vips.map(
    ({ name, address, family }, at) => `vrrp_instance ${name} {
  interface eth0
  virtual_router_id ${at + 1}
  virtual_ipaddress {
    ${address}${prefixes[family]}
  }
}`,
  )
  const groups = scopesOf(layout).map(
    (scope) => `vrrp_sync_group ${scope} {
  group {
    ${layout.vips.flatMap((vip) => (vip.scope === scope ? vip.name : [])).join('\n    ')}
  }
}`,
  )
  return [...groups, ...instances, ''].join('\n')
}

/** Its VIPs are active-passive, and it has no `forward: nat` listener. @throws Error if the import fails */
export function importedDocument(layout: Layout): ConfigurationDocument {
  const keepalived = { name: 'keepalived.conf', text: keepalivedFile(layout), files: noFiles }
  const result = convert(haproxyFile(layout), 'haproxy', noFiles, { keepalived })
  if (typeof result === 'string') throw new Error(result)
  if (result.problems.length > 0) throw new Error(JSON.stringify(result.problems))
  return result.document as ConfigurationDocument
}
