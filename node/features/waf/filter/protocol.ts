/**
 * The messages between proxy workers, WAF engines and the WAF service. A worker sends an engine a frame per request,
 * and gets one line back. For the oldest request without a verdict, that is empty if the request may pass, or else a
 * `Finding` as JSON. A number lets a later request pass: it counts the older ones that still have no verdict.
 */
import type { WafExclusion } from '../schema.ts'
import type { Head } from '../../../traffic/proxy/http/message/head.ts'

export interface EngineAddress {
  /** Of an abstract unix socket. */
  readonly path: string
  /** The first bytes on a connection. */
  readonly token: string
}

/** The settings of a route that an engine needs. */
export interface Policy {
  readonly paranoiaLevel: number
  readonly anomalyThreshold: number
  readonly maxArguments: number
  readonly timeoutMs: number
  readonly exclusions: readonly WafExclusion[]
}

export interface MatchedRule {
  readonly id: number
  readonly message: string
  readonly target: string
  readonly exclusion: WafExclusion | null
}

export interface MatchedField {
  /** The field's name, with `*` for array indexes and ids. */
  readonly target: string
  readonly rules: readonly number[]
  /** The rules that matched the field's name. */
  readonly nameRules?: readonly number[]
}

export interface Finding {
  readonly score: number
  readonly rules: readonly MatchedRule[]
  /** All matches by field, including those for which `rules` has no room. */
  readonly fields?: readonly MatchedField[]
}

/** What the review knows of a request. */
export interface RequestShape {
  readonly method: string
  /** The path, with `*` for ids. */
  readonly path: string
  /** Whether an exclusion can be limited to the path. */
  readonly isPathUsable: boolean
  readonly contentType: string
  readonly body: 'none' | 'inspected' | 'unreadable' | 'oversized'
  /** Of an oversized body, rounded up to a power of two. */
  readonly bodyBytes?: number
  readonly hasCredentials: boolean
  readonly isS3: boolean
  /** The origin of the page that made the request. */
  readonly origin: 'site' | 'other' | 'unknown'
  readonly fields: readonly (MatchedField & { readonly isInQuery: boolean })[]
}

export interface Observation {
  readonly shape: RequestShape
  /** The status of the member's response, or 0 if there was none. */
  readonly status: number
}

/** The requests of one client on a route. */
export interface ClientReport {
  readonly listener: string
  readonly route: string
  /** An empty name stands for all clients for which the report has no room. */
  readonly client: string
  /** The number of clean, successful requests. */
  passed: number
  unrecorded: number
  readonly observations: Observation[]
}

/** Why a request was not inspected. */
export type Failure = 'unavailable' | 'queue-full' | 'timeout'
export type Result = 'passed' | 'blocked' | 'detected' | Failure

export interface WorkerEvent extends Finding {
  readonly time: number
  readonly client: string
  readonly listener: string
  readonly route: string
  readonly method: string
  readonly host: string
  readonly path: string
  readonly action: 'blocked' | 'detected'
  readonly reason: 'rules' | 'body-too-large'
  /** Both only for `body-too-large`. */
  readonly contentType?: string
  readonly bodyBytes?: number
}

export interface RuleSetState {
  readonly engines: readonly EngineAddress[]
  /** `starting`: no engine has been ready yet. `failed`: the rules cannot be loaded, so waiting is useless. */
  readonly phase: 'starting' | 'running' | 'failed'
}

export interface WafChannel {
  readonly state: {
    /** By name; the installed rule set has the empty one. */
    readonly ruleSets: ReadonlyMap<string, RuleSetState>
    readonly maxQueuedRequests: number
    readonly maxQueuedBytes: number
  }
  readonly toWorker: never
  readonly toService:
    | { readonly type: 'stuck'; readonly path: string }
    /** From `detect` mode, and from `block` mode. */
    | { readonly type: 'evidence' | 'refusals'; readonly reports: readonly ClientReport[] }
    | { readonly type: 'slow'; readonly ruleSet: string }
    | {
        readonly type: 'report'
        /** By listener, since the last report. */
        readonly counts: ReadonlyMap<string, Partial<Record<Result, number>>>
        readonly events: readonly WorkerEvent[]
      }
}

/** A frame has these 32-bit numbers, then the client's address, the head as received, the body and the policy. */
const Slot = { length: 0, policy: 4, flags: 8, client: 12, head: 16, target: 20, host: 28, end: 36 } as const
const Bit = { partial: 1, grpc: 2, http2: 4, http10: 8, noPath: 16, http3: 32 } as const

/**
 * A frame without a body, and without a policy, which means: the same as that of the previous frame on the connection.
 * @param isGrpc the request is a gRPC call, whose body is not inspected
 */
