/** Readings of the kernel's files, and what the service does about them. */
import test from 'ava'
import { validateDocument } from '../../config/validate.ts'
import { Page } from '../../observe/metrics/metrics.ts'
import { ServiceChannels } from '../../traffic/proxy/control/channels.ts'
import { readMemoryUsage, type MemoryUsage } from './usage.ts'
import { memoryWarnings } from './fit.ts'
import { MemoryService } from './service.ts'
import { revisionOf } from '../../config/testing/revisions.ts'

const mebibyte = 1024 * 1024

function usageOf(files: Record<string, string>): MemoryUsage[] {
  return readMemoryUsage({
    cores: 1,
    memoryBytes: 1e9,
    read: (path) => files[path.replace('/sys/fs/cgroup', '')] ?? '',
  })
}

test('cgroup v2: the limits of ancestors and memory.high count, and reclaimable memory does not', (t) => {
  const usage = usageOf({
    '/proc/self/cgroup': '0::/slice/unit\n',
    '/slice/memory.max': '2000\n',
    '/slice/memory.current': '1990\n',
    '/slice/memory.stat': 'file 900\nshmem 200\ninactive_file 400\nactive_file 300\nslab_reclaimable 90\n',
    '/slice/unit/memory.max': 'max\n',
    '/slice/unit/memory.high': '1000\n',
    '/slice/unit/memory.current': '500\n',
    '/slice/unit/memory.stat': 'anon 500\n',
  })
  t.deepEqual(usage, [
    { limitBytes: 2000, usedBytes: 1200 },
    { limitBytes: 1000, usedBytes: 500 },
  ])
})

test('cgroup v1 in a container: kernel memory counts as far as sockets explain it', (t) => {
  const files = {
    '/proc/self/cgroup': '4:memory:/docker/1\n0::/\n',
    '/proc/net/sockstat': 'sockets: used 1\n',
    '/memory/memory.limit_in_bytes': '100000\n',
    '/memory/memory.usage_in_bytes': '90000\n',
    '/memory/memory.kmem.usage_in_bytes': '30000\n',
    '/memory/memory.stat': 'inactive_file 1\ntotal_inactive_file 20000\ntotal_active_file 10000\n',
  }
  t.deepEqual(usageOf(files), [{ limitBytes: 100_000, usedBytes: 38_192 }])
  t.deepEqual(usageOf({ ...files, '/memory/memory.limit_in_bytes': '9223372036854771712\n' }), [])
})

/** `read` returns what one reading has caused. */
function serviceOf(
  limitMiB: number,
  others: object[] = [],
): { service: MemoryService; read: (usedMiB: number, nowMs?: number) => string } {
  const actions: string[] = []
  const channels = new ServiceChannels(1, (_worker, message) => {
    actions.push(message.type === 'channel-state' ? `pressure ${String(message.state)}` : 'collect')
  })
  const call = (hook, bytes): void => {
    if (hook === 'shrink') actions.push('shrink')
    else if (bytes > 0) actions.push(`grow ${Math.round(bytes / mebibyte)}`)
  }
  const service = new MemoryService({
    nodeId: 'n1',
    channels,
    log: () => undefined,
    services: { call },
    reports: () => others,
  })
  const read = (usedMiB: number, nowMs = 0): string => {
    const ancestor = { limitBytes: 1e12, usedBytes: 0 }
    service.update([ancestor, { limitBytes: limitMiB * mebibyte, usedBytes: usedMiB * mebibyte }], nowMs)
    return actions.splice(0).join(', ')
  }
  return { service, read }
}

test('memory pressure shrinks the cache first and sheds clients last, with hysteresis at each level', (t) => {
  const { read } = serviceOf(100)
  t.deepEqual(
    [60, 84, 86, 89, 91, 88, 86, 83, 81].map((used) => read(used)),
    [
      'grow 15',
      '',
      'shrink, pressure 1, collect',
      'shrink',
      'shrink, pressure 2',
      'shrink',
      'shrink, pressure 1',
      '',
      'pressure 0',
    ],
  )
})

test('a large memory limit keeps a fixed margin free', (t) => {
  t.is(serviceOf(65_536).read(64_000), 'grow 512')
})

test('lasting pressure is reported, collects garbage less and less often, and ends with the limit', (t) => {
  const { service, read } = serviceOf(100)
  const seconds = Array.from({ length: 50 }, (_, i) => i).filter((i) => read(95, i * 1000).includes('collect'))
  t.deepEqual(seconds, [0, 2, 6, 14, 30, 46])
  t.regex(service.problems()[0]!.text, /limit of 100 MiB, so new connections are rejected/)
  t.like(service.troubles(), [{ condition: 'memory-low', object: 'n1', severity: 'critical' }])
  const page = new Page()
  service.metrics(page)
  t.regex(page.text(), /^haechi_memory_pressure 2$/m)
  service.update([], 60_000)
  t.deepEqual([service.troubles(), service.problems()], [[], []])
})

