import test from 'ava'
import type { ConfigurationDocument } from '../../../node/api/contract/types.ts'
import { portFault } from '../../../node/config/templates/build.ts'
import { check } from '../draft/model/checks.ts'
import { readPlace, readPlaces } from '../draft/model/typed-servers.ts'
import {
  addServers,
  freePort,
  freeServiceName,
  listenOn,
  moveTo,
  portOwner,
  putAddress,
  readVipAddress,
  removeServer,
  removeService,
  renameService,
  switchTemplate,
  templateOf,
} from './service.ts'

const empty: ConfigurationDocument = { haechi: 1, vips: [], pools: [], listeners: [] }
const service = { name: 'web', vip: 'main' }
const built = [
  putAddress('main', { address: '10.0.0.100', prefixLength: 24 }),
  addServers(service, [
    { address: '10.0.0.21', port: 8080 },
    { address: '10.0.0.22', port: 8080 },
    { address: '10.0.0.21', port: 8080 },
  ]),
  listenOn(service, 80),
].reduce((document, change) => change(document), empty)

test('a server is parsed from an address, an address with port, or a URL', (t) => {
  t.deepEqual(readPlace('10.0.0.21:8080', 80), { address: '10.0.0.21', port: 8080 })
  t.deepEqual(readPlace('10.0.0.21', 80), { address: '10.0.0.21', port: 80 })
  t.deepEqual(readPlace('http://10.0.0.21:3000/healthz', 80), { address: '10.0.0.21', port: 3000 })
  t.deepEqual(readPlace('[2001:db8::1]:81', 80), { address: '2001:db8::1', port: 81 })
  t.deepEqual(readPlace('2001:db8::1', 80), { address: '2001:db8::1', port: 80 })
  for (const text of [
    '',
    'shop..example',
    '10.0.0.21:',
    '10.0.0.21:0',
    '10.0.0.21:70000',
    '10.0.0.300',
    '10.0.0.21:80:80',
  ])
    t.is(readPlace(text, 80), undefined, text)
})

test('a server may have a DNS name', (t) => {
  t.deepEqual(readPlace('App.Internal:8080', 80), { address: 'app.internal', port: 8080 })
  t.deepEqual(readPlace('https://bücher.example/', 80), { address: 'xn--bcher-kva.example', port: 443 })
})

test('plain HTTP is not published on port 443', (t) => {
  t.is(portFault(templateOf(service), 443, []), 'expectsTls')
  t.is(portFault(templateOf(service), 80, []), undefined)
  t.is(portFault(templateOf({ ...service, template: 'exchange' }), 443, []), undefined)
})

test('a service that is handed over leaves nothing in the draft', (t) => {
  t.deepEqual(removeService(service, true)(built), empty)
  t.deepEqual(removeService(service, false)(built), { ...empty, vips: built.vips })
})

test('several servers are parsed from one text', (t) => {
  t.deepEqual(readPlaces(' 10.0.0.21:8080, 10.0.0.22\n10.0.0.23:81 ', 80), {
    places: [
      { address: '10.0.0.21', port: 8080 },
      { address: '10.0.0.22', port: 8080 },
      { address: '10.0.0.23', port: 81 },
    ],
  })
  t.deepEqual(readPlaces('10.0.0.21 shop:x', 80), { wrong: 'shop:x' })
  t.deepEqual(readPlaces('10.0.0.21-22', 80), { wrong: '10.0.0.21-22' })
  t.deepEqual(readPlaces('web1\t10.0.0.21\nweb2\t10.0.0.22', 80), { wrong: 'web1', isLabel: true })
  t.deepEqual(readPlaces('', 80), { places: [] })
})

test('a VIP address is parsed with or without a prefix length', (t) => {
  t.deepEqual(readVipAddress(' 10.0.0.100/24 '), { address: '10.0.0.100', prefixLength: 24 })
  t.deepEqual(readVipAddress('2001:db8::1'), { address: '2001:db8::1' })
  for (const text of ['', '10.0.0', '10.0.0.100/', '10.0.0.100/33', '10.0.0.100/24/1', '10.0.0.100/x'])
    t.is(readVipAddress(text), undefined, text)
})

