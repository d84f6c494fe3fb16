/** The leader's decisions, with a CA in memory. `cluster-tests/interop/acme.system.test.ts` uses a real one. */
import test from 'ava'
import { dayMs } from '../../../traffic/certificates/testing/chain.ts'
import { maxJobs } from './manager.ts'
import type { Failure, FailureKind } from './protocol/types.ts'
import { maxChecksPerTick } from './rotation.ts'
import { backoffMs } from './schedule.ts'
import { Page } from '../../../observe/metrics/metrics.ts'
import { acmeMetrics, AcmeTroubles } from './status.ts'
import { reason, World } from '../testing/world.ts'

const [minuteMs, hourMs] = [60_000, 3600_000]
const shop = { name: 'shop', hosts: ['shop.example.test'] }
const byDns = { ...shop, challenge: 'dns-01' }
const fault = (kind: FailureKind, more = {}): Failure => ({ ok: false, kind, type: '', reason: reason(kind), ...more })
const count = (world: World, step: string): number => world.steps.filter((one) => one === step).length

async function withCertificate(): Promise<World> {
  const world = new World()
  await world.run()
  return world
}

for (const certificate of [shop, byDns]) {
  for (const isNoticed of [true, false]) {
    const how = `${'challenge' in certificate ? 'DNS-01' : 'HTTP-01'}, ${isNoticed ? 'stopped' : 'still running'}`
    test(`a new leader after any step issues exactly one certificate (${how})`, async (t) => {
      const undisturbed = new World([certificate])
      await undisturbed.run()
      t.true(undisturbed.steps.length > 10)
      for (const [at, step] of undisturbed.steps.entries()) {
        const world = new World([certificate])
        let takeover: Promise<void> | undefined
        world.afterStep = () => {
          if (world.steps.length !== at + 1) return
          world.elect(isNoticed)
          takeover = Promise.resolve().then(() => world.run())
        }
        await world.run()
        await takeover
        await world.run(minuteMs)
        t.deepEqual(
          [world.status().state, world.issued.length, world.accountKeys.size, world.txt.size, world.served.http],
          ['valid', 1, 1, 0, []],
          `after step ${at}, ${step}: ${world.steps.join(' ')}`,
        )
        t.deepEqual(world.errors, [])
      }
    })
  }
}

test('records show no key, order or challenge', async (t) => {
  const world = new World()
  const values = new Set<string>()
  world.afterStep = () => world.table.entries.forEach(({ value }) => values.add(value))
  await world.run()
  t.true(values.size > 4)
  for (const value of values) t.notRegex(Buffer.from(value, 'base64').toString('latin1'), /PRIVATE KEY|keyPem|token/)
})

test('the CA validates only when the node with the VIP has the challenge', async (t) => {
  const world = new World()
  const holder = { id: 'n2', revisionInForce: 1, vips: [{ name: 'front', state: 'held' as const }] }
  world.otherNodes = [holder]
  await world.run()
  t.is(count(world, 'respond'), 0)
  t.like(world.status(), { state: 'failed', lastError: 'the challenge is not active on n2' })
  world.otherNodes = [
    { ...holder, challengesIndex: Infinity },
    { id: 'stalled', revisionInForce: 0, vips: [] },
  ]
  await world.run(minuteMs)
  t.deepEqual([world.status().state, world.orders.length], ['valid', 1])
})

test('without ARI, it renews at two thirds of the lifetime, with a new key', async (t) => {
  const world = await withCertificate()
  await world.run(59.9 * dayMs)
  t.is(world.issued.length, 1)
  await world.run(0.2 * dayMs)
  t.is(world.issued.length, 2)
  t.not(world.issued[0]!.keyPem, world.issued[1]!.keyPem)
  t.like(world.status(), { state: 'valid', renewalSource: 'lifetime' })
})

