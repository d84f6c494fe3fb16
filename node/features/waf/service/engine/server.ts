/** An engine: reads its setup from stdin, loads the rules, reports on stdout, and serves proxy workers. */
import { randomBytes, timingSafeEqual } from 'node:crypto'
import { once } from 'node:events'
import { createServer, type Socket } from 'node:net'
import { buffer } from 'node:stream/consumers'
import { deserialize } from 'node:v8'
import { libc } from '../../../../../libc/libc.ts'
import { wafMessages } from '../../messages/en.ts'
import { MessageError, type Message } from '../../../../../messages/message.ts'
import { decodeRequest, frameLength, type EngineAddress, type Policy } from '../../filter/protocol.ts'
import { readUpload, readInstalled } from '../rules/source.ts'
import type { ScreenReport } from '../screen/tally.ts'
import { Inspector, type FullInspection } from './inspector.ts'
import { preparePolicy, type PreparedPolicy } from './transaction.ts'

export interface EngineSetup {
  /** Undefined: the installed rule set. */
  readonly upload: Uint8Array | undefined
  /** Of the upload, for messages. */
  readonly name: string
  /** The exclusions of all routes, as `actionListsOf` gives them. */
  readonly exclusions: readonly string[]
  /** SIGUSR2 turns it off later. */
  readonly usesScreen: boolean
}

/** A line of JSON. The first says whether the rules have loaded, and the others are about the screen and the load. */
export type EngineReport =
  | {
      readonly address: EngineAddress
      readonly version: string
      readonly warning: Message | undefined
      readonly unscreenable: string | undefined
    }
  | { readonly screen: ScreenReport; readonly cpuShare: number }
  | { readonly problem: Message }

/** For a connection to send the token. */
const tokenTimeoutMs = 60_000
const reportDelayMs = 1000
/** While requests arrive. */
const trimIntervalMs = 30_000

const report = (what: EngineReport): boolean => process.stdout.write(`${JSON.stringify(what)}\n`)

/** Prepared policies by their JSON. Requests for different sites alternate on a connection. */
const policies = new Map<string, PreparedPolicy>()
const maxPolicies = 256

function policyOf(json: string): PreparedPolicy {
  let policy = policies.get(json)
  if (policy !== undefined) return policy
  if (policies.size === maxPolicies) policies.clear()
  policies.set(json, (policy = preparePolicy(JSON.parse(json) as Policy)))
  return policy
}

function cpuMs(): number {
  const { user, system } = process.threadCpuUsage()
  return (user + system) / 1000
}

export async function runEngine(): Promise<void> {
  const { upload, name, exclusions, usesScreen } = deserialize(await buffer(process.stdin)) as EngineSetup
  // An abstract socket leaves no file behind, but any local process can connect to it: hence the token.
  const address = { path: `\0haechi-waf-${randomBytes(12).toString('hex')}`, token: randomBytes(16).toString('hex') }
  const server = createServer().listen(address.path)
  await once(server, 'listening')
  try {
    const inspector = new Inspector(
      upload === undefined ? readInstalled() : await readUpload(upload),
      name,
      exclusions,
      usesScreen,
    )
    const { version, warning, screening } = inspector
    let timer: NodeJS.Timeout | undefined
    let trimTimer: NodeJS.Timeout | undefined
    let reportedCpuMs = 0
    const trim = (): void => {
      trimTimer = undefined
      libc.mallocTrim(0)
    }
    const reportScreen = (): void => {
      clearTimeout(timer)
      timer = undefined
      const previousMs = reportedCpuMs
      reportedCpuMs = cpuMs()
      report({ screen: screening.takeReport(), cpuShare: (reportedCpuMs - previousMs) / reportDelayMs })
    }
    const onInspected = (): void => {
      if (screening.hasDisagreement) reportScreen()
      else timer ??= setTimeout(reportScreen, reportDelayMs)
      trimTimer ??= setTimeout(trim, trimIntervalMs)
    }
    process.on('SIGUSR2', () => screening.turnOff()).on('exit', reportScreen)
    server.on('connection', (socket) => serve(socket, Buffer.from(address.token), inspector, onInspected))
    // Workers close their connections when their last request has its verdict.
    process.on('SIGTERM', () => server.close(() => process.exit(0)))
    // Loading leaves much garbage, in both heaps.
    globalThis.gc?.({ type: 'major', flavor: 'last-resort' })
    trim()
    reportedCpuMs = cpuMs()
    report({ address, version, warning, unscreenable: screening.unsupported })
  } catch (error) {
    report({ problem: error instanceof MessageError ? error.coded : wafMessages.engineEnded({ cause: String(error) }) })
    server.close()
  }
}

/** A worker sends the token, and then batches of requests. Clean ones get their verdicts before the library runs. */
function serve(socket: Socket, token: Buffer, inspector: Inspector, onInspected: () => void): void {
  let pending: Buffer[] = []
  let pendingBytes = 0
  let neededBytes = token.length
  let isTrusted = false
  let policy: PreparedPolicy | undefined
  socket.on('error', () => undefined).setTimeout(tokenTimeoutMs, () => socket.destroy())
  socket.on('data', (chunk: Buffer) => {
    pending.push(chunk)
    if ((pendingBytes += chunk.length) < neededBytes) return
    let bytes = pending.length === 1 ? chunk : Buffer.concat(pending)
    if (!isTrusted) {
      if (!timingSafeEqual(bytes.subarray(0, token.length), token)) return void socket.destroy()
      isTrusted = true
      socket.setTimeout(0)
      bytes = bytes.subarray(token.length)
    }
    const referred: FullInspection[] = []
    let verdicts = ''
    while (bytes.length >= (neededBytes = frameLength(bytes))) {
      const request = decodeRequest(bytes.subarray(0, neededBytes))
      if (request.policy !== '') policy = policyOf(request.policy)
      const inspect = inspector.screen(request, policy!)
      if (inspect === undefined) verdicts += `${referred.length}\n`
      else referred.push(inspect)
      bytes = bytes.subarray(neededBytes)
    }
    if (verdicts !== '') {
      socket.write(verdicts)
      onInspected()
    }
    for (const inspect of referred) {
      const finding = inspect()
      socket.write(finding === undefined ? '\n' : `${JSON.stringify(finding)}\n`)
      onInspected()
    }
    pending = bytes.length === 0 ? [] : [bytes]
    pendingBytes = bytes.length
  })
}