test('without a cgroup limit the machine counts, less the page cache and the cache of ZFS', (t) => {
  const files = { '/proc/meminfo': 'MemTotal:     2000 kB\nMemFree:    10 kB\nMemAvailable:    500 kB\n' }
  t.deepEqual(usageOf(files), [{ limitBytes: 2000 * 1024, usedBytes: 1500 * 1024 }])
  const arc = { '/proc/spl/kstat/zfs/arcstats': 'c_min    4    1024\nsize     4    11264\n' }
  t.like(usageOf({ ...files, ...arc }), [{ usedBytes: 1490 * 1024 }])
})

test('pressure stays while no file can be opened', (t) => {
  const { service, read } = serviceOf(100)
  read(95)
  service.start({ cores: 1, memoryBytes: 1e9, read: () => '' })
  service.stop()
  t.like(service.troubles(), [{ severity: 'critical' }])
})

test('settings that the smallest node cannot hold get a warning at the field to lower', (t) => {
  const small = serviceOf(2048)
  const warnings = (listener: object, more: object = {}): string => {
    const { service, read } = serviceOf(65_536, [{ id: 'old' }, { id: 'small', ...small.service.report() }])
    read(0)
    const pools = [{ name: 'web', members: [{ name: 'a', address: '127.0.0.1', port: 81 }] }]
    const listeners = [{ name: 'front', address: '127.0.0.1', port: 80, pool: 'web', ...listener }]
    const { document } = validateDocument({ haechi: 1, pools, listeners, ...more })
    return service
      .warningsOf(revisionOf(document))
      .map(({ field, message }) => `${field}: ${message}`)
      .join('\n')
  }
  small.read(0)
  const cacheStore = { maxBytes: 2000 * mebibyte }
  t.regex(warnings({ cache: {} }, { cacheStore }), /^\/cacheStore\/maxBytes: .* 2001 MiB, .* small .* 1405 of its 2048/)
  const fitting = { maxBytes: 1200 * mebibyte }
  const disk = { maxBytes: 4096 * mebibyte, indexBytes: 16 * mebibyte }
  t.is(warnings({ cache: {} }, { cacheStore: fitting }), '')
  t.regex(warnings({ cache: {} }, { cacheStore: { ...fitting, disk } }), / 1517 MiB/, 'copies of disk hits count')
  t.regex(warnings({ waf: {} }, { wafEngine: { processes: 64 } }), /^\/wafEngine\/processes/)
  t.regex(warnings({ maxConnections: 1_000_000 }), /^\/listeners\/0\/maxConnections/)
  t.is(warnings({}, { cacheStore }), '', 'no route uses the cache')
  t.is(warnings({ cache: {}, waf: {} }), '')
})

test('the request buffers of every worker count against the memory of a node', (t) => {
  const pools = [{ name: 'web', members: [{ name: 'a', address: '127.0.0.1', port: 81 }] }]
  const listeners = [{ name: 'front', address: '127.0.0.1', port: 80, pool: 'web', requestBuffering: {} }]
  const { document } = validateDocument({ haechi: 1, pools, listeners })
  const node = { id: 'small', limitBytes: 1024 * mebibyte, budgetBytes: 500 * mebibyte }
  const fields = (workers) => memoryWarnings(document, [{ ...node, workers }]).map(({ field }) => field)
  t.deepEqual([fields(3), fields(4)], [[], ['/requestBuffers/maxBytesPerWorker']])
})

test('bug: a node rejects no clients because other programs fill the machine', (t) => {
  const severities = (ownKiB: number, isDedicated = false): string[] => {
    const files: Record<string, string> = {
      '/proc/meminfo': 'MemTotal:  2000000 kB\nMemAvailable:  100000 kB\n',
      '/proc/self/status': `VmRSS:\t${ownKiB + 80_000} kB\nRssFile:\t   80000 kB\n`,
    }
    const { service } = serviceOf(0)
    service.update(readMemoryUsage({ cores: 1, memoryBytes: 2e9, read: (path) => files[path] ?? '' }, isDedicated), 0)
    return service.troubles().map(({ severity }) => severity)
  }
  t.deepEqual(severities(200_000), [])
  t.deepEqual(severities(1_000_000), ['critical'])
  t.deepEqual(severities(200_000, true), ['critical'])
})
