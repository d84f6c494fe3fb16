/**
 * Requests to a Kubernetes API server, in JSON over HTTP/1.1. Redirects are not followed, and link-local and cloud
 * metadata addresses are refused.
 */
import { Agent as HttpAgent, type IncomingMessage } from 'node:http'
import { Agent as HttpsAgent } from 'node:https'
import { createSecureContext } from 'node:tls'
import { kubernetesMessages } from '../../messages/en.ts'
import { causeOf } from '../../../../../messages/message.ts'
import { collectorRule } from '../../../../base/http-client/responder-address.ts'
import { readBody, send, type Received } from '../../../../base/http-client/send.ts'
import { explainConnectionError } from '../../../../base/http-client/connection-error.ts'
import { LineSplitter } from './lines.ts'
import { eventOf, objectOf, pageOf, parseJson, statusError } from './responses.ts'
import {
  KubernetesError,
  type Collection,
  type KubernetesAccess,
  type KubernetesClient,
  type KubernetesObject,
  type ObjectReference,
  type Page,
  type PageOptions,
  type Resource,
  type WatchOptions,
} from './types.ts'
import { trustSystemCas } from '../../../../base/x509/system-cas.ts'

export interface ClientLimits {
  /** For a whole request. A watch has this long to start, and may last this much longer than its `timeoutSeconds`. */
  readonly timeoutMs: number
  readonly maxResponseBytes: number
  readonly maxEventBytes: number
}

/** etcd stores objects of up to 1.5 MiB by default, and their JSON is larger. */
const defaultLimits: ClientLimits = { timeoutMs: 15_000, maxResponseBytes: 32 << 20, maxEventBytes: 8 << 20 }
const maxErrorBytes = 64 << 10
/** Shorter than the idle timeouts of the API server and of the usual proxies in front of it. */
const idleTimeoutMs = 4000
/** TCP keepalive detects a vanished host long before a watch is overdue. */
const keepAliveDelayMs = 10_000

interface Call {
  readonly method: 'GET' | 'POST' | 'PATCH'
  readonly path: string
  readonly query?: Readonly<Record<string, string | number | undefined>>
  readonly body?: object
  readonly signal?: AbortSignal | undefined
  /** How long the server may take for the body of a successful response. */
  readonly streamMs?: number
}

/** Never throws: unusable settings make every request fail with the cause. */
export function createClient(access: KubernetesAccess, limits: Partial<ClientLimits> = {}): KubernetesClient {
  return new Client(access, { ...defaultLimits, ...limits })
}

class Client implements KubernetesClient {
  readonly #access: KubernetesAccess
  readonly #limits: ClientLimits
  /** A token that was read from a file often ends with a line feed. */
  readonly #token: string | undefined
  /** The version in which each resource was last listed. */
  readonly #versions = new WeakMap<Resource, string>()
  #agent: HttpAgent | undefined
  #isClosed = false

  constructor(access: KubernetesAccess, limits: ClientLimits) {
    this.#access = access
    this.#limits = limits
    this.#token = access.token?.trim() || undefined
  }

