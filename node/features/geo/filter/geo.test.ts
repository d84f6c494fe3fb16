/** Lookups in the layouts of all publishers and in damaged databases, and the rules that use them. */
import test from 'ava'
import { validateDocument } from '../../../config/validate.ts'
import { asnDatabase, countryDatabase, makeDatabase, type Value } from '../../../traffic/proxy/testing/mmdb.ts'
import { GeoDatabase } from '../../../traffic/proxy/geo/database.ts'
import { Locator, type GeoMemory } from '../../../traffic/proxy/geo/locator.ts'
import { noRecord } from '../../../traffic/proxy/geo/record.ts'
import { HttpClient } from '../../../traffic/proxy/http1/client.ts'
import { FakeConnection, FakeProxy } from '../../../traffic/proxy/testing/fake-transport.ts'

function shared(bytes: Buffer): SharedArrayBuffer {
  const memory = new SharedArrayBuffer(bytes.length)
  new Uint8Array(memory).set(bytes)
  return memory
}

const memory: GeoMemory = { country: shared(countryDatabase()), asn: shared(asnDatabase()) }

function recordOf(record: Value): object {
  const words = Uint32Array.of(0xc0000201, 0, 0, 0)
  return new GeoDatabase(makeDatabase({ '192.0.2.0/24': record })).find(4, words)
}

test('the record layouts of all publishers are read', (t) => {
  const country = { ...noRecord, country: 'KR' }
  const network = { asn: 64_496, organization: 'Net' }
  const maxMind = { autonomous_system_number: 64_496, autonomous_system_organization: 'Net' }
  const all = { country: 'KR', continent: 'AS', ...network }
  const cases: [Value, object][] = [
    [{ country: { iso_code: 'KR' }, registered_country: { iso_code: 'US' } }, country],
    [{ registered_country: { iso_code: 'KR' } }, country],
    [maxMind, { ...noRecord, ...network }],
    [{ country: { iso_code: 'KR' }, continent: { code: 'AS' }, traits: maxMind }, all],
    [
      {
        country: 'South Korea',
        country_code: 'KR',
        continent: 'Asia',
        continent_code: 'AS',
        asn: 'AS64496',
        as_name: 'Net',
      },
      all,
    ],
    [{ country: 'KR', continent: 'AS', asn: 'AS64496', name: 'Net' }, all],
    [{ country_code: 'kr' }, country],
    [{ country_code: '\r\n', asn: 'AS1\r\n', continent: 7 }, noRecord],
    ['text', noRecord],
  ]
  for (const [record, expected] of cases) t.deepEqual(recordOf(record), expected, JSON.stringify(record))
})

test('addresses of both families are found, with the longest prefix of the two databases', (t) => {
  const locator = new Locator({ state: memory })
  const hosted = { country: 'KR', continent: 'AS', asn: 64_496, organization: 'Hosting', prefixLength: 25 }
  t.like(locator.locate('192.0.2.200'), hosted)
  t.like(locator.locate('::ffff:192.0.2.200'), hosted)
  t.like(locator.locate('2001:db8::1'), { country: 'JP', asn: 0, prefixLength: 32, isPrivate: false })
  t.like(locator.locate(''), noRecord)
  for (const address of ['10.1.2.3', '172.31.0.1', '100.64.0.1', '127.0.0.1', '::1', 'fd00::1', 'fe80::1%eth0'])
    t.true(locator.locate(address).isPrivate, address)
  for (const address of ['172.32.0.1', '100.128.0.1', '11.0.0.1', '::2'])
    t.false(locator.locate(address).isPrivate, address)
})

test('records that would take unlimited time or memory count as none', (t) => {
  const toStart = Buffer.of(0x20, 0)
  const hugeArray = Buffer.of(0x1f, 4, 0xff, 0xff, 0xff)
  for (const record of [toStart, { a: toStart, b: toStart }, Buffer.concat([hugeArray, toStart]), Buffer.of(0x3f)])
    t.is(recordOf(record), noRecord)
})

