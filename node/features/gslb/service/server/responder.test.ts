import test from 'ava'
import dnsPacket, { type DecodedPacket, type OptAnswer, type Packet, type RecordType } from 'dns-packet'
import * as fc from 'fast-check'
import { parseAddress } from '../../../../traffic/proxy/shared/address.ts'
import { createCounters, readCounters } from './counters.ts'
import { Query } from './query.ts'
import { Responder } from './responder.ts'
import { ResponseCache } from './response-cache.ts'
import { testAuthority, zone } from './testing/zone.ts'
import type { Authority, ResponseRateLimit } from './types.ts'

type Response = DecodedPacket & { readonly rcode: string; readonly bytes: number }

function setUp(rateLimit?: ResponseRateLimit, authority: Authority = testAuthority({ www: '192.0.2.1' })) {
  const resolved: string[] = []
  const errors: unknown[] = []
  const resolve: Authority['resolve'] = (...args) => (resolved.push(args[0]), authority.resolve(...args))
  const cache = new ResponseCache({ names: authority.names, resolve }, (error) => errors.push(error))
  const responder = new Responder({ cache }, createCounters())
  responder.configure(rateLimit ? { rateLimit } : {})
  const data = Buffer.alloc(70_000)
  const ask = (message: Buffer, from = '198.51.100.1', isUdp = true): Response | undefined => {
    const source = new Uint32Array(4)
    const family = parseAddress(from, source) as 4 | 6
    const bytes = responder.respond(data, 7, message.copy(data, 7), family, source, isUdp)
    if (bytes === 0) return undefined
    const response = dnsPacket.decode(Buffer.from(data.subarray(7, 7 + bytes)))
    if (dnsPacket.decode.bytes !== bytes) throw new Error('the response has trailing bytes')
    return { ...response, bytes } as Response
  }
  return { ask, responder, resolved, errors }
}

const opt = (fields: object = {}): OptAnswer => ({ type: 'OPT', name: '.', ...fields }) as OptAnswer
const subnet = (ip: string, sourcePrefixLength: number): OptAnswer =>
  opt({ options: [{ code: 8, ip, sourcePrefixLength }] })
const rawSubnet = (...bytes: number[]): object => ({ code: 8, data: Buffer.from(bytes) })
const query = (label: string, type: string, rest: Packet = {}): Buffer =>
  dnsPacket.encode({ id: 7, questions: [{ name: `${label}.${zone}`, type: type as RecordType }], ...rest })
const dataOf = (response: Response | undefined): string[] =>
  response!.answers!.map((record) => String((record as { data: unknown }).data))
const optOf = (response: Response | undefined): OptAnswer => response!.additionals!.at(-1) as OptAnswer

const queries = fc.record({
  id: fc.nat(65_535),
  labels: fc.array(fc.stringMatching(/^[A-Za-z0-9_-]{1,40}$/), { maxLength: 5 }),
  inZone: fc.boolean(),
  type: fc.constantFrom(1, 2, 6, 16, 28, 65, 255, 40_000),
  edns: fc.option(
    fc.record({
      size: fc.integer({ min: 1, max: 65_535 }),
      dnssecOk: fc.boolean(),
      padding: fc.uint8Array({ maxLength: 20 }),
      subnet: fc.option(fc.tuple(fc.nat(2 ** 32 - 1), fc.integer({ min: 1, max: 32 }))),
    }),
  ),
})
const encodedQueries = queries.map(({ id, labels, inZone, type, edns }) => {
  const options: object[] = [{ code: 65_001, data: Buffer.from(edns?.padding ?? []) }]
  if (edns?.subnet) {
    const [address, bits] = edns.subnet
    const ip = [24, 16, 8, 0].map((shift) => ((address & (-1 << (32 - bits))) >>> shift) & 255).join('.')
    options.push({ code: 8, ip, sourcePrefixLength: bits })
  }
  const name = [...labels, ...(inZone ? [zone] : [])].join('.') || '.'
  return dnsPacket.encode({
    id,
    questions: [{ name, type: `UNKNOWN_${type}` as RecordType }],
    additionals: edns ? [opt({ udpPayloadSize: edns.size, flags: edns.dnssecOk ? 0x8000 : 0, options })] : [],
  })
})