  async get<T extends KubernetesObject>(object: ObjectReference): Promise<T | undefined> {
    try {
      return objectOf<T>(await this.#json({ method: 'GET', path: objectPath(this.#served(object)) }))
    } catch (error) {
      if (error instanceof KubernetesError && error.status === 404) return undefined
      throw error
    }
  }

  async create<T extends KubernetesObject>(collection: Collection, body: object): Promise<T> {
    return objectOf<T>(await this.#json({ method: 'POST', path: collectionPath(this.#served(collection)), body }))
  }

  async patchStatus<T extends KubernetesObject>(
    object: ObjectReference,
    status: object,
    resourceVersion?: string,
  ): Promise<T> {
    const body = resourceVersion === undefined ? { status } : { metadata: { resourceVersion }, status }
    return objectOf<T>(await this.#json({ method: 'PATCH', path: `${objectPath(this.#served(object))}/status`, body }))
  }

  async listPage<T extends KubernetesObject>(collection: Collection, options: PageOptions): Promise<Page<T>> {
    if (options.next !== undefined) return this.#page(this.#served(collection), options)
    const { resource } = collection
    let notFound: unknown
    for (const apiVersion of [resource.apiVersion, ...(resource.olderVersions ?? [])]) {
      try {
        const page = await this.#page<T>({ ...collection, resource: { ...resource, apiVersion } }, options)
        this.#versions.set(resource, apiVersion)
        return page
      } catch (error) {
        if (!(error instanceof KubernetesError) || error.status !== 404) throw error
        notFound = error
      }
    }
    throw notFound
  }

  #served<Target extends Collection>(target: Target): Target {
    const { resource } = target
    return { ...target, resource: { ...resource, apiVersion: this.#versions.get(resource) ?? resource.apiVersion } }
  }

  async #page<T extends KubernetesObject>(collection: Collection, options: PageOptions): Promise<Page<T>> {
    const { labelSelector, fieldSelector } = collection
    const query = { labelSelector, fieldSelector, limit: options.limit, continue: options.next }
    const path = collectionPath(collection)
    return pageOf<T>(await this.#json({ method: 'GET', path, query, signal: options.signal }))
  }

  async watch<T extends KubernetesObject>(collection: Collection, options: WatchOptions<T>): Promise<void> {
    const { labelSelector, fieldSelector } = collection
    const { resourceVersion, timeoutSeconds, signal } = options
    const query = {
      labelSelector,
      fieldSelector,
      watch: 'true',
      allowWatchBookmarks: 'true',
      resourceVersion,
      timeoutSeconds,
    }
    const path = collectionPath(this.#served(collection))
    await this.#send({ method: 'GET', path, query, signal, streamMs: timeoutSeconds * 1000 }, async (incoming) => {
      options.onOpen()
      const lines = new LineSplitter(this.#limits.maxEventBytes)
      for await (const chunk of incoming)
        for (const line of lines.push(chunk)) options.onEvent(eventOf<T>(line, this.#token))
      if (lines.isIncomplete) throw new KubernetesError('invalid', kubernetesMessages.invalidResponse())
    })
  }

  close(): void {
    this.#isClosed = true
    this.#agent?.destroy()
  }

  #json(call: Call): Promise<unknown> {
    return this.#send(call, (incoming) => readJson(incoming, this.#limits.maxResponseBytes))
  }

  /** Sends the request, and passes a successful response to `read`. */
  async #send<Result>(call: Call, read: (incoming: IncomingMessage) => Promise<Result>): Promise<Result> {
    let response: Received | undefined
    try {
      response = await this.#request(call)
      const { status, headers, body } = response
      if (status < 200 || status > 299) {
        const details = await readJson(body, maxErrorBytes).catch(() => undefined)
        throw statusError(status, details, this.#token, headers['retry-after'])
      }
      if (call.streamMs !== undefined) response.restartTimeout(call.streamMs + this.#limits.timeoutMs)
      return await read(body)
    } catch (error) {
      response?.body.destroy()
      if (error instanceof KubernetesError) throw error
      // The error for a host with several addresses has a code but no message.
      const cause =
        explainConnectionError(error, this.#access.url.startsWith('http:')) ??
        (causeOf(error) || ((error as NodeJS.ErrnoException).code ?? ''))
      throw new KubernetesError('connection', kubernetesMessages.connectionFailed({ cause }))
    }
  }

  #request({ method, path, query = {}, body, signal }: Call): Promise<Received> {
    if (this.#isClosed) throw new KubernetesError('connection', kubernetesMessages.clientClosed())
    const url = new URL(this.#access.url)
    url.pathname = url.pathname.replace(/\/$/, '') + path
    for (const [name, value] of Object.entries(query)) if (value !== undefined) url.searchParams.set(name, `${value}`)
    this.#agent ??= agentFor(url, this.#access)
    const contentType = method === 'PATCH' ? 'application/merge-patch+json' : 'application/json'
    return send(url, {
      method,
      agent: this.#agent,
      allowed: collectorRule,
      signal,
      headers: {
        accept: 'application/json',
        'user-agent': 'haechi',
        ...(this.#token === undefined ? {} : { authorization: `Bearer ${this.#token}` }),
        ...(body === undefined ? {} : { 'content-type': contentType }),
      },
      body: body === undefined ? undefined : JSON.stringify(body),
      keepAliveMs: keepAliveDelayMs,
      timeoutMs: this.#limits.timeoutMs,
      timeoutError: (ms) => new KubernetesError('connection', kubernetesMessages.timeout({ seconds: ms / 1000 })),
    })
  }
}

function agentFor(url: URL, { authority, certificate }: KubernetesAccess): HttpAgent {
  // An agent's timeout closes only idle connections.
  const options = { keepAlive: true, maxFreeSockets: 4, timeout: idleTimeoutMs }
  if (url.protocol === 'http:') return new HttpAgent(options)
  if (authority === undefined) trustSystemCas()
  const secureContext = createSecureContext({ ...(authority === undefined ? {} : { ca: authority }), ...certificate })
  return new HttpsAgent({ ...options, secureContext })
}

async function readJson(incoming: IncomingMessage, limit: number): Promise<unknown> {
  const tooLarge = (): Error => new KubernetesError('tooLarge', kubernetesMessages.responseTooLarge({ limit }))
  return parseJson((await readBody(incoming, limit, tooLarge)).toString('utf8'))
}

function collectionPath({ resource: { apiVersion, plural }, namespace }: Collection): string {
  const root = apiVersion.includes('/') ? '/apis' : '/api'
  return `${root}/${apiVersion}${namespace === undefined ? '' : `/namespaces/${segment(namespace)}`}/${plural}`
}

const objectPath = (object: ObjectReference): string => `${collectionPath(object)}/${segment(object.name)}`

/** Names may come from fields of other objects, and must not lead to another path. */
function segment(name: string): string {
  if (/^\.{0,2}$/.test(name)) throw new KubernetesError('invalid', kubernetesMessages.invalidObjectName({ name }))
  return encodeURIComponent(name)
}
