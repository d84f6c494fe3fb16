/** The timeout that the fence gives the kernel, which counts it from the commit, never outlasts the lease. */
import test from 'ava'
import { Fence } from './fence.ts'

const vips = ['192.0.2.100']
/** The header of NFTA_SET_ELEM_TIMEOUT, with 8 bytes of value. */
const timeoutAttribute = Buffer.of(12, 0, 4, 0)

/** A fence on a simulated kernel and clock. The commit of each lease takes the next of `delaysMs`. */
function start(options = {}) {
  const kernel = { nowMs: 1000, delaysMs: [], error: '', timeouts: [], closesAtMs: 0, mapUntilMs: 0 }
  const socket = {
    send(bytes) {
      const timeouts = new Set()
      for (let at = bytes.indexOf(timeoutAttribute); at >= 0; at = bytes.indexOf(timeoutAttribute, at + 12))
        timeouts.add(Number(bytes.readBigUInt64BE(at + 4)))
      if (timeouts.size === 0) kernel.closesAtMs = 0
      else if (kernel.error !== '') return kernel.error
      else {
        kernel.timeouts.push(...timeouts)
        kernel.nowMs += kernel.delaysMs.shift() ?? 0
        kernel.closesAtMs = kernel.nowMs + Math.max(...timeouts)
      }
      return ''
    },
    receive: () => [],
    receiveUntil: (sequence) => [{ type: 2, sequence, body: Buffer.alloc(20) }],
  }
  const leaseMap = {
    openShared: (_addresses, untilMs) => (kernel.mapUntilMs = untilMs),
    close: () => (kernel.mapUntilMs = 0),
  }
  const fence = new Fence({ socket, leaseMap, clock: () => kernel.nowMs, ...options })
  fence.install(vips)
  fence.expect(vips)
  kernel.timeouts = []
  return { fence, kernel }
}

for (const [title, untilMs, delaysMs, timeouts, code, options] of [
  ['a prompt commit', 1200, [1], [199], ''],
  ['a deadline between two milliseconds', 1200.9, [], [199], ''],
  ['a commit just after its margin', 1200, [1.5, 5], [199, 193], ''],
  ['two late commits', 1200, [2, 6, 20], [199, 193, 172], ''],
  ['three late commits', 1200, [2, 6, 21], [199, 193, 172], 'SLOW'],
  ['a pause beyond the lease', 1200, [500], [199], 'EXPIRED'],
  ['the shortest lease', 1011, [], [10], ''],
  ['a lease below one kernel tick', 1010, [], [], 'EXPIRED'],
  ['a second copy of the tables', 1200, [3, 11, 40], [198, 187, 146], '', { asOnOldKernels: true }],
])
  test(`with ${title}, the kernel gets the timeouts [${timeouts}]`, (t) => {
    const { fence, kernel } = start(options)
    kernel.delaysMs = [...delaysMs]
    t.is(fence.open(vips, untilMs), code)
    t.deepEqual(kernel.timeouts, timeouts)
    t.true(kernel.closesAtMs <= untilMs)
    t.is(fence.untilMs, code === '' ? untilMs : 0)
    t.is(kernel.closesAtMs > 0, code === '')
  })

test('the lease of eBPF programs ends one kernel tick before that of nftables', (t) => {
  const { fence, kernel } = start()
  fence.open(vips, 1200)
  t.deepEqual([kernel.closesAtMs, kernel.mapUntilMs], [1199, 1189])
  fence.close()
  t.deepEqual([kernel.closesAtMs, kernel.mapUntilMs], [0, 0])
})

test('a shorter lease is written, the same one is not, and an expired one is refused', (t) => {
  const { fence, kernel } = start()
  for (const untilMs of [1200, 1200, 1100]) t.is(fence.open(vips, untilMs), '')
  t.deepEqual(kernel.timeouts, [199, 99])
  kernel.nowMs = 1100
  t.is(fence.open(vips, 1100), 'EXPIRED')
})

test('a renewal that the kernel refuses closes the fence', (t) => {
  const { fence, kernel } = start()
  fence.open(vips, 1200)
  kernel.error = 'ENOMEM'
  t.is(fence.open(vips, 1300), 'ENOMEM')
  t.deepEqual([kernel.closesAtMs, kernel.mapUntilMs, fence.untilMs], [0, 0, 0])
})

for (const [title, prepare, timeouts] of [
  ['keeps the lease, less its margin', (_fence, kernel) => (kernel.delaysMs = [20]), [180]],
  ['corrects the lease after a late commit', (_fence, kernel) => (kernel.delaysMs = [21]), [180, 178]],
  ['drops a lease that is nearly over', (_fence, kernel) => (kernel.nowMs = 1171), []],
  ['does not reopen a closed fence', (fence) => fence.close(), []],
])
  test(`a rebuild ${title}`, (t) => {
    const { fence, kernel } = start()
    fence.open(vips, 1200)
    kernel.timeouts = []
    prepare(fence, kernel)
    t.is(fence.rebuild(), '')
    t.deepEqual(kernel.timeouts, timeouts)
    t.true(kernel.closesAtMs <= 1200)
  })
