/**
 * Client of the appliance agent (`appliance-image/agent`), the only part that runs as root: HTTP over a Unix socket.
 * Other installations have no such socket.
 */
import { request as httpRequest } from 'node:http'
import { Readable } from 'node:stream'
import { verbatim } from '../../../messages/en/common.ts'
import { updatesMessages } from '../../../messages/en/updates.ts'
import { causeOf, MessageError, type Message } from '../../../messages/message.ts'
import type { Problem } from '../../config/schema/document.ts'
import { disk } from '../../base/disk/disk.ts'

/** Where the agent of an appliance listens; tests and other machines name their own in HAECHI_AGENT. */
export const agentSocket = (): string => process.env['HAECHI_AGENT'] ?? '/run/haechi/agent.sock'

export const hasAgent = (): Promise<boolean> => disk.exists(agentSocket())

/** A signed release on the data partition. */
export interface BundleView {
  readonly version: string
  /** SHA-256 of the whole file, in hex. */
  readonly sha256: string
  readonly bytes: number
}

/** The last update of this machine, until the next one begins. */
export interface UpdateRecord {
  readonly version: string
  /** The version that was running at installation. */
  readonly from: string
  /** The slot that the release was written to, `A` or `B`. */
  readonly slot: string
  /**
   * `installed`: starts at the next restart. `on-trial`: running, not yet known to be healthy. `good`: it stays.
   * `unfit`: the machine restarts into the old one. `rolled-back`: the old one runs again.
   */
  readonly state: 'installed' | 'on-trial' | 'good' | 'unfit' | 'rolled-back'
  /** What the update waits for, or why it was abandoned; may be empty. */
  readonly reason: string
  /** The release had passed its health check, so a return to the old one is unexpected. */
  readonly hadProved?: true
  /** The release was withdrawn before its first boot, which is not a failure. */
  readonly wasWithdrawn?: true
  /** An operator chose the release that the slot already had. */
  readonly isRollback?: true
  /** The boot id at installation. */
  readonly bootId: string
  readonly atEpochMs: number
  /** The cluster at installation; `degraded` has this node's problems, also as leader or holder. Null: there was no
   *  cluster, or the node did not respond. */
  readonly before: {
    readonly quorum: boolean
    readonly degraded: string
    readonly reachable: readonly string[]
    /** The codes and parameters of `degraded`. Absent if a reason had no code, and in records up to 0.3.0. */
    readonly reasonKeys?: readonly string[]
  } | null
}

export interface RollbackView {
  /** The release in the other slot, if it is usable and older than the running one. */
  readonly target: { readonly version: string; readonly commandLevel: number } | null
  /** Why the machine cannot roll back; empty if it can. */
  readonly obstacle: string
}

export interface AgentStatus {
  readonly release: { readonly version: string; readonly built: string; readonly revision: string }
  /** The running slot, `A` or `B`; empty if unknown. */
  readonly slot: string
  /** The version in the other slot; empty if there is none or it is unknown. */
  readonly otherVersion: string
  readonly rollback: RollbackView
  /** The fingerprint of the key that releases must be signed with. */
  readonly signingKey: string
  /** Changes with every boot. */
  readonly bootId: string
  readonly bundle: BundleView | null
  /** Why the release that was offered last was refused; empty: it was not. */
  readonly refusal: string
  readonly installation: {
    readonly state: 'none' | 'running' | 'done' | 'failed'
    readonly version: string
    /** 0 to 100. */
    readonly percent: number
    /** What is being done, or why it failed. */
    readonly text: string
  }
  readonly update: UpdateRecord | null
  readonly data: { readonly freeBytes: number; readonly totalBytes: number }
  readonly shell: { readonly enabled: boolean }
  /** Milliseconds until unconfirmed network settings are reverted; null: none are on trial. */
  readonly settingsTrialRemainingMs: number | null
}