test('a VIP, servers and a port make a valid document with nothing left open', (t) => {
  t.deepEqual(check(built), [])
  t.like(built.vips[0], { name: 'main', address: '10.0.0.100', prefixLength: 24 })
  t.deepEqual(
    built.pools[0]?.members.map(({ name, address, port }) => `${name} ${address}:${port}`),
    ['web-1 10.0.0.21:8080', 'web-2 10.0.0.22:8080'],
  )
  t.like(built.listeners[0], { name: 'web', vip: 'main', port: 80, protocol: 'http', pool: 'web' })
})

test('repeating a step updates the existing objects', (t) => {
  const other = { ...service, template: 'tcp' } as const
  const tcp = listenOn(other, 5432)(switchTemplate(other)(removeServer(service, 'web-1')(built)))
  t.like(tcp.listeners[0], { port: 5432, protocol: 'tcp' })
  t.like(tcp.pools[0]?.healthCheck, { type: 'tcp', path: '/' })
  t.is(tcp.pools[0]?.members.length, 1)
  const own = moveTo({ ...service, vip: '' }, 'main')(tcp)
  t.like(own.listeners[0], { address: '0.0.0.0', vip: undefined })
  t.deepEqual(own.vips, [])
  t.deepEqual(check(own), [])
  const renamed = renameService('web', 'shop')(built)
  t.like(renamed.listeners[0], { name: 'shop', pool: 'shop' })
  t.deepEqual(
    renamed.pools[0]?.members.map(({ name }) => name),
    ['shop-1', 'shop-2'],
  )
})

test('ports and names that are in use are skipped', (t) => {
  const other = { name: 'shop', vip: 'main' }
  t.truthy(portOwner(built, other, 80))
  t.falsy(portOwner(built, service, 80))
  t.falsy(portOwner(built, { name: 'shop', vip: 'second' }, 80))
  t.truthy(portOwner(built, { name: 'shop', vip: '' }, 80))
  t.is(freePort(built, other, 80), 81)
  t.is(freeServiceName(built), 'web-2')
})

test('the passive ports of FTP stay when the port changes, and follow a rename and a removal', (t) => {
  const ftp = { name: 'ftp', vip: 'main', template: 'ftp' } as const
  const added = listenOn(ftp, 21)(addServers(ftp, [{ address: '10.0.0.5', port: 21 }])(built))
  const renamed = renameService('ftp', 'files')(listenOn(ftp, 2121)(added))
  t.like(renamed.listeners.slice(1), [
    { name: 'files', port: 2121 },
    { name: 'files-passive', port: 21000, portEnd: 22000, pool: 'files' },
  ])
  t.deepEqual(removeService({ ...ftp, name: 'files' }, false)(renamed), built)
})

test('RADIUS needs two free UDP ports, and no TCP port', (t) => {
  const radius = { name: 'radius', vip: 'main', template: 'radius' } as const
  t.falsy(portOwner(built, radius, 80))
  t.is(freePort(listenOn(radius, 1812)(listenOn(radius, 1645)(built)), { ...radius, name: 'other' }, 1811), 1814)
})

test('the UDP listener of a template follows its service, and is removed when the template changes', (t) => {
  const dns = { name: 'dns', vip: 'main', template: 'dns' } as const
  const both = listenOn(dns, 5353)(listenOn(dns, 53)(addServers(dns, [{ address: '10.0.0.53', port: 53 }])(built)))
  t.falsy(portOwner(both, dns, 5353))
  const moved = renameService('dns', 'resolver')(moveTo({ ...dns, vip: '' }, '')(both))
  t.deepEqual(
    moved.listeners.map(({ name, protocol, address, port, pool }) => [name, protocol, address, port, pool]).slice(1),
    [
      ['resolver', 'tcp', '0.0.0.0', 5353, 'resolver'],
      ['resolver-udp', 'udp', '0.0.0.0', 5353, 'resolver'],
    ],
  )
  const switched = switchTemplate({ ...dns, template: 'redis' })(both)
  t.deepEqual(switched.listeners, built.listeners)
  t.like(switched.pools[1], { members: both.pools[1]!.members, healthCheck: { type: 'redis', send: undefined } })
})
