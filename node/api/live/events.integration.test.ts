/** Tests server-sent events: the initial state, changes, and resuming after a disconnect. */
import type { ExecutionContext } from 'ava'
import { apiLimits } from '../server.ts'
import { call, document, problemOf, putConfig, test, type World } from '../testing/api.ts'
import type { EventType } from '../contract/types.ts'

interface Heard {
  readonly type: EventType
  readonly id: string
  readonly data: Readonly<Record<string, unknown>>
}

/** Parses the subset of the event stream format (HTML Standard) that the API uses. */
class Listener {
  readonly events: Heard[] = []
  ended = false
  readonly #abort = new AbortController()
  #wake: (() => void)[] = []

  async open(t: ExecutionContext<World>, query = '', headers: Record<string, string> = {}): Promise<Response> {
    t.teardown(() => this.#abort.abort())
    const authorization = `Bearer ${await t.context.token('viewer')}`
    const response = await fetch(`${t.context.api.url}/api/v1/events${query}`, {
      headers: { authorization, ...headers },
      signal: this.#abort.signal,
    })
    void this.#read(response)
      .catch(() => undefined)
      .finally(() => {
        this.ended = true
        this.#woken()
      })
    return response
  }

  async until(condition: () => boolean): Promise<void> {
    while (!condition()) {
      if (this.ended) throw new Error(`the stream ended after ${JSON.stringify(this.events)}`)
      await new Promise<void>((resolve) => this.#wake.push(resolve))
    }
  }

  async end(): Promise<void> {
    while (!this.ended) await new Promise<void>((resolve) => this.#wake.push(resolve))
  }

  close(): void {
    this.#abort.abort()
  }

  has(type: EventType, data: Readonly<Record<string, unknown>> = {}): boolean {
    return this.events.some(
      (event) =>
        event.type === type &&
        Object.entries(data).every(([key, value]) => JSON.stringify(event.data[key]) === JSON.stringify(value)),
    )
  }

  async #read(response: Response): Promise<void> {
    let text = ''
    for await (const part of response.body!.pipeThrough(new TextDecoderStream())) {
      const blocks = (text + part).split('\n\n')
      text = blocks.pop()!
      for (const block of blocks) {
        const fields = Object.fromEntries(
          block.split('\n').map((line) => [line.slice(0, line.indexOf(':')), line.slice(line.indexOf(':') + 2)]),
        )
        if (fields['event'] === undefined) continue
        this.events.push({
          type: fields['event'] as EventType,
          id: fields['id'] ?? '',
          data: JSON.parse(fields['data']!) as Heard['data'],
        })
      }
      this.#woken()
    }
  }

  #woken(): void {
    for (const wake of this.#wake.splice(0)) wake()
  }
}

test('events: a stream sends the current state and then the changes', async (t) => {
  await putConfig(t.context, { ...document, vips: [{ name: 'main', address: '192.0.2.100' }] }, '"1"')
  const listener = new Listener()
  const response = await listener.open(t)
  t.is(response.headers.get('content-type'), 'text/event-stream; charset=utf-8')
  t.is(response.headers.get('x-content-type-options'), 'nosniff')
  await listener.until(() => listener.has('ready'))
  t.deepEqual(
    listener.events.map(({ type, id }) => `${type} ${id}`),
    ['revision 2', 'node ', 'node ', 'node ', 'vip ', 'member ', 'ready '],
  )
  t.true(listener.has('vip', { name: 'main', holders: ['n1'] }))
  t.true(listener.has('member', { pool: 'web', name: 'a', health: 'up' }))
  await putConfig(t.context, document, '"2"')
  t.context.node.changed()
  await listener.until(() => listener.has('vip', { name: 'main', gone: true }))
  t.like(
    listener.events.find(({ id }) => id === '3'),
    { type: 'revision', data: { revision: 3, author: 'olga' } },
  )
})

test('events: a client that reconnects with Last-Event-ID gets the missed events of the requested types', async (t) => {
  for (const retries of [1, 2, 3])
    await putConfig(t.context, { ...document, pools: [{ ...document.pools[0]!, retries }] }, `"${retries}"`)
  const listener = new Listener()
  await listener.open(t, '?types=revision', { 'last-event-id': '2' })
  await listener.until(() => listener.has('ready'))
  t.deepEqual(
    listener.events.map(({ type, id }) => `${type} ${id}`),
    ['revision 3', 'revision 4', 'ready '],
  )
  problemOf(
    t,
    await call(t.context.api, 'GET', '/events?types=weather', { token: await t.context.token('viewer') }),
    400,
    'invalid-request',
  )
})

test('events: streams per client are limited, and closing one frees a slot', async (t) => {
  await t.context.start({ ...apiLimits, events: { ...apiLimits.events, maxStreamsOfClient: 1 } })
  const first = new Listener()
  await first.open(t)
  await first.until(() => first.has('ready'))
  const token = await t.context.token('viewer')
  problemOf(t, await call(t.context.api, 'GET', '/events', { token }), 429, 'too-many-requests')
  first.close()
  let status = 429
  while (status === 429) status = (await call(t.context.api, 'GET', '/events', { token })).status
  t.is(status, 200)
})

test('events: a stream ends with the session', async (t) => {
  await t.context.start({ ...apiLimits, events: { ...apiLimits.events, everyMs: 20 } })
  const listener = new Listener()
  await listener.open(t)
  await listener.until(() => listener.has('ready'))
  await call(t.context.api, 'DELETE', '/session', { token: await t.context.token('viewer') })
  await listener.end()
  t.true(listener.ended)
})

test('events: a first state that is larger than the buffer limit arrives in full', async (t) => {
  await t.context.start({ ...apiLimits, events: { ...apiLimits.events, leastMs: 1, maxBufferedBytes: 1000 } })
  const members = Array.from({ length: 600 }, (_, at) => ({ name: `m${at}`, address: '192.0.2.10', port: at + 1 }))
  await putConfig(t.context, { haechi: 1, pools: [{ name: 'web', members }] }, '"1"')
  const listener = new Listener()
  await listener.open(t, '?types=member')
  await listener.until(() => listener.has('ready'))
  t.is(listener.events.length, 601)
  const status = await call(t.context.api, 'GET', '/status', { token: await t.context.token('viewer') })
  t.is(status.body.pools[0].members.length, 600)
  await putConfig(t.context, { haechi: 1, pools: [{ name: 'web', members: members.slice(1) }] }, '"2"')
  await listener.until(() => listener.has('member', { name: 'm0', gone: true }))
})
