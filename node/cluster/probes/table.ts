/**
 * The nftables table that records the path probes and drops them, so that none reaches a socket or leaves the host.
 * It accepts nothing that another table drops. In nft syntax, where `probe` matches this process's token:
 *
 *   table inet haechi-probes {
 *     chain prerouting { before the fence and the firewall   probe: add @arrived { id }; drop if it came from a gateway }
 *     chain translate { with `forward: nat`                  probe for the forward hook: ct mark set, dnat to its sender }
 *     chain input, chain forward { after the firewall        probe: add @passed { id } if this is its hook; drop }
 *   }
 */
import { randomBytes } from 'node:crypto'
import { AF } from '../../../libc/sockets.ts'
import {
  expression,
  ifEqual,
  ipv4Only,
  ipv6Only,
  jump,
  load,
  nest,
  newChain,
  newFieldSet,
  newRegularChain,
  newRule,
  rawField,
  text,
  u32,
  type NftMessage,
} from '../../../vip/fence/nftables.ts'
import { connectionMark } from '../../../vip/fence/ruleset.ts'
import { attribute } from '../../../vip/kernel/syscalls.ts'
import { OwnedTable } from './owned-table.ts'
import { labelFields, probeHooks } from './packets.ts'

const table = 'haechi-probes'
/** How long the kernel remembers a probe. */
export const recordMs: number = 4000
/** The last priority before connection tracking confirms an entry, so that a probe leaves none. */
const lastPriority: number = 0x7fff_fffe
const hooks = {
  prerouting: { number: 0, priority: -600 },
  translate: { number: 0, priority: -110, type: 'nat' },
  input: { number: 1, priority: lastPriority },
  forward: { number: 2, priority: lastPriority },
} as const
type RecordSet = 'arrived' | 'passed'

const register = u32(1)
const loadField = (name: keyof typeof labelFields): Buffer =>
  load('transport', labelFields[name][0], labelFields[name][1])
const ifHook = (hook: number): Buffer[] => [loadField('hook'), ifEqual(Buffer.of(hook))]
const drop = expression('immediate', attribute(1, u32(0)), nest(2, nest(2, attribute(1, u32(0)))))
const rule = (chain: string, ...expressions: readonly Buffer[]): NftMessage =>
  newRule('inet', table, chain, expressions)

function addIdTo(set: RecordSet): Buffer[] {
  const timeout = attribute(6, Buffer.concat([u32(0), u32(recordMs)]))
  return [
    loadField('id'),
    expression('dynset', attribute(1, text(set)), attribute(3, u32(0)), attribute(4, register), timeout),
  ]
}

/** Gives a probe the connection mark and the DNAT status of a `forward: nat` client, which firewalls match on. */
function translation(isV6: boolean): Buffer[] {
  const [NFT_CT_MARK, NFT_NAT_DNAT] = [3, 1]
  const mark = Buffer.from(Uint32Array.of(connectionMark).buffer)
  const family = u32(isV6 ? AF.INET6 : AF.INET)
  return [
    ...(isV6 ? ipv6Only : ipv4Only),
    expression('immediate', attribute(1, register), nest(2, attribute(1, mark))),
    expression('ct', attribute(2, u32(NFT_CT_MARK)), attribute(4, register)),
    isV6 ? load('network', 8, 16) : load('network', 12, 4),
    expression('nat', attribute(1, u32(NFT_NAT_DNAT)), attribute(2, family), attribute(3, register)),
  ]
}

function ruleset(token: Buffer, translates: boolean): NftMessage[] {
  const isProbe = [loadField('token'), ifEqual(token)]
  const key = rawField('transport', labelFields.id[0], labelFields.id[1])
  const chain = (name: keyof typeof hooks, ...rules: readonly (readonly Buffer[])[]): NftMessage[] => [
    newRegularChain('inet', table, `${name}_probe`),
    ...rules.map((expressions) => rule(`${name}_probe`, ...expressions)),
    newChain('inet', table, name, hooks[name]),
    rule(name, ...isProbe, jump(`${name}_probe`)),
  ]
  const translations = [false, true].map((isV6) => [...ifHook(probeHooks.forward), ...translation(isV6)])
  return [
    ...['arrived', 'passed'].map((set, at) => newFieldSet('inet', table, set, at + 1, { key, isDynamic: true })),
    ...chain('prerouting', addIdTo('arrived'), [...ifHook(probeHooks.none), drop]),
    ...chain('input', [...ifHook(probeHooks.input), ...addIdTo('passed')], [drop]),
    ...chain('forward', [...ifHook(probeHooks.forward), ...addIdTo('passed')], [drop]),
    ...(translates ? chain('translate', ...translations) : []),
  ]
}

export class ProbeTable {
  readonly token: Buffer = randomBytes(labelFields.token[1])
  readonly kernel: OwnedTable = new OwnedTable(table)

  /**
   * Creates or replaces the table, and returns whether the kernel accepted it.
   * @param translates adds the NAT chain, which turns connection tracking on
   */
  install(translates: boolean): boolean {
    return this.kernel.replace(ruleset(this.token, translates))
  }

  /** The ids of the probes of the last `recordMs`; undefined if they cannot be read. */
  read(set: RecordSet): Set<number> | undefined {
    const elements = this.kernel.read(set)
    return elements && new Set(elements.map(({ key }) => key.readUInt32BE(0)))
  }
}
