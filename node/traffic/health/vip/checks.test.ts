import test from 'ava'
import { vipCheckMessages } from '../../../../messages/en/vipCheck.ts'
import { validateDocument } from '../../../config/validate.ts'
import { VipChecks } from './checks.ts'
import { ethernetFrame, etherType, ipPacket, ipProtocol, parseResponse, tcpSegment } from './packets.ts'
import type { VipOutcome } from './plan.ts'
import { effectiveOf } from '../../../config/testing/revisions.ts'

const missing = vipCheckMessages.missing({ vip: '192.0.2.10', listener: 'a' })
const direct = (name: string, port: number) => ({ name, protocol: 'tcp', vip: 'v', port, pool: 'p', forward: 'direct' })

function setUp(listeners: readonly object[], outcomes: Record<string, VipOutcome | Error>) {
  const changes: string[] = []
  const checks: VipChecks = new VipChecks({
    prober: {
      configure: () => undefined,
      probe: ({ listener }) => {
        const outcome = outcomes[listener] ?? 'passed'
        return outcome instanceof Error ? Promise.reject(outcome) : Promise.resolve(outcome)
      },
    },
    onChange: () => changes.push(['a', 'b'].map((name) => checks.faultOf(name, 'm')?.code ?? 'usable').join()),
    log: () => undefined,
  })
  const configure = (given: readonly object[], member = 'm') => {
    const pools = [
      { name: 'p', members: [{ name: member, address: '192.0.2.1' }], healthCheck: { port: 80, rise: 2, fall: 2 } },
    ]
    const result = validateDocument({ vips: [{ name: 'v', address: '192.0.2.10' }], pools, listeners: given })
    if (!result.ok) throw new Error(JSON.stringify(result.problems))
    checks.configure(effectiveOf(result.document))
    return result.document.pools[0]!
  }
  const pool = configure(listeners)
  const subject = { pool: 'p', member: pool.members[0]!, check: pool.healthCheck }
  const probe = () =>
    checks.afterSuccess(subject, { success: true, detail: 'ok', durationMs: 1 }, new AbortController().signal)
  return { checks, changes, probe, configure }
}

test('a member without the VIP fails its check, with the remedy', async (t) => {
  const result = await setUp([direct('a', 80)], { a: missing }).probe()
  t.false(result.success)
  t.regex(result.detail, /loopback interface.*haechi member setup a/)
})

for (const [title, other] of Object.entries({
  'a proxied listener': { name: 'b', vip: 'v', port: 81, routes: [{ name: 'r', pools: [{ pool: 'p', weight: 1 }] }] },
  'another direct listener': direct('b', 81),
})) {
  test(`a missing VIP does not take the member away from ${title}`, async (t) => {
    const { probe, changes } = setUp([direct('a', 80), other], { a: missing })
    t.like(await probe(), { success: true, detail: `ok; not used by listener a: ${missing.text}` })
    t.deepEqual(changes, ['vipCheck.missing,usable'])
  })
}

test('after the first verdict, rise and fall apply', async (t) => {
  const outcomes: Record<string, VipOutcome> = {}
  const { probe, changes } = setUp([direct('a', 80)], outcomes)
  const counts = []
  for (const outcome of ['passed', missing, missing, 'passed', 'unknown', 'passed'] as const) {
    outcomes['a'] = outcome
    await probe()
    counts.push(changes.length)
  }
  t.deepEqual(counts, [0, 0, 1, 1, 1, 2])
})

test('a fault outlasts an unrelated change, but not a change of the port', async (t) => {
  const { probe, checks, configure } = setUp([direct('a', 80)], { a: missing })
  await probe()
  configure([direct('a', 80), direct('b', 81)])
  t.is(checks.faultOf('a', 'm'), missing)
  configure([direct('a', 82)])
  t.is(checks.faultOf('a', 'm'), undefined)
})

test('a fault outlasts a rename of the listener and the member', async (t) => {
  const { probe, checks, configure } = setUp([direct('a', 80)], { a: missing })
  await probe()
  configure([direct('renamed', 80)], 'other')
  t.is(checks.faultOf('renamed', 'other'), missing)
})

test('a node that cannot send the probe does not blame the member', async (t) => {
  const { probe, changes } = setUp([direct('a', 80)], { a: new Error('socket(AF_PACKET): EPERM') })
  t.like(await probe(), { success: true, detail: 'ok' })
  t.deepEqual(changes, [])
})

test('an ICMP error is matched to its probe, and no truncated frame throws', (t) => {
  for (const [bytes, protocol, type, code] of [
    [4, ipProtocol.icmp, 3, 13],
    [16, ipProtocol.icmpv6, 1, 1],
  ] as const) {
    const ends = { source: Buffer.alloc(bytes, 1), destination: Buffer.alloc(bytes, 2) }
    const probe = ipPacket(ends, ipProtocol.tcp, 1, tcpSegment(4000, 80, 1, 2))
    const error = ipPacket(ends, protocol, 64, Buffer.concat([Buffer.of(type, code, 0, 0, 0, 0, 0, 0), probe]))
    const frame = ethernetFrame(Buffer.alloc(6), Buffer.alloc(6), bytes === 4 ? etherType.ipv4 : etherType.ipv6, error)
    t.deepEqual(parseResponse(frame), { kind: 'prohibited', key: `6/${'01'.repeat(bytes)}/4000` })
    for (let length = 0; length < frame.length; length++) t.notThrows(() => parseResponse(frame.subarray(0, length)))
  }
})
