/**
 * Changes the addresses in a member's identity.json. The log is never edited: after its next start, the member asks the
 * leader to record them (`../driver/address-announcer.ts`). Peers identify each other by certificate, so a wrong address
 * can cut a member off, but cannot affect a vote or a lease.
 */
import { lstat } from 'node:fs/promises'
import { isIPv6 } from 'node:net'
import { join } from 'node:path'
import { clusterMessages } from '../../messages/en/cluster.ts'
import type { Message } from '../../messages/message.ts'
import type { Membership } from '../core/types.ts'
import { replaceFile } from '../storage/durable-file.ts'
import { formatHostPort, parseHostPort } from '../transport/address.ts'
import type { Identity } from './identity.ts'

/** Each address is `host:port`, or a host alone to keep the port. */
export interface AddressChange {
  readonly address?: string | undefined
  /** Default: moves with `address` if both have the same host now, and otherwise stays. */
  readonly apiAddress?: string | undefined
  /** `NAME=ADDRESS` of the members that move at the same time. It may include this member. */
  readonly peers?: readonly string[] | undefined
}

type Planned =
  | { readonly ok: true; readonly identity: Identity }
  | { readonly ok: false; readonly field: keyof AddressChange; readonly reason: Message }

/** Returns the identity after `change`, or the field at fault. `membership` is the last one that the member knows. */
export function planAddresses(before: Identity, membership: Membership, change: AddressChange): Planned {
  const refuse = (field: keyof AddressChange, reason: Message): Planned => ({ ok: false, field, reason })
  const addresses = new Map([...membership.voters, ...membership.learners].map(({ id, address }) => [id, address]))
  addresses.set(before.id, before.address)
  const moves = (change.peers ?? []).map((text) => ({ field: 'peers' as keyof AddressChange, text }))
  if (change.address !== undefined) moves.push({ field: 'address', text: `${before.id}=${change.address}` })
  const moved = new Map<string, string>()
  for (const { field, text } of moves) {
    const [, node, found] = /^([^=]+)=(.*)$/.exec(text) ?? []
    if (node === undefined || found === undefined) return refuse(field, clusterMessages.badPeerAddress({ found: text }))
    const old = addresses.get(node)
    if (old === undefined) return refuse(field, clusterMessages.notMember({ node }))
    const address = withPortOf(old, found)
    if (address === undefined || isWildcard(hostOf(address)))
      return refuse(field, clusterMessages.badAddress({ found }))
    if ((moved.get(node) ?? address) !== address) return refuse(field, clusterMessages.twoAddresses({ node }))
    moved.set(node, address)
    addresses.set(node, address)
  }
  for (const [id, address] of moved) {
    const node = [...addresses.keys()].find((other) => other !== id && addresses.get(other) === address)
    const field = id === before.id && change.address !== undefined ? 'address' : 'peers'
    if (node !== undefined) return refuse(field, clusterMessages.addressTaken({ address, node }))
  }
  const address = addresses.get(before.id)!
  moved.delete(before.id)
  const identity: Identity = { ...before, address, peerAddresses: Object.fromEntries(moved) }
  if (before.role === 'witness')
    return change.apiAddress === undefined ? { ok: true, identity } : refuse('apiAddress', clusterMessages.witnessApi())
  const follows = hostOf(before.apiAddress) === hostOf(before.address)
  const found = change.apiAddress ?? (follows ? hostOf(address) : before.apiAddress)
  const apiAddress = withPortOf(before.apiAddress, found)
  if (apiAddress === undefined) return refuse('apiAddress', clusterMessages.badAddress({ found }))
  if (apiAddress === address) return refuse('apiAddress', clusterMessages.addressTaken({ address, node: before.id }))
  return { ok: true, identity: { ...identity, apiAddress } }
}

/** Replaces identity.json and keeps its owner and mode, so that root may call it for the service user. */
export async function storeAddresses(directory: string, identity: Identity): Promise<void> {
  const { uid, gid, mode } = await lstat(join(directory, 'identity.json'))
  const text = `${JSON.stringify(identity, undefined, 2)}\n`
  await replaceFile(directory, 'identity.json', text, mode & 0o644, { uid, gid })
}

export const isWildcard = (host: string): boolean => /^[0.:]+$/.test(host)

const hostOf = (address: string): string => parseHostPort(address)?.host ?? ''

function withPortOf(old: string, text: string): string | undefined {
  const port = parseHostPort(old)?.port
  const parsed = parseHostPort(text) ?? parseHostPort(isIPv6(text) ? `[${text}]:${port}` : `${text}:${port}`)
  if (parsed === undefined || parsed.port === 0) return undefined
  // The URL parser rejects mistyped IP addresses, and gives IPv6 the spelling that the interfaces have.
  const host = URL.parse(`http://${formatHostPort(parsed)}`)?.hostname
  if (host === undefined || !(isIPv6(parsed.host) || host === parsed.host.toLowerCase())) return undefined
  return `${host}:${parsed.port}`
}
