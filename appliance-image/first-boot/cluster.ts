/**
 * Bootstraps or joins a cluster as the order says (`order.ts`). Runs unprivileged, once the network is up. It waits for
 * whatever is missing: the network, the first node, an operator. It writes what it waits for to the journal and to
 * `join-status`, one line that the menu and `haechi status` show.
 */
import { existsSync } from 'node:fs'
import { readdir, rm } from 'node:fs/promises'
import { connect } from 'node:net'
import { networkInterfaces } from 'node:os'
import { join } from 'node:path'
import { setTimeout as sleep } from 'node:timers/promises'
import { restoreFromSpare } from '../../consensus/identity/spare.ts'
import { clusterTraces } from '../../consensus/identity/traces.ts'
import { replaceFile } from '../../consensus/storage/durable-file.ts'
import { joinCluster } from '../../consensus/identity/identity.ts'
import { formatHostPort } from '../../consensus/transport/address.ts'
import { generatePassword } from '../../node/api/auth/password.ts'
import { initNode } from '../../node/cli/commands/cluster/init.ts'
import { firstUser } from '../../node/state/accounts/first-user.ts'
import type { ExpandedDocument } from '../../node/config/schema/document.ts'
import { joinKey, makeSecretRequest, openToken, type SecretRequest } from '../../node/cluster/membership/join-secret.ts'
import { commandLevel } from '../../node/state/level.ts'
import { apiPort, nodePort, readApiAddress } from '../settings/rules.ts'
import { readBody, send } from '../../node/base/http-client/send.ts'
import { printWarning } from '../../node/observe/node-log/journal.ts'
import { nodeDirectory, type Order, readOrder, removeOrder, writeJoinStatus } from './order.ts'
import { vipNamesOf } from '../../node/config/values/listener-address.ts'
import { Revision } from '../../node/config/revision/revision.ts'

/** A join token is valid for 15 minutes. A new one is requested after this time. */
const tokenAgeMs = 10 * 60_000
const answerTimeoutMs = 10_000
const maxAnswerBytes = 64 * 1024
const vipTimeoutMs = 2000

export interface ClusterOptions {
  readonly directory?: string
  readonly say?: (line: string) => void
  /** Pause between attempts. */
  readonly pauseMs?: number
  /** Ports of this machine. */
  readonly ports?: { readonly node: number; readonly api: number }
  /** Exists once a time server has set the clock. If omitted, bootstrap does not wait for the clock. */
  readonly clockFile?: string
  /** How long bootstrap waits for the clock. There may be no time server. */
  readonly clockMs?: number
  readonly signal?: AbortSignal
  /** No attempt starts after this time. If omitted, there is no limit. */
  readonly limitMs?: number
  /** The operator's file on a machine that has neither a menu nor a seed. */
  readonly settingsFile?: string
}

/** The time limit has passed. The message is the last obstacle. */
export class JoinFailure extends Error {}

/** Resolves when this machine belongs to a cluster. Rejects with a `JoinFailure` after `limitMs`. */
export async function foundOrJoin(options: ClusterOptions = {}): Promise<void> {
  const { directory = nodeDirectory, say = console.log, pauseMs = 5000, limitMs = Infinity, signal } = options
  const warn = options.say ?? printWarning
  const deadlineMs = performance.now() + limitMs
  const attempt = new Attempt(directory, options)
  let said = ''
  while (!existsSync(join(directory, 'identity.json'))) {
    signal?.throwIfAborted()
    // Show errors such as a full disk on the screen.
    const waitingFor = await attempt
      .make()
      .catch((error: Error) => `The node could not be set up: ${error.message}. Retrying.`)
    if (waitingFor === undefined) break
    if (waitingFor !== said) {
      warn(waitingFor)
      await writeJoinStatus(waitingFor, directory).catch((error: Error) => warn(error.message))
    }
    said = waitingFor
    if (performance.now() + pauseMs > deadlineMs) throw new JoinFailure(waitingFor)
    await sleep(pauseMs, undefined, signal === undefined ? {} : { signal })
  }
  await rm(join(directory, 'join-status'), { force: true })
  await removeOrder(directory)
  say('This machine belongs to a cluster.')
}

class Attempt {
  readonly #directory: string
  readonly #ports: { readonly node: number; readonly api: number }
  readonly #clockFile: string | undefined
  readonly #clockMs: number
  readonly #settingsFile: string | undefined
  /** When everything except the clock became ready. */
  #readySinceMs: number | undefined
  #asked: { readonly request: SecretRequest; readonly atMs: number } | undefined