test('the parser reads what dns-packet reads, and the response repeats the question', async (t) => {
  const { ask } = setUp()
  const parsed = new Query()
  await fc.assert(
    fc.property(encodedQueries, (message) => {
      const expected = dnsPacket.decode(message)
      const edns = expected.additionals![0] as OptAnswer | undefined
      const option = edns?.options[1] as { ip: string; sourcePrefixLength: number } | undefined
      t.is(parsed.parse(message, 0, message.length), 'ok')
      const labels = Array.from(parsed.labels.subarray(0, parsed.labelCount), (at) =>
        message.toString('latin1', at + 1, at + 1 + message[at]!),
      )
      t.is(labels.join('.') || '.', expected.questions![0]!.name)
      t.is(parsed.payloadBytes, Math.max(512, Math.min(1232, edns?.udpPayloadSize ?? 0)))
      t.is(parsed.dnssecOk, edns?.flag_do ?? false)
      t.is(parsed.subnetFamily, option ? 1 : -1)
      const response = ask(message)!
      t.deepEqual([response.id, response.questions], [expected.id, expected.questions])
      t.deepEqual(
        edns && optOf(response).options.map((one) => one.data),
        edns?.options.slice(1).map((one) => one.data),
      )
    }),
  )
})

test('a damaged query gets a well-formed response or none', async (t) => {
  const { ask } = setUp()
  const edits = fc.array(fc.tuple(fc.nat(), fc.constantFrom(0, 1, 2, 41, 63, 64, 192, 255)), { maxLength: 3 })
  await fc.assert(
    fc.property(encodedQueries, edits, fc.nat(12), (valid, changes, cut) => {
      const message = Buffer.from(valid.subarray(0, valid.length - (cut > 6 ? 0 : cut)))
      for (const [at, byte] of changes) message[at % message.length] = byte
      const response = ask(message)
      t.is(response === undefined, message.length < 12 || message[2]! >= 0x80)
      if (response?.rcode === 'FORMERR') t.true(response.bytes <= message.length)
      if (response?.flag_aa) t.is(response.questions!.length, 1)
    }),
    { numRuns: 500 },
  )
})

test('malformed and unsupported queries get their error codes', (t) => {
  const { ask, errors } = setUp()
  const valid = query('www', 'A')
  const withOptions = (...options: object[]): Buffer => query('www', 'A', { additionals: [opt({ options })] })
  const question = { name: zone, type: 'A' } as const
  const cases: Record<string, [Buffer, string]> = {
    'no question': [dnsPacket.encode({}), 'FORMERR'],
    'two questions': [dnsPacket.encode({ questions: [question, question] }), 'FORMERR'],
    'cut off': [valid.subarray(0, -1), 'FORMERR'],
    'trailing byte': [Buffer.concat([valid, Buffer.of(0)]), 'FORMERR'],
    'pointer loop': [Buffer.concat([valid.subarray(0, 12), Buffer.of(0xc0, 12, 0, 1, 0, 1)]), 'FORMERR'],
    'name of 255 bytes': [query(`${'a.'.repeat(119)}ab`, 'A'), 'NXDOMAIN'],
    'name of 256 bytes': [query(`${'a.'.repeat(119)}abc`, 'A'), 'FORMERR'],
    'two OPT records': [query('www', 'A', { additionals: [opt(), opt()] }), 'FORMERR'],
    'OPT as an answer': [query('www', 'A', { answers: [opt()] }), 'FORMERR'],
    'subnet with host bits': [withOptions(rawSubnet(0, 1, 7, 0, 11)), 'FORMERR'],
    'subnet with too many bytes': [withOptions(rawSubnet(0, 1, 8, 0, 10, 0)), 'FORMERR'],
    'subnet of an unknown family': [withOptions(rawSubnet(0, 3, 8, 0, 10)), 'FORMERR'],
    'subnet longer than an address': [withOptions(rawSubnet(0, 1, 40, 0, 1, 2, 3, 4, 5)), 'FORMERR'],
    update: [query('www', 'SOA', { flags: 5 << 11 }), 'NOTIMP'],
    transfer: [query('www', 'AXFR'), 'REFUSED'],
    'incremental transfer': [query('www', 'IXFR'), 'REFUSED'],
    'class CH': [dnsPacket.encode({ questions: [{ ...question, class: 'CH' }] }), 'REFUSED'],
    'failing authority': [query('broken', 'A'), 'SERVFAIL'],
    'failing authority again': [query('broken', 'A'), 'SERVFAIL'],
  }
  for (const [name, [message, rcode]] of Object.entries(cases)) t.is(ask(message)?.rcode, rcode, name)
  t.is(errors.length, 1)
  t.is(ask(query('www', 'A', { type: 'response' })), undefined)
  t.like(optOf(ask(query('www', 'A', { additionals: [opt({ ednsVersion: 1 })] }))), {
    extendedRcode: 1,
    ednsVersion: 0,
  })
})

