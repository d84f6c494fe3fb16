import test from 'ava'
import { parseSettings } from './read.ts'
import { renderSettings } from './render.ts'

test('only another host in a static IPv4 subnet is marked as an on-link gateway', (t) => {
  const [neighbour, own, leased] = ['10.0.0.1', '10.0.0.11', '192.0.2.1']
  const routes = [neighbour, own, leased].map((via, at) => ({ to: `10.9.${at}.0/24`, via }))
  const cards = [{ card: 1, dhcp: true, addresses: [`${own}/24`], routes }]
  const parsed = parseSettings(JSON.stringify({ network: { cards } }))
  if (!parsed.ok) return t.fail(JSON.stringify(parsed.problems))
  const { files } = renderSettings(parsed.settings, [{ number: 1, name: 'card1', mac: '', place: '' }])
  const { text } = files.find(({ path }) => path.endsWith('card1.network'))!
  t.deepEqual(text.match(/^Gateway.*/gm), [
    `Gateway=${neighbour}`,
    'GatewayOnLink=yes',
    `Gateway=${own}`,
    `Gateway=${leased}`,
  ])
})
