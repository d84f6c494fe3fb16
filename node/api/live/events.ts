/**
 * Cluster events as server-sent events (HTML Standard §9.2): the current state, then `ready`, then changes. Revisions
 * have ids, so any node can replay those missed since Last-Event-ID. Everything else is sent as current state, which
 * needs no history. A slow client is disconnected, and can resume.
 */
import type { ServerResponse } from 'node:http'
import { setImmediate as nextTurn, setTimeout as sleep } from 'node:timers/promises'
import type { FastifyInstance, FastifyRequest } from 'fastify'
import type { Static } from 'typebox'
import { apiMessages } from '../../../messages/en/api.ts'
import { inSlices } from '../../base/slices/slices.ts'
import type { HistoryEntry } from '../../state/types.ts'
import { clientAddress, type Identity, identityOfRequest, isStillAuthenticated } from '../auth/guard.ts'
import { problem } from '../contract/problems.ts'
import type { RouteOptions } from '../core/route-kit.ts'
import { EventsQuery } from '../contract/schemas/monitoring.ts'
import type { EventData, EventType } from '../contract/types.ts'
import { emptyEventState, eventsBetween, type EventState, eventStateOf, type StateEvent } from './event-changes.ts'

export interface EventLimits {
  readonly everyMs: number
  /** The least time between two checks for changes. */
  readonly leastMs: number
  readonly maxStreams: number
  /** The most streams of one user from one address. */
  readonly maxStreamsOfClient: number
  /** A stream with this much unread gets no more events, and is ended if that lasts. Bytes. */
  readonly maxBufferedBytes: number
  /** The lifetime of a stream. The client then reconnects, and is authenticated again. */
  readonly maxMs: number
}

export const eventLimits: EventLimits = {
  everyMs: 1000,
  leastMs: 100,
  maxStreams: 100,
  maxStreamsOfClient: 8,
  maxBufferedBytes: 4 * 1024 * 1024,
  maxMs: 3600_000,
}

/** The most missed revisions that are replayed. */
const maxMissed = 200
const commentEveryMs = 15_000
const maxBehindMs = 10_000
const eventsPerTurn = 200

interface Stream {
  readonly raw: ServerResponse
  readonly client: string
  readonly identity: Identity
  readonly types: ReadonlySet<string>
  readonly sinceMs: number
  wroteMs: number
  revision: number
  /** The state that the client has after the events sent so far. */
  known: EventState
  isWriting: boolean
}

export function eventRoutes(app: FastifyInstance, options: RouteOptions, limits: EventLimits = eventLimits): void {
  const { context, now } = options
  const streams = new EventStreams(options, limits)

  app.get<{ Querystring: Static<typeof EventsQuery> }>(
    '/events',
    {
      exposeHeadRoute: false,
      config: { access: 'viewer' },
      schema: {
        tags: ['cluster'],
        summary: 'Server-sent events: revisions, nodes, holders of VIPs, health of members, alarms',
        description:
          'Sends the current state, then `ready`, then changes. With Last-Event-ID, which browsers send automatically, it replays the revisions since that one. Reconnect when the stream ends, after an hour or with the session.',
        querystring: EventsQuery,
        headers: {
          type: 'object',
          properties: { 'last-event-id': { type: 'string', description: 'The newest revision that you know.' } },
        },
        response: { 200: { description: 'Events', content: { 'text/event-stream': { schema: { type: 'string' } } } } },
      },
    },
    (request, reply) => {
      const client = `${identityOfRequest(request).name} ${clientAddress(request)}`
      const own = streams.countOf(client)
      if (streams.size >= limits.maxStreams || own >= limits.maxStreamsOfClient) {
        return problem(
          reply,
          'too-many-requests',
          own >= limits.maxStreamsOfClient
            ? apiMessages.tooManyOwnStreams({ count: own })
            : apiMessages.tooManyStreams({ count: streams.size }),
          { retryAfterMs: 10_000 },
        )
      }
      const { raw } = reply.hijack()
      // Copy the headers that hooks have set, because this response bypasses Fastify.
      for (const [name, value] of Object.entries(reply.getHeaders()))
        if (value !== undefined) raw.setHeader(name, value)
      raw.writeHead(200, {
        'content-type': 'text/event-stream; charset=utf-8',
        'cache-control': 'no-store',
        'x-accel-buffering': 'no',
      })
      const { revision } = context.state()
      streams.add({
        raw,
        client,
        identity: identityOfRequest(request),
        types: new Set(request.query.types?.split(',')),
        sinceMs: now(),
        wroteMs: now(),
        revision: knownRevision(request, revision),
        known: emptyEventState,
        isWriting: false,
      })
      return undefined
    },
  )

  app.addHook('onClose', async () => streams.close())
}

/** Sends events to the open streams. Its timers run only while a stream is open. */
class EventStreams {
  readonly #options: RouteOptions
  readonly #limits: EventLimits
  readonly #streams = new Set<Stream>()
  #lastCheckMs = -Infinity
  #changeTimer: NodeJS.Timeout | undefined
  #intervalTimer: NodeJS.Timeout | undefined
  #unsubscribe: (() => void) | undefined

  constructor(options: RouteOptions, limits: EventLimits) {
    this.#options = options
    this.#limits = limits
  }

  get size(): number {
    return this.#streams.size
  }

