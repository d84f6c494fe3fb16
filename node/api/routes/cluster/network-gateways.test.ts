import test from 'ava'
import { atOnce } from '../../../base/slices/steps.ts'
import { gatewayWarnings } from './network-gateways.ts'

const management = { card: 1, role: 'management', addresses: ['10.0.0.11/24'], gateway: '10.0.0.1', routes: [] }
const service = { card: 2, role: 'service', addresses: ['192.0.2.11/24'], gateway: '192.0.2.1', routes: [] }
const destinations = [
  { name: 'n2', address: '10.0.0.12' },
  { name: 'w', address: '10.9.0.5' },
  { name: 'shop/local', address: '127.0.0.1' },
  { name: 'shop/named', address: 'app.example.test' },
]
const warningsOf = (after: object, leased: string[] = []) =>
  atOnce(gatewayWarnings({ cards: [management] }, { cards: [], ...after }, leased, destinations)).map(
    ({ params }) => params,
  )

test('a new preferred gateway, or none, gets a warning that names the machines behind the old one', (t) => {
  const expected = [{ name: 'card1', names: 'w (10.9.0.5)' }]
  t.deepEqual(warningsOf({ cards: [management, service] }), expected)
  t.deepEqual(warningsOf({ cards: [{ ...management, gateway: undefined }] }), expected)
})

test('a static route, a leased subnet, `preferGateway` or the same router on a bond needs no warning', (t) => {
  const routes = [{ to: '10.9.0.0/16', via: '10.0.0.1' }]
  t.deepEqual(warningsOf({ cards: [{ ...management, routes }, service] }), [])
  t.deepEqual(warningsOf({ cards: [management, service] }, ['10.9.0.77/24']), [])
  t.deepEqual(warningsOf({ cards: [{ ...management, preferGateway: true }, service] }), [])
  t.deepEqual(warningsOf({ bonds: [{ ...management, bond: 1, cards: [1, 2] }] }), [])
})