test('ARI moves the renewal, survives its own errors, and names the replaced certificate', async (t) => {
  const world = await withCertificate()
  const startEpochMs = world.nowEpochMs + 10 * dayMs
  world.window = { startEpochMs, endEpochMs: startEpochMs + dayMs }
  await world.run(7 * hourMs)
  world.faults.set('renewalInfo', fault('temporary'))
  await world.run(9 * dayMs)
  const { renewalSource, nextRenewalEpochMs } = world.status()
  t.is(renewalSource, 'ari')
  t.true(nextRenewalEpochMs! >= startEpochMs && nextRenewalEpochMs! <= startEpochMs + dayMs)
  await world.run(2 * dayMs)
  t.deepEqual(
    world.issued.map(({ replaces }) => replaces),
    [undefined, 'id0'],
  )
})

test('a certificate that is due on arrival causes no loop of orders', async (t) => {
  const world = new World()
  world.window = { startEpochMs: 0, endEpochMs: 1 }
  await world.run()
  await world.run(50 * minuteMs)
  t.is(world.issued.length, 1)
})

test('other hosts or another key type cause a renewal; their order and the challenge do not', async (t) => {
  const world = await withCertificate()
  const hosts = ['shop.example.test', 'www.example.test']
  const counts: number[] = []
  const changes = [{ hosts }, { hosts: hosts.toReversed(), challenge: 'dns-01' }, { hosts, keyType: 'ec-p384' }]
  for (const change of changes) {
    world.configure([{ ...shop, ...change }])
    await world.run()
    counts.push(world.issued.length)
  }
  t.deepEqual(counts, [2, 2, 3])
})

test('a failed renewal keeps the certificate, backs off, and is critical shortly before the expiry', async (t) => {
  const world = await withCertificate()
  const before = world.store.get('shop')
  world.faults.set('validation', fault('rejected'))
  await world.run(61 * dayMs)
  const lastError = 'the CA could not validate shop.example.test: no response'
  t.like(world.status(), { state: 'failed', failures: 1, lastError })
  const troubles = new AcmeTroubles(world.records)
  t.like(troubles.check(world.nowEpochMs), [{ condition: 'acme-failing', severity: 'warning' }])
  for (let minute = 0; minute < 59; minute++) await world.run(minuteMs)
  t.is(world.status().failures, 5)
  t.is(world.store.get('shop'), before)
  t.like(troubles.check(world.nowEpochMs + 25 * dayMs), [{ severity: 'critical' }])

  world.faults.clear()
  await world.requestRenewal()
  await world.run()
  t.like(world.status(), { state: 'valid', failures: 0, lastError: '' })
  t.deepEqual(troubles.check(world.nowEpochMs), [])
})

test('the backoff doubles, and its limit shrinks with the remaining lifetime', (t) => {
  t.deepEqual(
    [backoffMs(1, true, Infinity, 0), backoffMs(3, false, Infinity, 0), backoffMs(100, false, 30 * dayMs, 0)],
    [10_000, 8 * minuteMs, 6 * hourMs],
  )
  t.deepEqual([backoffMs(20, false, 10 * hourMs, 0), backoffMs(20, false, 1, 1)], [hourMs, 18 * minuteMs])
  t.deepEqual([backoffMs(20, false, -1, 0), backoffMs(5000, false, -1, 0)], [6 * hourMs, dayMs])
  t.deepEqual([backoffMs(5000, true, -1, 0), backoffMs(5000, true, -3 * dayMs, 0)], [15 * minuteMs, 6 * hourMs])
})

test('Retry-After holds for a new leader and for a renewal on demand', async (t) => {
  const world = new World()
  const retryAtEpochMs = world.nowEpochMs + 5 * hourMs
  world.faults.set('newOrder', fault('rateLimited', { retryAtEpochMs }))
  await world.run()
  world.faults.clear()
  world.elect()
  await world.requestRenewal()
  await world.run(4 * hourMs)
  t.is(count(world, 'newOrder'), 1)
  t.like(world.status(), { state: 'failed', nextAttemptEpochMs: retryAtEpochMs })
  await world.run(hourMs)
  t.is(world.status().state, 'valid')
})

