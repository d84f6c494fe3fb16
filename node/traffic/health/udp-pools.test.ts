/** The default check of pools that serve only UDP. */
import { createSocket } from 'node:dgram'
import { once } from 'node:events'
import test, { type ExecutionContext } from 'ava'
import { healthMessages } from '../../../messages/en/health.ts'
import { coded, type Message } from '../../../messages/message.ts'
import { freePort } from '../../../testing/ports.ts'
import { until } from '../../../testing/until.ts'
import { validateDocument } from '../../config/validate.ts'
import { createHealthMonitor, type HealthMonitorOptions } from './monitor.ts'
import { probeTcpOrUdp } from './udp-fallback.ts'
import { fallsBackToUdp, poolsToCheck } from './probe/udp-pools.ts'

function poolsOf(ports: number[], check: object = {}, protocols = ['udp']) {
  const members = ports.map((port, at) => ({ name: `m${at}`, address: '127.0.0.1', port }))
  const result = validateDocument({
    pools: [{ name: 'ntp', members, healthCheck: { interval: '10ms', ...check } }],
    listeners: protocols.map((protocol) => ({
      name: protocol,
      address: '127.0.0.1',
      port: 123,
      protocol,
      pool: 'ntp',
    })),
  })
  if (!result.ok) throw new Error(JSON.stringify(result.problems))
  return poolsToCheck(result.document)
}

function watch(t: ExecutionContext, ports: number[], options: Partial<HealthMonitorOptions> = {}) {
  const monitor = createHealthMonitor({ onChange: () => undefined, ...options })
  t.teardown(() => monitor.stop())
  monitor.configure(poolsOf(ports))
  const untilHealth = (wanted: string) =>
    until(
      wanted,
      () =>
        monitor
          .snapshot()
          .map(({ health }) => health)
          .join() === wanted,
    )
  return { monitor, untilHealth }
}

test('bug: a silent UDP server without a TCP port is up, and down once its port is closed', async (t) => {
  const port = await freePort()
  const server = createSocket('udp4').bind(port, '127.0.0.1').unref()
  await once(server, 'listening')
  const { monitor, untilHealth } = watch(t, [port])
  await untilHealth('up')
  server.close()
  await untilHealth('down')
  t.is(monitor.statusOf('ntp', 'm0')!.lastProbe, 'port closed (ICMP)')
})

test('servers behind a firewall are used, but a silent host is down once a member has responded', async (t) => {
  const responding = new Set<number>()
  const result = (success: boolean, detail: Message) => ({ success, durationMs: 1, ...coded('detail', detail) })
  const { monitor, untilHealth } = watch(t, [1, 2], {
    probe: (target) =>
      probeTcpOrUdp(target, async ({ type, port }) => {
        if (type === 'udp') return result(true, healthMessages.datagramSent())
        return result(
          false,
          responding.has(port) ? healthMessages.connectionRefused() : healthMessages.connectTimeout({ ms: 1 }),
        )
      }),
  })
  await untilHealth('up,up')
  t.regex(monitor.statusOf('ntp', 'm0')!.lastProbe, /^assumed to be up/)
  responding.add(1)
  await untilHealth('up,down')
  responding.clear()
  await untilHealth('down,down')
})

test('a pool that also serves TCP, or whose check asks for more, keeps its TCP check', (t) => {
  for (const [pool] of [poolsOf([53], {}, ['udp', 'tcp']), poolsOf([53], { port: 22 }), poolsOf([53], { expect: 'x' })])
    t.false(fallsBackToUdp(pool!.healthCheck))
})
