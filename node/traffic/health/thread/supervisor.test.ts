/** The monitor with its real thread, against servers on loopback. */
import { once } from 'node:events'
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { createServer, type AddressInfo, type Socket } from 'node:net'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import test, { type ExecutionContext } from 'ava'
import { until } from '../../../../testing/until.ts'
import { setStorageStalled } from '../../../base/threads/storage-flag.ts'
import { createHealthMonitor, type HealthMonitorOptions } from '../monitor.ts'
import { copiesOf, poolOf } from '../testing/pools.ts'
import { startHealthThread } from './supervisor.ts'

const check = { type: 'http', interval: '10ms', timeout: '60s', rise: 1, fall: 1 }

async function setUp(t: ExecutionContext, options: Partial<HealthMonitorOptions> = {}) {
  const member = { status: 200, delayMs: 0, requests: 0, resets: 0, unanswered: [] as Socket[] }
  const server = createServer((socket) => {
    socket.on('error', () => member.resets++)
    socket.on('data', () => {
      member.requests++
      const { status } = member
      if (status === 0) member.unanswered.push(socket)
      else setTimeout(() => socket.write(`HTTP/1.1 ${status} X\r\n\r\n`), member.delayMs)
    })
  })
  await once(server.listen(0, '127.0.0.1'), 'listening')
  const changes: string[] = []
  const monitor = createHealthMonitor({
    startScheduler: startHealthThread,
    onChange: (_pool, _member, health) => changes.push(health),
    ...options,
  })
  t.teardown(() => {
    monitor.stop()
    server.close()
  })
  return {
    member,
    monitor,
    changes,
    port: (server.address() as AddressInfo).port,
    status: () => monitor.statusOf('web', 'a')!,
  }
}

test.serial('the thread reports only changes, and durations come from shared memory', async (t) => {
  let reports = 0
  const { member, monitor, changes, port, status } = await setUp(t, { onProbe: () => reports++ })
  monitor.configure([poolOf(port, check)])
  await until(() => member.requests > 5 && status().health === 'up')
  const before = status().lastProbe
  member.delayMs = 40
  await until(() => status().lastProbe !== before)
  t.is(reports, 1)
  member.status = 503
  await until(() => status().health === 'down')
  t.regex(status().lastProbe, /^503 in \d+ ms$/)
  t.deepEqual(changes, ['checking', 'up', 'down'])

  t.is(member.resets, 0, 'few probes close their connections normally')
  monitor.configure([poolOf(port, check), ...copiesOf(poolOf(port, check), 1)])
  await until(() => member.resets > 5)
})

test.serial('a thread that ends is replaced: its sockets are closed and members keep their health', async (t) => {
  const errors: string[] = []
  const { member, monitor, changes, port, status } = await setUp(t, {
    log: (level, text) => level === 'error' && errors.push(text),
  })
  monitor.configure([poolOf(port, check)])
  const [thread] = await once(process, 'worker')
  await until(() => status().health === 'up')
  member.status = 0
  await until(() => member.unanswered.length === 1)
  member.status = 503
  await thread.terminate()
  await until(() => member.unanswered[0]!.destroyed && status().health === 'down')
  t.deepEqual(changes, ['checking', 'up', 'down'])
  t.deepEqual(errors, ['the health-check thread ended and restarts in 100 ms'])
})

test.serial('afterSuccess decides for the pools that ask for it, and is cancelled with its member', async (t) => {
  const signals: AbortSignal[] = []
  const { monitor, port, status } = await setUp(t, {
    afterSuccess: async (_subject, _result, signal) => {
      if (signals.push(signal) > 1) await once(signal, 'abort')
      return { success: false, detail: 'no VIP', durationMs: 1 }
    },
  })
  const pools = [poolOf(port, check)]
  monitor.configure(pools)
  await until(() => status().health === 'up')
  t.is(signals.length, 0)
  monitor.configure(pools, new Set(['web']))
  await until(() => status().health === 'down' && signals.length === 2)
  t.is(status().lastProbe, 'no VIP')
  monitor.configure([])
  await until(() => signals[1]!.aborted)
})

test.serial('script checks in the thread pause while the storage is stalled', async (t) => {
  const checksDirectory = mkdtempSync(join(tmpdir(), 'haechi-checks-'))
  t.teardown(() => rmSync(checksDirectory, { recursive: true }))
  t.teardown(() => setStorageStalled(false))
  writeFileSync(join(checksDirectory, 'check'), '#!/bin/sh\necho "$1" >> seen\n', { mode: 0o755 })
  const { monitor, port, status } = await setUp(t, { checksDirectory })
  setStorageStalled(true)
  monitor.configure([poolOf(port, { ...check, type: 'script', script: 'check' })])
  await until(() => status().lastProbe !== '')
  t.like(status(), { health: 'checking', lastProbe: 'not checked: the storage of this node is stalled' })
  setStorageStalled(false)
  await until(() => status().health === 'up')
  t.regex(readFileSync(join(checksDirectory, 'seen'), 'utf8'), /^127\.0\.0\.1\n/)
})