test('with any byte damaged, a database is refused or its lookups return', (t) => {
  const whole = countryDatabase()
  let opened = 0
  for (let at = 0; at < whole.length; at++) {
    const bytes = Buffer.from(whole)
    bytes[at] = ~bytes[at]!
    let database: GeoDatabase
    try {
      database = new GeoDatabase(bytes)
    } catch {
      continue
    }
    opened++
    database.find(4, Uint32Array.of(0xc0000201, 0, 0, 0))
    database.find(6, Uint32Array.of(0x20010db8, 0, 0, 1))
  }
  t.true(opened > 0 && opened < whole.length)
})

function documentOf(listener: object, geoDatabases: object = { country: 'c', asn: 'a' }): object {
  return {
    haechi: 1,
    geoDatabases,
    pools: [{ name: 'web', healthCheck: { type: 'none' }, members: [{ name: 'a', address: '192.0.2.10', port: 80 }] }],
    listeners: [{ name: 'web', address: '127.0.0.1', port: 80, pool: 'web', ...listener }],
  }
}

function proxyWith(listener: object, state = memory): FakeProxy {
  const proxy = new FakeProxy(documentOf(listener))
  proxy.runtime.channels.setState('geo', state)
  return proxy
}

/** Opens a connection. @returns a function that sends a request on it and returns the response */
function connect(proxy: FakeProxy, source: string): (path?: string) => string {
  const connection = new FakeConnection()
  connection.announce({ ...connection.endpoints, source })
  proxy.shared.openConnection(0, 1000)
  void new HttpClient(proxy.router, connection, 80, () => undefined)
  return (path = '/') => {
    const request = Buffer.from(`GET ${path} HTTP/1.1\r\nHost: a\r\n\r\n`)
    connection.sent = ''
    connection.owner.received(connection, request, 0, request.length)
    return connection.sent
  }
}

const routes = [{ name: 'all', respond: { status: 200, body: 'all' } }]
const clients = {
  korea: '192.0.2.1',
  hosted: '192.0.2.200',
  norway: '198.51.100.1',
  partner: '203.0.113.1',
  unknown: '203.0.113.200',
  private: '10.0.0.1',
}

test('deny wins, allow lists add up, and unknown addresses are in no list: for requests and for connections', (t) => {
  const noAsns = { ...memory, asn: undefined }
  const cases: [object, string, GeoMemory?][] = [
    [{ denyCountries: ['kr'] }, 'norway partner unknown private'],
    [{ allowCountries: ['KR'] }, 'korea hosted'],
    [{ allowCountries: ['KR'], allowAsns: [64_497], denyAsns: [64_496], allowPrivate: true }, 'korea partner private'],
    [{ denyAsns: [64_496] }, '', noAsns],
    [{ denyAsns: [64_496], allowPrivate: true }, 'private', noAsns],
    [{ enabled: false, allowCountries: ['KR'] }, Object.keys(clients).join(' ')],
  ]
  const admitted = (admits: (address: string) => boolean): string =>
    Object.entries(clients)
      .flatMap(([name, address]) => (admits(address) ? name : []))
      .join(' ')
  for (const [geo, expected, state] of cases) {
    const http = proxyWith({ geo, routes }, state)
    t.is(
      admitted((address) => connect(http, address)().startsWith('HTTP/1.1 200')),
      expected,
      JSON.stringify(geo),
    )
    for (const protocol of ['tcp', 'udp', 'tls-passthrough']) {
      const { admission } = proxyWith({ geo, protocol }, state).listener
      t.is(
        admitted((address) => !admission.atAccept || admission.enter(address) === ''),
        expected,
        protocol,
      )
    }
  }
})