test('random names and types share cache entries, and the SOA record names the zone', (t) => {
  const { ask, resolved } = setUp()
  for (let index = 1; index < 50; index++) {
    const response = ask(query(`${'n'.repeat(index)}.Empty`, `UNKNOWN_${1000 + index}`))
    t.like(response, { rcode: 'NXDOMAIN', flag_aa: true, authorities: [{ name: zone, type: 'SOA' }] })
  }
  t.deepEqual(resolved, [`?.empty.${zone}`])
})

test('a response that depends on the client is cached for its scope', (t) => {
  const { ask, resolved } = setUp()
  const near = (record: OptAnswer, from?: string): unknown[] => {
    const response = ask(query('near', 'TXT', { additionals: [record] }), from)
    const option = optOf(response).options[0] as { scopePrefixLength: number } | undefined
    return [...dataOf(response), option?.scopePrefixLength]
  }
  t.deepEqual(near(opt(), '10.1.2.3'), ['10 1 2', undefined])
  t.deepEqual(near(opt(), '10.1.2.200'), ['10 1 2', undefined])
  t.is(resolved.length, 1)
  t.deepEqual(near(opt(), '10.1.3.3'), ['10 1 3', undefined])
  t.deepEqual(near(subnet('203.0.113.0', 24)), ['203 0 113', 24])
  t.deepEqual(near(subnet('2001:db8:7:100::', 56)), ['2001 db8 7', 48])
  t.deepEqual(near(subnet('0.0.0.0', 0)), ['198 51 100', 0])
  t.deepEqual(near(subnet('::ffff:a00:0', 120)), ['198 51 100', 120])
})

test('an unroutable subnet that the zones do not know gets the response of its resolver', (t) => {
  // Knows 172.16.0.0/16, and responds with the start of the address that it was given.
  const resolve: Authority['resolve'] = (name, _type, { address }) => {
    const [first, second] = address.split(/[.:]/)
    const answers = [{ name, type: 'TXT', data: first! } as const]
    const matchedBits = first === '172' && second === '16' ? 16 : 0
    return { rcode: 'NOERROR', choices: [{ answers }], scope: first === '172' ? 16 : 8, matchedBits }
  }
  const { ask } = setUp(undefined, { names: [`a.${zone}`], resolve })
  const seen = (ip: string, bits: number, from?: string): string => {
    const response = ask(query('a', 'TXT', { additionals: [subnet(ip, bits)] }), from)
    return `${dataOf(response)[0]} /${(optOf(response).options[0] as { scopePrefixLength: number }).scopePrefixLength}`
  }
  t.is(seen('10.1.2.0', 24), '198 /8')
  t.is(seen('10.1.2.0', 24, '203.0.113.1'), '203 /8')
  t.is(seen('10.1.2.0', 24, '2001:db8::1'), '2001 /8')
  t.is(seen('192.168.1.0', 24), '198 /16')
  t.is(seen('192.0.2.0', 24), '192 /8')
  t.is(seen('100.64.1.0', 24), '198 /10')
  t.is(seen('100.128.1.0', 24), '100 /8')
  t.is(seen('0.0.0.0', 32), '198 /8')
  t.is(seen('fd00:1::', 56), '198 /8')
  t.is(seen('172.17.1.0', 24), '198 /16')
  t.is(seen('172.16.1.0', 24), '172 /16')
})

