import { once } from 'node:events'
import { createServer } from 'node:http'
import type { AddressInfo } from 'node:net'
import test, { type ExecutionContext } from 'ava'
import { validateInput } from '../../../config/typed.ts'
import type { ClusterServiceContext } from '../../../services/context.ts'
import { testContext } from '../../../services/testing/context.ts'
import { RecordStore } from '../../../state/records.ts'
import { documentWith } from '../testing/documents.ts'
import { MonitorService } from './service.ts'
import { revisionOf } from '../../../config/testing/revisions.ts'

/** A single node whose monitor gets 503. */
async function failingNode(t: ExecutionContext, headers = {}) {
  const seen = { requests: 0, commands: 0, nowMs: 0 }
  const server = createServer((_, response) => {
    seen.requests++
    setTimeout(() => response.writeHead(503, headers).end(), 3)
  }).listen(0, '127.0.0.1')
  t.teardown(() => void server.close())
  await once(server, 'listening')
  const document = documentWith({}, (server.address() as AddressInfo).port)
  const state = {
    document,
    get active() {
      return revisionOf(this.document)
    },
    membership: { voters: [], learners: [] },
    records: () => new RecordStore(),
  }
  const cluster = {
    state: () => state,
    isStopping: () => false,
    isCurrent: () => true,
    submit: () => Promise.resolve(seen.commands++),
  }
  const service = new MonitorService(
    { ...testContext(), cluster } as unknown as ClusterServiceContext,
    () => seen.nowMs,
  )
  return { service, state, seen, monitor: document.monitors![0]! }
}

test('the alarm waits for `fall` failures and ends with a pause; the log gets one entry a minute', async (t) => {
  const { service, state, seen, monitor } = await failingNode(t)
  await service.runNow(monitor)
  t.deepEqual(service.troubles(), [])
  await service.runNow(monitor)
  t.like(service.troubles(), [{ object: 'shop', severity: 'critical' }])
  state.document = { ...state.document, monitors: [{ ...monitor, enabled: false }] }
  t.deepEqual(service.troubles(), [])
  for (; seen.nowMs < 180_000; seen.nowMs += 1000) service.everySecond()
  t.is(seen.commands, 3)
})

test('bug: only a node that was cut off postpones storing its results, not one that took part in a failover', async (t) => {
  const commandsAfter = async (leaderlessMs) => {
    const { service, state, seen, monitor } = await failingNode(t)
    service.everySecond()
    for (let run = 0; run < 2; run++) await service.runNow(monitor)
    state.document = { ...state.document, monitors: [{ ...monitor, enabled: false }] }
    service.useVips([], false)
    seen.nowMs += leaderlessMs
    service.useVips([], true)
    for (; seen.nowMs <= 70_000; seen.nowMs += 1000) service.everySecond()
    return seen.commands
  }
  t.deepEqual([await commandsAfter(1000), await commandsAfter(10_000)], [1, 0])
})

test('at most 32 monitors run at once, and each only once', async (t) => {
  const { service, state, seen, monitor } = await failingNode(t)
  const monitors = Array.from({ length: 33 }, (_, index) => ({ ...monitor, name: `m${index}` }))
  state.document = { ...state.document, monitors }
  const results = await Promise.all([...monitors, monitors[0]!].map((one) => service.runNow(one)))
  t.is(seen.requests, 32)
  t.deepEqual(results.slice(32), [undefined, results[0]])
})

test('a maintenance page raises no alarm and costs no availability', async (t) => {
  const { service, monitor } = await failingNode(t, { 'x-haechi-error': 'maintenance' })
  for (let run = 0; run < 3; run++) await service.runNow(monitor)
  t.deepEqual(service.troubles(), [])
  t.like(service.view(monitor), { state: 'maintenance', availability: { upMs: 0, downMs: 0 } })
})

test('a monitor that passes the maintenance page does not report the stopped servers behind it', async (t) => {
  const { service, state, monitor } = await failingNode(t)
  const route = {
    name: 'site',
    hosts: [new URL(monitor.url).hostname],
    paths: [],
    maintenance: { allow: ['127.0.0.1'] },
  }
  state.document = {
    ...state.document,
    listeners: state.document.listeners.map((one) => ({ ...one, routes: [route] })),
  }
  t.like(await service.runNow(monitor), { state: 'maintenance' })
})

test("a site's maintenance holds for the monitors of its hosts and paths", async (t) => {
  const { service, state, monitor } = await failingNode(t)
  const stateWith = async (policy: object) => {
    state.document = { ...state.document, sites: [{ name: 'shop', hosts: ['*.test'], ...policy }] }
    return (await service.runNow(monitor)).state
  }
  const maintenance = { allow: ['127.0.0.1'] }
  t.is(await stateWith({ maintenance }), 'maintenance')
  t.is(await stateWith({ paths: [{ path: '/', maintenance }] }), 'maintenance')
  t.is(await stateWith({ paths: [{ path: '/admin', maintenance }] }), 'failed')
  t.is(await stateWith({ maintenance, listeners: ['other'] }), 'failed')
})

test('a monitor follows the implicit listener of a site', async (t) => {
  const { service, state, seen, monitor } = await failingNode(t)
  const listen = [{ address: '127.0.0.1', httpPort: state.document.listeners[0]!.port }]
  const sites = [{ name: 'shop', hosts: ['shop.test'], servers: ['192.0.2.1:80'], listen }]
  state.document = validateInput({ sites, monitors: [{ ...monitor, listener: 'http' }] }).document
  await service.runNow(state.document.monitors![0]!)
  t.is(seen.requests, 1)
})