test('a route replaces the rule of its listener, and a new database applies to open connections', (t) => {
  const open = { ...routes[0], name: 'open', paths: ['/open'], geo: { enabled: false } }
  const proxy = proxyWith({ geo: { allowCountries: ['NO'] }, routes: [open, ...routes] })
  const request = connect(proxy, clients.norway)
  t.regex(request(), /^HTTP\/1.1 200/)
  proxy.runtime.channels.setState('geo', {
    country: shared(makeDatabase({ '198.51.100.0/24': { country_code: 'SE' } })),
  })
  t.regex(request('/open'), /^HTTP\/1.1 200/)
  t.regex(request(), /^HTTP\/1.1 403.*geo-denied/s)
})

test('bug: a route’s deny list keeps the listener’s allow list, and its allow list the listener’s deny list', (t) => {
  const admitted = (geo: object, own: object): string => {
    const proxy = proxyWith({ geo, routes: [{ ...routes[0], geo: own }] })
    return (['korea', 'hosted', 'norway'] as const)
      .filter((name) => connect(proxy, clients[name])().endsWith('all'))
      .join()
  }
  t.is(admitted({ allowCountries: ['KR'] }, { denyAsns: [64_496] }), 'korea')
  t.is(admitted({ denyAsns: [64_496] }, { allowCountries: ['KR'] }), 'korea')
  t.is(admitted({ allowCountries: ['KR'] }, { allowCountries: ['NO'] }), 'norway')
  t.is(admitted({ allowCountries: ['KR'] }, { enabled: false }), 'korea,hosted,norway')
})

test('routes match by country and ASN, and headers get both', (t) => {
  const route = (name: string, match: object) => ({ name, match, respond: { status: 200, body: name } })
  const proxy = proxyWith({
    headers: { setResponse: [{ name: 'X-Geo', value: '$$${geo_country}/$geo_asn/${scheme}x', variables: true }] },
    routes: [route('both', { countries: ['kr'], asns: [64_496] }), route('korea', { countries: ['KR'] }), ...routes],
  })
  t.regex(connect(proxy, clients.hosted)(), /X-Geo: \$KR\/64496\/httpx\r\n.*both$/s)
  t.regex(connect(proxy, clients.korea)(), /X-Geo: \$KR\/\/httpx\r\n.*korea$/s)
  t.regex(connect(proxy, clients.unknown)(), /X-Geo: \$\/\/httpx\r\n.*all$/s)
})

test('rules that cannot work are refused', (t) => {
  const geo = { denyCountries: ['KR'] }
  const cases: [object, RegExp, object?][] = [
    [{ geo: {} }, /geo: needs at least one/],
    [{ geo: { denyCountries: ['uk'] } }, /denyCountries\/0: .* is GB/],
    [{ geo: { denyCountries: ['EU'] } }, /"EU" is not a country code/],
    [{ geo: { denyCountries: ['KOR'] } }, /two-letter country code/],
    [{ geo: { denyCountries: [false] } }, /denyCountries\/0: .*false/],
    [{ geo: { denyAsns: ['AS13335'] } }, /denyAsns\/0: .*number/],
    [{ geo }, /geoDatabases.country/, { asn: 'a' }],
    [{ routes: [{ ...routes[0], match: { asns: [1] } }] }, /match\/asns: .*geoDatabases.asn/, {}],
    [{ headers: { setRequest: [{ name: 'a', value: '$geo_asn', variables: true }] } }, /geoDatabases.asn/, {}],
    [{ protocol: 'tcp', forward: 'nat', geo }, /geo: is not possible with `forward: nat`/],
    [
      { protocol: 'tls-passthrough', routes: [{ name: 'r', hosts: ['a'], pool: 'web', geo }] },
      /^\/listeners\/0\/routes\/0\/geo: has no meaning on a listener of protocol tls-passthrough[^\n]*$/,
    ],
  ]
  for (const [listener, expected, databases] of cases) {
    const result = validateDocument(documentOf(listener, databases))
    t.regex(result.ok ? '' : result.problems.map(({ field, message }) => `${field}: ${message}`).join('\n'), expected)
  }
})
