/**
 * The lease map beside the real nftables fence. Each scenario is a process in a network namespace of its own. Needs
 * root.
 */
import test from 'ava'
import { run, vip, whyNoHosts } from '../testing/hosts.ts'
import { skipIf } from '../testing/prerequisites.ts'
import { createLeaseMap } from './lease-map.ts'

const noMaps = createLeaseMap() === undefined ? 'needs bpf(2)' : ''
const inNamespace = skipIf(test, await whyNoHosts('unshare', 'setpriv', 'nft'), noMaps)
const noTimeNamespaces = (await run(['unshare', '--time', 'true'])).code === 0 ? '' : 'needs time namespaces'

const [v4, v6] = ['10.77.0.100', 'fd77::100']
const vips = [vip(v4), { ...vip(v6), virtualMac: 7 }].map((spec) => ({ ...spec, detectDuplicates: false }))
const file = (path: string): string => JSON.stringify(new URL(path, import.meta.url).href)

/** Runs `source` and returns `seen`. `look(name)` notes there which VIPs are open in the map. */
async function scenario(source: string, prefix: readonly string[] = []): Promise<Record<string, unknown>> {
  const script = `
    import { execSync } from 'node:child_process'
    import { setTimeout as delay } from 'node:timers/promises'
    import { createLeaseMap, LeaseMap } from ${file('lease-map.ts')}
    execSync('ip link add eth0 type veth peer name peer; for d in lo eth0 peer; do ip link set $d up; done')
    const [v4, v6, vips] = ${JSON.stringify([v4, v6, vips])}
    const leaseMap = createLeaseMap()
    const seen = {}
    const look = (name) => (seen[name] = [v4, v6].filter((address) => leaseMap.remainingMs(address) > 0))
    const later = () => performance.now() + 600_000
    /** A renewal that a busy kernel was too slow for is void, so it is repeated. */
    const repeat = async (attempt) => { while (!attempt()) await delay(10) }
    ${source}
    console.log(JSON.stringify(seen))
    process.exit(0)`
  const node = [process.execPath, '--disable-warning=ExperimentalWarning', '--input-type=module', '-e', script]
  const { code, output } = await run(['unshare', '--net', ...prefix, ...node])
  if (code !== 0) throw new Error(output)
  return JSON.parse(output) as Record<string, unknown>
}

const withFence = `
  const { Fence } = await import(${file('fence.ts')})
  const fence = new Fence({ clock: () => performance.now(), leaseMap, asOnOldKernels: true, asWithoutOwners: true })
  fence.install([v4, v6])
  const open = (addresses, ms = 600_000) => repeat(() => fence.open(addresses, performance.now() + ms) === '')`

const withManager = `
  const { createVipManager } = await import(${file('../manager.ts')})
  const manager = createVipManager({ leaseMap, log: () => undefined })
  await manager.configure(vips)
  manager.setReady(true)
  let term = 0
  const hold = (only) => {
    term++
    return repeat(() => {
      manager.lease({ term, untilMs: later(), only: only && new Set(only) })
      return manager.status().every(({ address, state }) => (state === 'held') === (only?.includes(address) ?? true))
    })
  }`

inNamespace('the lease map ends no later than the fence, and closes whenever the fence does', async (t) => {
  const seen = await scenario(`${withFence}
    await open([v4, v6])
    look('open')
    await open([v4, v6], 60_000)
    // The fence is read first, so that a pause between the readings cannot fail the test.
    const fenceMs = fence.leased()
    seen.endsFirst = [v4, v6].map((address) => leaseMap.remainingMs(address) <= fenceMs.get(address))
    await open([v4, v6], 100)
    await delay(100)
    look('not renewed')
    await open([v4, v6])
    fence.open([v4, v6], performance.now() - 1)
    look('a lease that has expired')
    await open([v4, v6])
    fence.install()
    look('installed again')
    await open([v4, v6])
    execSync('nft flush ruleset')
    seen.refusal = fence.open([v4, v6], later())
    look('nftables refuses')
    fence.install()
    await open([v4, v6])
    fence.remove()
    look('removed')`)
  t.deepEqual(seen, {
    open: [v4, v6],
    endsFirst: [true, true],
    'not renewed': [],
    'a lease that has expired': [],
    'installed again': [],
    refusal: 'ENOENT',
    'nftables refuses': [],
    removed: [],
  })
})