/** The agent has refused a request. `code` is stable, and the message gives the remedy. */
export class AgentRefusal extends MessageError {
  readonly code: string
  readonly status: number
  /** The fields at fault; empty if the refusal is not about fields. */
  readonly problems: readonly Problem[]
  constructor(message: Message | string, code: string, status: number, problems: readonly Problem[] = []) {
    super(verbatim(message))
    this.problems = problems
    this.code = code
    this.status = status
  }
}

/** This machine is not an appliance, or its agent does not respond. */
export class NoAgent extends MessageError {}

export interface AgentRequest {
  readonly body?: unknown
  /** Sent as it is, instead of `body`. */
  readonly stream?: Readable
  readonly bytes?: number
  /** The idle timeout, in milliseconds. */
  readonly timeoutMs?: number
}

/** Resolves with the unread response. Rejects with `NoAgent` or `AgentRefusal`. */
export function askForStream(
  method: string,
  path: string,
  { body, stream, bytes, timeoutMs = 30_000 }: AgentRequest = {},
  socketPath = agentSocket(),
): Promise<Readable> {
  const payload = body === undefined ? undefined : Buffer.from(JSON.stringify(body))
  return new Promise((resolve, reject) => {
    const headers = {
      ...(payload === undefined ? {} : { 'content-type': 'application/json', 'content-length': payload.length }),
      ...(stream === undefined
        ? {}
        : { 'content-type': 'application/octet-stream', 'content-length': bytes, connection: 'keep-alive' }),
    }
    const outgoing = httpRequest({ socketPath, method, path, headers, agent: false, timeout: timeoutMs })
    let isAnswered = false
    outgoing.on('timeout', () =>
      outgoing.destroy(new MessageError(updatesMessages.agentTimeout({ seconds: timeoutMs / 1000 }))),
    )
    outgoing.on('error', (error: NodeJS.ErrnoException) => {
      // The agent may refuse an upload without reading all of it.
      if (!isAnswered)
        reject(
          new NoAgent(
            error.code === 'ENOENT' || error.code === 'ECONNREFUSED'
              ? updatesMessages.noAgent()
              : updatesMessages.agentUnreachable({ cause: causeOf(error) }),
            { cause: error },
          ),
        )
    })
    outgoing.on('response', (incoming) => {
      isAnswered = true
      if ((incoming.statusCode ?? 500) < 400) return resolve(incoming)
      // The agent does not read the rest of the upload.
      stream?.unpipe(outgoing)
      textOf(incoming).then((text) => {
        outgoing.destroy()
        const {
          code = 'internal',
          message = updatesMessages.agentStatus({ status: incoming.statusCode ?? 500 }),
          messageCoded,
          problems,
        } = parsed(text) as { code?: string; message?: string; messageCoded?: Message; problems?: Problem[] }
        reject(new AgentRefusal(messageCoded ?? message, code, incoming.statusCode ?? 500, problems))
      }, reject)
    })
    if (stream === undefined) outgoing.end(payload)
    else {
      // A refusal can come before the first byte of a large file.
      outgoing.flushHeaders()
      stream.once('error', (error) => outgoing.destroy(error))
      stream.pipe(outgoing)
    }
  })
}

/** Resolves with the parsed JSON response, or undefined if it is empty. Rejects with `NoAgent` or `AgentRefusal`. */
export async function askAgent<T>(
  method: string,
  path: string,
  request: AgentRequest = {},
  socketPath = agentSocket(),
): Promise<T> {
  const incoming = await askForStream(method, path, request, socketPath)
  const text = await textOf(incoming)
  // An upload has kept its connection open.
  if (request.stream !== undefined) incoming.destroy()
  return (text === '' ? undefined : JSON.parse(text)) as T
}

const maxTextLength = 4 * 1024 * 1024

async function textOf(incoming: Readable): Promise<string> {
  let text = ''
  incoming.setEncoding('utf8')
  for await (const piece of incoming) {
    text += piece as string
    if (text.length > maxTextLength) throw new NoAgent(updatesMessages.agentResponseTooLong())
  }
  return text
}

function parsed(text: string): unknown {
  try {
    return JSON.parse(text) ?? {}
  } catch {
    return {}
  }
}
