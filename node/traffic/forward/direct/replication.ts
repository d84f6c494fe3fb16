/**
 * Copies flow entries between nodes, so that a flow keeps its member when another node gets its packets. Pure.
 *
 * Gossip is authenticated and ordered, but may lose messages. So every node numbers its messages, also sends them
 * when idle, and sends a copy of its whole table to a node that has missed one or has just started. Entries are only
 * added or renewed; they end by their idle timeout. Holders and standbys do the same, so active-active VIPs need no
 * case of their own.
 *
 *   message  "HDF1", kind (1 byte), stream (4), number (4), flows
 *   flow     flow id (8), member id (6), idle seconds (4), state (1)
 */
import { gossipPrefixes } from '../../../observe/gossip/types.ts'
import type { DirectProgram, Flow } from './program/types.ts'
import type { Tables } from './tables.ts'

const magic = Buffer.from(gossipPrefixes.directFlows)
const headBytes = 13
const flowBytes = 19
/** `request` names the stream that is asked for a copy. `begin` to `end` enclose a copy. */
const kinds = { flows: 0, begin: 1, end: 2, request: 3 } as const
const states = { established: 0, closing: 1, unconfirmed: 2 } as const
/** In a request: every node. */
const everyStream = 0

/**
 * The hearts relay each message, so one turn sends at most three of about 15 KiB. With 100 turns a second, that is
 * 160,000 flow changes and 80,000 entries of a copy.
 */
export const flowsPerMessage = 800
const eventMessagesPerTurn = 2
/** A copy reads the table in steps of this many entries, until it has a message's worth or has done `stepsPerTurn`. */
const entriesPerStep = 256
const stepsPerTurn = 512
const heartbeatMs = 500
const requestEveryMs = 1000
/** Most unknown member ids that are remembered. */
const maxUnknownMembers = 16_384

type FlowTable = Pick<DirectProgram, 'takeFlowEvents' | 'scanFlows' | 'putFlow'>
type Members = Pick<Tables, 'slotOf' | 'memberIdOf'>

interface Peer {
  stream: number
  number: number
  /** `complete`: nothing was missed since the end of a copy. */
  state: 'incomplete' | 'copying' | 'complete'
  requestedMs: number
}

export function isReplicationMessage(data: Uint8Array): boolean {
  return data.length >= headBytes && magic.equals(data.subarray(0, magic.length))
}

function encodeHead(kind: number, stream: number, number: number, flows = 0): Buffer {
  const message = Buffer.alloc(headBytes + flows * flowBytes)
  magic.copy(message)
  message[4] = kind
  message.writeUInt32LE(stream, 5)
  message.writeUInt32LE(number, 9)
  return message
}

export class Replication {
  readonly #table: FlowTable
  readonly #members: Members
  readonly #stream: number
  readonly #send: (message: Uint8Array) => void
  readonly #peers = new Map<string, Peer>()
  /** Members that other nodes' flows have named before this node had them. */
  readonly #unknown = new Set<number>()
  #number = 0
  #sentMs = -Infinity
  /** Where the copy under way continues. */
  #cursor: number | undefined
  #isCopyWanted = false

  /** @param stream a random 32-bit number other than 0. @param send to all other nodes */
  constructor(table: FlowTable, members: Members, stream: number, send: (message: Uint8Array) => void) {
    this.#table = table
    this.#members = members
    this.#stream = stream
    this.#send = send
  }

  /** Whether this node has the flows of all nodes that it has heard, and of at least one. */
  get isComplete(): boolean {
    return this.#peers.size > 0 && [...this.#peers.values()].every(({ state }) => state === 'complete')
  }

  /** Whether any node has been heard. */
  get hasPeers(): boolean {
    return this.#peers.size > 0
  }

  /** Asks every node for its table. */
  requestCopies(): void {
    this.#send(encodeHead(kinds.request, everyStream, 0))
  }

  /** Sends the whole table, after the copy that may be under way. */
  sendCopy(): void {
    this.#isCopyWanted = true
  }