inNamespace(
  'the lease map follows VIP groups, readiness and configuration, and closes before a hand-over',
  async (t) => {
    const seen = await scenario(`${withManager}
    look('without a lease')
    await hold()
    look('held')
    await hold([v6])
    look('one group')
    await hold()
    void manager.close()
    look('hand-over')
    await hold()
    manager.setReady(false)
    look('not ready')
    manager.setReady(true)
    await hold()
    manager.lease(null)
    look('lease lost')
    await hold()
    await manager.configure([vips[0]])
    seen.removedVipMs = leaseMap.remainingMs(v6)`)
    t.deepEqual(seen, {
      'without a lease': [],
      held: [v4, v6],
      'one group': [v6],
      'hand-over': [],
      'not ready': [],
      'lease lost': [],
      removedVipMs: 0,
    })
  },
)

inNamespace('active-active VIPs are open while they are on the node, independently of the fence', async (t) => {
  const seen = await scenario(`${withFence}
    const { AnycastAddresses } = await import(${file('../bgp/anycast.ts')})
    const anycast = new AnycastAddresses(new LeaseMap(leaseMap.descriptor))
    await open([v4])
    anycast.keep([v6], performance.now())
    look('both')
    seen.withinLifetime = leaseMap.remainingMs(v6) <= 30_000
    fence.close()
    look('fence closed')
    await open([v4])
    anycast.keep([], performance.now())
    look('removed')
    anycast.keep([v6], performance.now())
    new LeaseMap(leaseMap.descriptor).closeAll()
    look('a process has died')`)
  t.deepEqual(seen, {
    both: [v4, v6],
    withinLifetime: true,
    'fence closed': [v6],
    removed: [v4],
    'a process has died': [],
  })
})

skipIf(inNamespace, noTimeNamespaces)("deadlines are on the kernel's clock, also in a time namespace", async (t) => {
  const kernelMs = (): number => Number(process.hrtime.bigint()) / 1e6
  const beforeMs = kernelMs()
  const { deadlineMs } = await scenario(
    `const { HashMap } = await import(${file('../kernel/bpf-map.ts')})
    leaseMap.open([v4], performance.now() + 60_000)
    const map = new HashMap(leaseMap.descriptor, { keyBytes: 16, valueBytes: 8 })
    seen.deadlineMs = Number(map.get(Buffer.from('00000000000000000000ffff0a4d0064', 'hex')).readBigUInt64LE()) / 1e6`,
    ['--time', '--monotonic', '86400', '--fork'],
  )
  t.true(Number(deadlineMs) > beforeMs + 30_000 && Number(deadlineMs) < kernelMs() + 60_000, String(deadlineMs))
})

inNamespace('without CAP_BPF there is no lease map, and VIPs are held all the same', async (t) => {
  const seen = await scenario(
    `${withManager}
    await hold()
    seen.hasMap = leaseMap !== undefined
    seen.states = manager.status().map(({ state }) => state)`,
    ['setpriv', '--bounding-set=-bpf,-sys_admin', '--inh-caps=-all'],
  )
  t.deepEqual(seen, { hasMap: false, states: ['held', 'held'] })
})

inNamespace('2,000 VIPs share one deadline, which covers no address that has left the lease', async (t) => {
  const seen = await scenario(`${withFence}
    const others = Array.from({ length: 1998 }, (_, i) => 'fd78::1:' + i)
    await open([...others, v4, v6])
    look('all')
    const fewer = [...others, v6]
    await open(fewer)
    look('fewer')
    await open(fewer, 100)
    await delay(100)
    look('not renewed')
    await open([v4])
    look('one')
    await open(fewer)
    fence.close()
    look('closed')`)
  t.deepEqual(seen, { all: [v4, v6], fewer: [v6], 'not renewed': [], one: [v4], closed: [] })
})