test('an outage after finalizing does not cause a second order', async (t) => {
  const world = new World()
  world.faults.set('downloadChain', fault('temporary'))
  await world.run()
  await world.requestRenewal()
  await world.run(hourMs)
  world.faults.clear()
  await world.run(hourMs)
  t.deepEqual([world.status().state, world.orders.length], ['valid', 1])
})

test('an account that the CA has lost is registered again', async (t) => {
  const world = new World()
  world.faults.set('newOrder', fault('accountUnknown'))
  await world.run()
  world.faults.clear()
  await world.run(minuteMs)
  t.deepEqual([world.status().state, count(world, 'register'), world.accountKeys.size], ['valid', 2, 1])
})

test('an uploaded certificate is replaced only on request, and only the version that the request saw', async (t) => {
  const world = await withCertificate()
  await world.requestRenewal()
  const chain = await world.upload()
  await world.run(70 * dayMs)
  t.like(world.store.get('shop'), { chain })
  t.regex(world.status().lastError, /^an uploaded certificate has this name/)
  t.is(world.orders.length, 1)
  await world.requestRenewal()
  await world.run()
  t.deepEqual([world.status().state, world.issued.length], ['valid', 2])
})

test('a certificate that is uploaded during an order is kept', async (t) => {
  const world = new World()
  const other = new World()
  await other.upload()
  const uploaded = other.store.get('shop')!
  world.afterStep = (step) => void (step === 'downloadChain' && world.store.put(uploaded))
  await world.run()
  t.is(world.store.get('shop'), uploaded)
  t.is(world.status().state, 'failed')
})

test('a restored certificate stays managed without the records', async (t) => {
  const restored = new World()
  restored.store.put({ ...(await withCertificate()).store.get('shop')! })
  await restored.run()
  t.deepEqual([restored.status().state, restored.orders.length], ['valid', 0])
})

test('removing the settings removes TXT records and old records, and keeps the certificate', async (t) => {
  const world = new World([byDns])
  world.faults.set('remove', fault('temporary'))
  await world.run()
  world.configure(undefined)
  await world.run(10 * minuteMs)
  t.is(world.txt.size, 1)
  world.faults.clear()
  await world.run(10 * minuteMs)
  t.deepEqual([world.txt.size, world.records.names('certificate'), world.table.entries.size], [0, [], 1])
  await world.run(31 * dayMs)
  t.is(world.table.entries.size, 0)
  t.truthy(world.store.get('shop'))
})

test('many certificates share one registration, and only a few orders are open at once', async (t) => {
  const world = new World(Array.from({ length: 10 }, (_, at) => ({ name: `c${at}`, hosts: [`h${at}.example.test`] })))
  let most = 0
  world.afterStep = () => (most = Math.max(most, world.orders.length - world.store.list.length))
  await world.run()
  t.deepEqual([world.store.list.length, count(world, 'register')], [10, 1])
  t.true(most <= maxJobs)
})

test('4,000 certificates are checked in rotation, and their metrics come in small pieces', async (t) => {
  const world = new World(Array.from({ length: 4000 }, (_, at) => ({ name: `c${at}`, hosts: [`c${at}.example.test`] })))
  await world.upload('c3999')
  const troubles = new AcmeTroubles(world.records)
  for (let tick = 1; tick < 4000 / maxChecksPerTick; tick++) t.deepEqual(troubles.check(world.nowEpochMs), [])
  for (let tick = 0; tick < 2; tick++) t.like(troubles.check(world.nowEpochMs), [{ object: 'c3999' }])
  const page = new Page()
  acmeMetrics(page, world.records, world.nowEpochMs)
  const pieces = [...page.pieces()]
  t.true(pieces.every(({ length }) => length < 1000))
  t.true(pieces.join('').includes('haechi_acme_certificate_state{name="c3999",state="failed"} 1\n'))
})