  countOf(client: string): number {
    return [...this.#streams].filter((stream) => stream.client === client).length
  }

  add(stream: Stream): void {
    const { raw } = stream
    raw.on('error', (error) => this.#options.log('debug', 'a stream of events failed', { reason: error.message }))
    raw.on('close', () => this.#remove(stream))
    if (this.#streams.size === 0) this.#start()
    this.#streams.add(stream)
    void this.#update([stream])
  }

  close(): void {
    this.#stop()
    for (const stream of this.#streams) stream.raw.destroy()
  }

  #write(stream: Stream, text: string): void {
    if (text === '' || !isOpen(stream)) return
    stream.raw.write(text)
    stream.wroteMs = this.#options.now()
  }

  #remove(stream: Stream): void {
    this.#streams.delete(stream)
    if (this.#streams.size === 0) this.#stop()
  }

  /** Sends the revisions that the client has not received, oldest first. */
  #sendRevisions(stream: Stream): void {
    const { revision } = this.#options.context.state()
    if (revision <= stream.revision) return
    const missed = this.#options.context
      .state()
      .revisions(undefined, Math.min(maxMissed, revision - stream.revision))
      .filter((one) => one.revision > stream.revision)
    for (const one of missed.toReversed())
      this.#write(stream, eventText(stream, 'revision', revisionOf(one), one.revision))
    stream.revision = revision
  }

  #checkStreams(): void {
    clearTimeout(this.#changeTimer)
    this.#changeTimer = undefined
    this.#lastCheckMs = this.#options.now()
    for (const stream of this.#streams) {
      if (
        isStillAuthenticated(stream.identity, this.#options) &&
        this.#options.now() - stream.sinceMs <= this.#limits.maxMs
      )
        continue
      if (stream.isWriting) stream.raw.destroy()
      else stream.raw.end()
    }
    void this.#update([...this.#streams].filter((stream) => isOpen(stream) && !stream.isWriting))
  }

  /** Brings streams up to date. Those that know the same state share one comparison. Never rejects. */
  async #update(due: readonly Stream[]): Promise<void> {
    if (due.length === 0) return
    for (const stream of due) stream.isWriting = true
    try {
      const state = eventStateOf(await this.#options.context.overviewInSlices(false), this.#options.context.alarms())
      for (const stream of due) this.#sendRevisions(stream)
      for (const [known, group] of Map.groupBy(due, (stream) => stream.known)) {
        const events = await inSlices(eventsBetween(known, state))
        for (const stream of group) void this.#writeEvents(stream, events, state)
      }
    } catch (error) {
      this.#options.log('error', `event streams: ${(error as Error).message}`, { stack: (error as Error).stack })
      for (const stream of due) stream.raw.destroy()
    }
  }

  async #writeEvents(stream: Stream, events: readonly StateEvent[], state: EventState): Promise<void> {
    for (let at = 0; (await this.#waitForDrain(stream)) && at < events.length; at += eventsPerTurn) {
      if (at > 0) await nextTurn()
      const texts = events.slice(at, at + eventsPerTurn).map(({ type, data }) => eventText(stream, type, data))
      this.#write(stream, texts.join(''))
    }
    if (stream.known === emptyEventState) this.#write(stream, eventText(stream, 'ready', { revision: stream.revision }))
    // Proxies on the way close a silent connection.
    if (this.#options.now() - stream.wroteMs > commentEveryMs) this.#write(stream, ':\n\n')
    stream.known = state
    stream.isWriting = false
  }

  /** Resolves with whether the stream is still open. Ends one that stays behind. */
  async #waitForDrain(stream: Stream): Promise<boolean> {
    const sinceMs = this.#options.now()
    while (isOpen(stream) && stream.raw.writableLength > this.#limits.maxBufferedBytes) {
      if (this.#options.now() - sinceMs <= maxBehindMs) await sleep(this.#limits.leastMs)
      else {
        this.#options.log('info', 'a stream of events did not keep up and was ended', {
          bufferedBytes: stream.raw.writableLength,
        })
        stream.raw.destroy()
      }
    }
    return isOpen(stream)
  }

  #scheduleCheck(): void {
    if (this.#changeTimer === undefined)
      this.#changeTimer = setTimeout(
        () => this.#checkStreams(),
        Math.max(0, this.#lastCheckMs + this.#limits.leastMs - this.#options.now()),
      )
  }

  #start(): void {
    this.#intervalTimer = setInterval(() => this.#checkStreams(), this.#limits.everyMs)
    this.#unsubscribe = this.#options.context.onChange(() => this.#scheduleCheck())
  }

  #stop(): void {
    clearInterval(this.#intervalTimer)
    clearTimeout(this.#changeTimer)
    this.#changeTimer = undefined
    this.#unsubscribe?.()
    this.#unsubscribe = undefined
  }
}

/** The last revision that the client has. Without a valid Last-Event-ID, only the newest one is sent. */
function knownRevision(request: FastifyRequest, revision: number): number {
  const header = String(request.headers['last-event-id'] ?? '')
  const known = /^\d{1,15}$/.test(header) ? Number(header) : revision - 1
  return known > revision ? revision - 1 : known
}

function revisionOf({ revision, author, comment, atEpochMs, rolledBackTo }: HistoryEntry): EventData['revision'] {
  return { revision, author, comment, atEpochMs, rolledBackTo }
}

function isOpen({ raw }: Stream): boolean {
  return !raw.destroyed && !raw.writableEnded
}

/** Empty if the client has not asked for the type. */
function eventText({ types }: Stream, type: EventType, data: object, id?: number): string {
  if (types.size > 0 && !types.has(type) && type !== 'ready') return ''
  return `event: ${type}\n${id === undefined ? '' : `id: ${id}\n`}data: ${JSON.stringify(data)}\n\n`
}
