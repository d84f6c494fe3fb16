/**
 * The nftables rules that mark a draining VIP's packets for local delivery (`../handover/local-delivery.ts`). Encoding
 * only, no I/O. The table exists only during drains, and ends with the control process. FLOW is described in `flows.ts`.
 *
 *   table inet haechi_drain {
 *     chain prerouting { type filter hook prerouting priority 200
 *       ip daddr @addresses4 meta mark set `deliveryMark`       the fence has dropped all that the drain does not permit
 *     chain output { type route hook output priority 200
 *       SYN: delete @flows4 { FLOW }
 *       FLOW @flows4 meta mark set `deliveryMark` } }           connections that have both ends on this host
 *
 * Both chains run late, so that a host's firewall neither overwrites the mark nor uses it in a reverse path check.
 */
import { deliveryMark } from '../../libc/rtnetlink.ts'
import { bytesOf } from '../kernel/parsed-addresses.ts'
import { forgetOnSyn, layout, loadFlow, newFlowSet, tcp, versionOf, versions } from './flows.ts'
import {
  changeKeys,
  ifInSet,
  load,
  newChain,
  newRule,
  newSet,
  newTransientTable,
  NFT_SET_EVAL,
  type NftMessage,
  setMark,
} from './nftables.ts'

const priority = 200
const NF_INET_PRE_ROUTING = 0
const NF_INET_LOCAL_OUT = 3

export function deliveryTable(table: string): NftMessage[] {
  const rule = (chain: string, ...expressions: readonly Buffer[]): NftMessage =>
    newRule('inet', table, chain, expressions)
  const mark = setMark(deliveryMark)
  return [
    newTransientTable('inet', table),
    newChain('inet', table, 'prerouting', { number: NF_INET_PRE_ROUTING, priority }),
    newChain('inet', table, 'output', { number: NF_INET_LOCAL_OUT, priority, type: 'route' }),
    ...versions.flatMap((version) => {
      const { bytes, destination, only } = layout[version]
      const [addresses, flows] = [`addresses${version}`, `flows${version}`]
      return [
        newSet('inet', table, addresses, bytes, false, version),
        newFlowSet('inet', table, flows, version, NFT_SET_EVAL),
        rule('prerouting', ...only, load('network', destination, bytes), ifInSet(addresses, true), ...mark),
        rule('output', ...only, ...tcp, ...forgetOnSyn(version, flows)),
        rule('output', ...only, ...tcp, ...loadFlow(version, 'client'), ifInSet(flows, true), ...mark),
      ]
    }),
  ]
}

export function deliverTo(table: string, address: string): NftMessage[] {
  return changeKeys('newElements', 'inet', table, `addresses${versionOf(address)}`, [bytesOf(address)])
}

export function stopDeliveringTo(table: string, address: string): NftMessage[] {
  return changeKeys('deleteElements', 'inet', table, `addresses${versionOf(address)}`, [bytesOf(address)])
}

/** Adds connections from this host to a VIP. They need no removal: a SYN deletes the key of a closed one. */
export function deliverFlows(table: string, address: string, keys: readonly Buffer[]): NftMessage[] {
  return changeKeys('newElements', 'inet', table, `flows${versionOf(address)}`, keys)
}