export function encodeHead(head: Head, client: Uint8Array, isGrpc: boolean): Buffer {
  const { start, end } = head
  const headAt = Slot.end + client.length
  const frame = Buffer.allocUnsafe(headAt + end - start)
  const version = head.major === 3 ? Bit.http3 : head.major === 2 ? Bit.http2 : head.minor === 0 ? Bit.http10 : 0
  const flags = version | (isGrpc ? Bit.grpc : 0) | (head.targetEmpty ? Bit.noPath : 0)
  frame.writeUInt32LE(frame.length, Slot.length)
  frame.writeUInt32LE(0, Slot.policy)
  frame.writeUInt32LE(flags, Slot.flags)
  frame.writeUInt32LE(client.length, Slot.client)
  frame.writeUInt32LE(end - start, Slot.head)
  frame.writeUInt32LE(Math.max(0, head.targetStart - start), Slot.target)
  frame.writeUInt32LE(head.targetEnd - head.targetStart, Slot.target + 4)
  frame.writeUInt32LE(Math.max(0, head.hostStart - start), Slot.host)
  frame.writeUInt32LE(head.hostEnd - head.hostStart, Slot.host + 4)
  frame.set(client, Slot.end)
  head.buffer.copy(frame, headAt, start, end)
  return frame
}

/** @param frame from `encodeHead`. @param isPartial more of the body follows */
export function withBody(frame: Buffer, body: Uint8Array, isPartial: boolean): Buffer {
  const whole = Buffer.concat([frame, body])
  whole.writeUInt32LE(whole.length, Slot.length)
  if (isPartial) whole.writeUInt32LE(whole.readUInt32LE(Slot.flags) | Bit.partial, Slot.flags)
  return whole
}

/** @param policy as JSON */
export function withPolicy(frame: Buffer, policy: string): Buffer {
  const whole = Buffer.concat([frame, Buffer.from(policy)])
  whole.writeUInt32LE(whole.length, Slot.length)
  whole.writeUInt32LE(whole.length - frame.length, Slot.policy)
  return whole
}

/** How many bytes the frame at the start of `bytes` needs, as far as they tell. */
export function frameLength(bytes: Buffer): number {
  return bytes.length < Slot.end ? Slot.end : bytes.readUInt32LE(Slot.length)
}

/** Texts are latin1. */
export interface EngineRequest {
  readonly policy: string
  readonly client: string
  readonly method: string
  readonly target: string
  readonly host: string
  readonly version: string
  /** Names are in lower case. */
  readonly headers: readonly (readonly [string, string])[]
  readonly body: Buffer
  readonly isPartial: boolean
  readonly isGrpc: boolean
}

export function decodeRequest(frame: Buffer): EngineRequest {
  const flags = frame.readUInt32LE(Slot.flags)
  const headAt = Slot.end + frame.readUInt32LE(Slot.client)
  const bodyAt = headAt + frame.readUInt32LE(Slot.head)
  const policyAt = frame.length - frame.readUInt32LE(Slot.policy)
  const head = frame.toString('latin1', headAt, bodyAt)
  const part = (slot: number): string => head.substr(frame.readUInt32LE(slot), frame.readUInt32LE(slot + 4))
  const host = part(Slot.host)
  const headers: [string, string][] = host === '' ? [] : [['host', host]]
  for (const line of head.split('\r\n').slice(1, -2)) {
    const colon = line.indexOf(':')
    const name = line.slice(0, colon).toLowerCase()
    // An absolute target overrides Host. The proxy has validated Expect, which Core Rule Set 4 would refuse.
    if (name !== 'host' && name !== 'expect') headers.push([name, trimSpaces(line, colon + 1)])
  }
  return {
    policy: frame.toString('utf8', policyAt),
    client: frame.toString('latin1', Slot.end, headAt),
    method: head.slice(0, head.indexOf(' ')),
    target: (flags & Bit.noPath ? '/' : '') + part(Slot.target),
    host,
    version: flags & Bit.http3 ? '3.0' : flags & Bit.http2 ? '2.0' : flags & Bit.http10 ? '1.0' : '1.1',
    headers,
    body: frame.subarray(bodyAt, policyAt),
    isPartial: (flags & Bit.partial) !== 0,
    isGrpc: (flags & Bit.grpc) !== 0,
  }
}

/** `String.trim` would also remove the byte 0xA0, which can be part of a UTF-8 character. */
function trimSpaces(line: string, start: number): string {
  let end = line.length
  while (start < end && line[start]! <= ' ') start++
  while (end > start && line[end - 1]! <= ' ') end--
  return line.slice(start, end)
}