  /** Call it after members were added: flows that named them too early were discarded. */
  onMembersChanged(): void {
    if (![...this.#unknown].some((id) => this.#members.slotOf(id) !== undefined)) return
    this.#unknown.clear()
    for (const peer of this.#peers.values()) peer.state = 'incomplete'
  }

  /** Call it every few milliseconds. */
  turn(nowMs: number): void {
    for (let sent = 0; sent < eventMessagesPerTurn; sent++) {
      const flows = this.#table.takeFlowEvents(flowsPerMessage)
      if (flows.length > 0) this.#sendFlows(kinds.flows, flows, nowMs)
      if (flows.length < flowsPerMessage) break
    }
    if (this.#cursor === undefined && this.#isCopyWanted) {
      this.#isCopyWanted = false
      this.#cursor = 0
      this.#sendFlows(kinds.begin, [], nowMs)
    }
    if (this.#cursor !== undefined) this.#continueCopy(this.#cursor, nowMs)
    if (nowMs - this.#sentMs >= heartbeatMs) this.#sendFlows(kinds.flows, [], nowMs)
  }

  #continueCopy(from: number, nowMs: number): void {
    const found: Flow[] = []
    let cursor = from
    for (let step = 0; step < stepsPerTurn && found.length + entriesPerStep <= flowsPerMessage; step++) {
      const { flows, next } = this.#table.scanFlows(cursor, entriesPerStep)
      found.push(...flows)
      cursor = next
      if (next === 0) break
    }
    this.#cursor = cursor === 0 ? undefined : cursor
    if (cursor === 0 || found.length > 0) this.#sendFlows(cursor === 0 ? kinds.end : kinds.flows, found, nowMs)
  }

  #sendFlows(kind: number, flows: readonly Flow[], nowMs: number): void {
    this.#number = (this.#number + 1) >>> 0
    const message = encodeHead(kind, this.#stream, this.#number, flows.length)
    let at = headBytes
    for (const { id, slot, idleSeconds, isClosing, isUnconfirmed } of flows) {
      const member = this.#members.memberIdOf(slot)
      if (member === undefined) continue
      message.writeBigUInt64LE(id, at)
      message.writeUIntLE(member, at + 8, 6)
      message.writeUInt32LE(Math.max(0, idleSeconds), at + 14)
      message[at + 18] =
        isClosing === true ? states.closing : isUnconfirmed === true ? states.unconfirmed : states.established
      at += flowBytes
    }
    this.#sentMs = nowMs
    this.#send(message.subarray(0, at))
  }

  /** @param data for which `isReplicationMessage` holds */
  receive(from: string, data: Uint8Array, nowMs: number): void {
    const message = Buffer.from(data.buffer, data.byteOffset, data.length)
    const [kind, stream, number] = [message[4], message.readUInt32LE(5), message.readUInt32LE(9)]
    if (kind === kinds.request) {
      if (stream === this.#stream || stream === everyStream) this.sendCopy()
      return
    }
    const peer = this.#peers.get(from) ?? { stream, number, state: 'incomplete', requestedMs: -Infinity }
    this.#peers.set(from, peer)
    if (stream !== peer.stream || number !== (peer.number + 1) >>> 0) peer.state = 'incomplete'
    peer.stream = stream
    peer.number = number
    if (kind === kinds.begin && peer.state === 'incomplete') peer.state = 'copying'
    if (kind === kinds.end && peer.state === 'copying') peer.state = 'complete'
    for (let at = headBytes; at + flowBytes <= message.length; at += flowBytes) {
      const member = message.readUIntLE(at + 8, 6)
      const slot = this.#members.slotOf(member)
      if (slot !== undefined)
        this.#table.putFlow({
          id: message.readBigUInt64LE(at),
          slot,
          idleSeconds: message.readUInt32LE(at + 14),
          isClosing: message[at + 18] === states.closing,
          isUnconfirmed: message[at + 18] === states.unconfirmed,
        })
      else if (this.#unknown.size < maxUnknownMembers) this.#unknown.add(member)
    }
    if (peer.state === 'incomplete' && nowMs - peer.requestedMs >= requestEveryMs) {
      peer.requestedMs = nowMs
      this.#send(encodeHead(kinds.request, stream, 0))
    }
  }
}