test('weighted choices follow their weights', (t) => {
  const { ask } = setUp()
  const message = query('weighted', 'A')
  const first = Array.from({ length: 2000 }, () => dataOf(ask(message))[0]).filter((one) => one === '192.0.2.3')
  // Eight standard deviations.
  t.true(Math.abs(first.length - 1500) < 155, String(first.length))
})

test('a large response is truncated on UDP only, and ANY gets one record set', (t) => {
  const { ask, responder } = setUp()
  const edns = { additionals: [opt({ udpPayloadSize: 4096 })] }
  t.like(ask(query('medium', 'TXT')), { flag_tc: true, answers: { length: 0 } })
  t.like(ask(query('medium', 'TXT', edns)), { flag_tc: false, answers: { length: 1 } })
  t.like(ask(query('large', 'TXT', edns)), { flag_tc: true, additionals: [{ udpPayloadSize: 1232 }] })
  t.like(ask(query('large', 'TXT'), '::1', false), { flag_tc: false, answers: { length: 1 } })
  t.like(readCounters(responder.counters), { udpQueries: 3, tcpQueries: 1, truncated: 2, noError: 4 })
  t.deepEqual(dataOf(ask(query('www', 'ANY'))), ['192.0.2.1'])
})

test('additional records that do not fit are left out without the TC flag', (t) => {
  const answers = [{ name: `a.${zone}`, type: 'A', data: '192.0.2.1' } as const]
  const additionals = Array.from({ length: 30 }, () => ({ ...answers[0]!, name: `b.${zone}` }))
  const resolve: Authority['resolve'] = () => ({ rcode: 'NOERROR', choices: [{ answers }], additionals, scope: 0 })
  const { ask } = setUp(undefined, { names: [`a.${zone}`], resolve })
  t.like(ask(query('a', 'A')), { flag_tc: false, answers: { length: 1 }, additionals: { length: 0 } })
  t.is(ask(query('a', 'A'), '::1', false)!.additionals!.length, 30)
})

test('the rate limit counts per network and response, lets every second response slip, and spares TCP', (t) => {
  const { ask, responder } = setUp({ responsesPerSecond: 2, slip: 2 })
  const outcome = (label: string, from: string, isUdp = true): string => {
    const response = ask(query(label, 'A'), from, isUdp)
    return response === undefined ? 'drop' : response.flag_tc ? 'slip' : 'send'
  }
  const six = (one: (index: number) => string): string => [1, 2, 3, 4, 5, 6].map(one).join(' ')
  const limited = 'send send drop slip drop slip'
  t.is(
    six((index) => outcome('www', `10.0.0.${index}`)),
    limited,
  )
  t.is(
    six((index) => outcome(`random${index}`, '10.0.0.1')),
    limited,
  )
  t.is(
    six((index) => outcome('www', `2001:db8:0:${index}::1`)),
    limited,
  )
  t.is(outcome('www', '10.0.1.1'), 'send')
  t.is(outcome('www', '2001:db8:0:100::1'), 'send')
  t.is(outcome('ns', '10.0.0.1'), 'send')
  t.is(outcome('www', '10.0.0.1', false), 'send')
  t.like(readCounters(responder.counters), { rateDropped: 6, rateSlipped: 6, truncated: 0 })
  responder.nowMs = 500
  t.deepEqual([outcome('www', '10.0.0.1'), outcome('www', '10.0.0.1')], ['send', 'drop'])
})

test('queries of unknown types for a CNAME share one rate limit', (t) => {
  const { ask } = setUp({ responsesPerSecond: 2, slip: 0 })
  const responses = Array.from({ length: 50 }, (_, index) => ask(query('alias', `UNKNOWN_${300 + index}`)))
  t.is(responses.filter((response) => response !== undefined).length, 2)
})

test('the bytes of queries and of sent responses are counted', (t) => {
  const { ask, responder } = setUp({ responsesPerSecond: 1, slip: 0 })
  const message = query('www', 'A')
  const { bytes } = ask(message)!
  t.is(ask(message), undefined)
  t.like(readCounters(responder.counters), { bytesIn: 2 * message.length, bytesOut: bytes })
})