  constructor(
    directory: string,
    { ports = { node: nodePort, api: apiPort }, clockFile, clockMs = 20_000, settingsFile }: ClusterOptions,
  ) {
    this.#directory = directory
    this.#ports = ports
    this.#clockFile = clockFile
    this.#clockMs = clockMs
    this.#settingsFile = settingsFile
  }

  /** The advice for an appliance, or else to correct `field` in the operator's file. */
  #advice(onAppliance: string, field: string): string {
    return this.#settingsFile === undefined ? onAppliance : `Correct ${field} in ${this.#settingsFile}.`
  }

  /** Makes one attempt. Returns undefined on success, or else the obstacle with advice. */
  async make(): Promise<string | undefined> {
    // Read each time: an operator may have changed it.
    const order = readOrder(this.#directory)
    if (order === undefined && (await restoreFromSpare(this.#directory)).includes('identity.json')) return undefined
    if (order === undefined)
      return `The data of this node is damaged (identity.json is missing). Run haechi recover${this.#settingsFile === undefined ? ', or choose the recovery in the menu' : ''}.`
    if (order.fault !== undefined) return order.fault
    const host = order.ownAddress ?? addressOf(order.card)
    if (host === undefined)
      return `Waiting for an address on the first network card (${order.card}). ${this.#advice('Is its cable plugged in, and is there a DHCP server? Or set an address in the menu.', 'cluster.ownAddress')}`
    // Binding a non-local address may succeed, but the node would be unreachable.
    if (order.ownAddress !== undefined && !hasAddress(order.ownAddress))
      return `Waiting for the address ${order.ownAddress}, which no network card has. ${this.#advice('Is it right, and does DHCP give it? Set it in the menu, or correct the seed.', 'cluster.ownAddress')}`
    await this.#clean()
    const { join: joining } = order.cluster
    if (joining !== undefined) return this.#join(order, joining, host)
    if (!this.#isClockSet()) return 'Waiting for the time from a time server, for 20 seconds at most.'
    return this.#found(order, host)
  }

  /** Certificates are valid from now, and the seed's secret for a day. Setting the clock later could void both. */
  #isClockSet(): boolean {
    this.#readySinceMs ??= performance.now()
    return (
      this.#clockFile === undefined ||
      existsSync(this.#clockFile) ||
      performance.now() - this.#readySinceMs >= this.#clockMs
    )
  }

  /** Removes what an interrupted attempt left. While the order exists, this machine has never joined a cluster. */
  async #clean(): Promise<void> {
    const leftovers = [...clusterTraces(this.#directory), 'join-secret.json']
    for (const name of await readdir(this.#directory)) {
      if (name.startsWith('.new-') || leftovers.includes(name)) {
        await rm(join(this.#directory, name), { recursive: true, force: true })
      }
    }
  }

  async #found({ name, cluster }: Order, host: string): Promise<string | undefined> {
    const { secret, password: given, configuration } = cluster.create ?? {}
    // Detect a first node that was replaced or reset while its cluster is still running.
    const taken = configuration === undefined ? undefined : await answeringVip(new Revision(configuration).expanded)
    if (taken !== undefined)
      return `Another machine already responds at ${taken}, which this machine's settings assign to a new cluster. ${this.#advice('If that is its old cluster, remove the seed, reset this machine to factory settings, and let it join.', 'cluster.create')}`
    const password = given ?? generatePassword()
    // Store the password first, so that a power cut cannot lock the administrator out.
    if (given === undefined)
      await replaceFile(
        this.#directory,
        'first-password.json',
        `${JSON.stringify({ user: firstUser, password })}\n`,
        0o640,
      )
    await initNode({
      directory: this.#directory,
      id: name,
      address: formatHostPort({ host, port: this.#ports.node }),
      apiAddress: formatHostPort({ host, port: this.#ports.api }),
      password,
      ...(configuration === undefined ? {} : { document: configuration }),
      ...(secret === undefined ? {} : { joinSecret: secret }),
    })
    return undefined
  }

  async #join(
    { name }: Order,
    joining: NonNullable<Order['cluster']['join']>,
    host: string,
  ): Promise<string | undefined> {
    const { role, address = '', secret } = joining
    let { token } = joining
    if (secret !== undefined) {
      const key = joinKey(secret)
      const known = this.#asked
      // Reuse the request, which gets the same token. New tokens on every attempt would evict those of other machines.
      const request =
        known !== undefined &&
        performance.now() - known.atMs < tokenAgeMs &&
        known.request.name === name &&
        known.request.role === role
          ? known.request
          : makeSecretRequest(key, name, role)
      if (request !== known?.request) this.#asked = { request, atMs: performance.now() }
      const answer = await askForToken(address, request)
      if ('error' in answer) return `${answer.error} Retrying.`
      token = openToken(key, request, answer.sealed)
      if (token === undefined)
        return `${address} responds, but does not have this machine's join secret. Is something else at that address? Retrying.`
    }
    try {
      await joinCluster({
        directory: this.#directory,
        token: token ?? '',
        id: name,
        role,
        address: formatHostPort({ host, port: this.#ports.node }),
        apiAddress: role === 'witness' ? '' : formatHostPort({ host, port: this.#ports.api }),
        commandLevel,
      })
      return undefined
    } catch (error) {
      const { message } = error as Error
      // The token is used or expired, so request a new one next time.
      if (/token/.test(message)) this.#asked = undefined
      return secret === undefined && /token/.test(message)
        ? `The cluster refuses this machine: ${message}. Make another token (haechi node token). ${this.#advice('Enter it in the menu, or in a corrected seed.', 'cluster.join.token')}`
        : `Not in the cluster yet: ${message}. Retrying.`
    }
  }
}

/** An interface's address. Prefers IPv4, and skips link-local addresses. */
function addressOf(card: string): string | undefined {
  const usable = (networkInterfaces()[card] ?? []).filter(
    ({ address, internal }) => !internal && !/^(?:fe80:|169\.254\.|127\.)/i.test(address),
  )
  return (usable.find(({ family }) => family === 'IPv4') ?? usable[0])?.address
}

const hasAddress = (wanted: string): boolean =>
  /^(?:127\.|::1$)/.test(wanted) ||
  Object.values(networkInterfaces()).some((addresses) => addresses?.some(({ address }) => address === wanted))

/** Finds a configured VIP that is already in use. A refused connection also counts as in use. */
async function answeringVip({ vips, listeners }: ExpandedDocument): Promise<string | undefined> {
  const answers = await Promise.all(
    vips.map(
      ({ name, address }) =>
        new Promise<string | undefined>((resolve) => {
          const port = listeners.find((listener) => vipNamesOf(listener).includes(name))?.port ?? apiPort
          const socket = connect({ host: address, port })
          const end = (answered: boolean): void => {
            socket.destroy()
            resolve(answered ? address : undefined)
          }
          socket.setTimeout(vipTimeoutMs, () => end(false))
          socket.once('connect', () => end(true))
          socket.once('error', ({ code }: NodeJS.ErrnoException) =>
            end(code === 'ECONNREFUSED' || code === 'ECONNRESET'),
          )
        }),
    ),
  )
  return answers.find((address) => address !== undefined)
}

/** The server's certificate is not verified. Only a holder of the secret can seal a response that decrypts. */
async function askForToken(
  address: string,
  request: SecretRequest,
): Promise<{ readonly sealed: string } | { readonly error: string }> {
  const target = readApiAddress(address)
  if (target === undefined) return { error: `${address} is no address.` }
  // Nodes serve plain HTTP only on loopback.
  const scheme = /^(?:127\.|::1$)/.test(target.host) ? 'http' : 'https'
  let status: number
  let bytes: Buffer
  try {
    const response = await send(new URL(`${scheme}://${formatHostPort(target)}/api/v1/nodes/secret/join`), {
      method: 'POST',
      headers: { 'content-type': 'application/json' },
      body: JSON.stringify(request),
      allowed: 'any',
      rejectUnauthorized: false,
      minVersion: 'TLSv1.3',
      signal: AbortSignal.timeout(answerTimeoutMs),
    })
    status = response.status
    bytes = await readBody(response.body, maxAnswerBytes, () => new Error('its response is too long'))
  } catch (error) {
    const cause = (error as Error).message.split('\n', 1)[0]
    return { error: `Waiting for the first node: ${address} does not respond yet (${cause}).` }
  }
  let answer: { sealed?: unknown; detail?: unknown } = {}
  try {
    answer = (JSON.parse(bytes.toString()) ?? {}) as typeof answer
  } catch {
    // Another kind of server, which is reported below.
  }
  if (status === 200 && typeof answer.sealed === 'string') return { sealed: answer.sealed }
  if (typeof answer.detail === 'string')
    return { error: `${address} says: ${answer.detail.replaceAll(/\p{Cc}/gu, ' ').slice(0, 500)}` }
  return { error: `${address} responds, but is not a Haechi node (status ${status}).` }
}
