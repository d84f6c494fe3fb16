/** Saved settings on other hardware. The appliance's own validation must accept each result. */
import test from 'ava'
import { readSettings } from '../../../../appliance-image/settings/read.ts'
import { planReplacement } from './replacement.ts'

const keyOf = (name) => `ssh-ed25519 AAAAC3NzaC1lZDI1NTE5AAAAIJ7mDo8iQqg9aB0cYxg0c1pM0m3zjTq0mW4q1h6n0x2y ${name}`
const cardsOf = (ends) => ends.map((end, at) => ({ name: `card${at + 1}`, mac: `52:54:00:00:00:0${end}` }))
const saved = {
  address: '10.0.0.11',
  cards: cardsOf([1, 2, 3, 4]),
  settings: readSettings({
    network: {
      cards: [{ mac: '52-54-00-00-00-01', addresses: ['10.0.0.11/24'] }],
      bonds: [{ bond: 1, cards: [2, 3] }],
      vlans: [
        { parent: 'bond1', id: 20, addresses: ['10.0.20.11/24'] },
        { parent: 'card4', id: 30, addresses: ['10.0.30.11/24'] },
      ],
    },
    ssh: { enabled: true, keys: [keyOf('old')] },
    menu: { signIn: true },
  }).settings,
}

function plan(t, { macs = [5, 6, 7, 8], address = '10.0.0.11', dhcp = false, others = [], cards = {} }) {
  const addresses = [`${address}/24`]
  const { settings } = readSettings({
    network: dhcp ? {} : { cards: [{ card: 1, addresses }] },
    ssh: { keys: [keyOf('new')] },
  })
  const interfaces = cardsOf(macs).map((card, at) => ({ ...card, addresses: at === 0 ? addresses : [] }))
  const chosen = Object.entries(cards).map(([from, to]) => ({ from, to }))
  const result = planReplacement(saved, { settings, interfaces, address, others: new Map(others) }, chosen)
  t.is(readSettings(result.settings).problems, undefined)
  return { ...result, network: result.settings.network, obstacles: result.obstacles.map(({ code }) => code) }
}

test('bonds and VLANs follow their cards: by MAC address, else by name, or as chosen', (t) => {
  const cardsIn = ({ network: { cards, bonds, vlans } }) => [cards[0].card, ...bonds[0].cards, vlans[1].parent]
  t.deepEqual(cardsIn(plan(t, {})), [1, 2, 3, 'card4'])
  t.deepEqual(cardsIn(plan(t, { macs: [4, 3, 2, 1] })), [4, 3, 2, 'card1'])
  t.deepEqual(cardsIn(plan(t, { macs: [5, 6, 7], cards: { card3: 'none', card4: 'card3' } })), [1, 2, 'card3'])
  t.like(plan(t, { cards: { card2: 'none', card3: 'none' } }).network, { bonds: undefined, vlans: [{ id: 30 }] })
})

test('a missing, shared or unknown card, and the address of another machine, are obstacles', (t) => {
  t.deepEqual(plan(t, { macs: [5, 6, 7] }).obstacles, ['system.missingCard'])
  t.deepEqual(plan(t, { cards: { card4: 'card1' } }).obstacles, ['system.sharedCard'])
  t.deepEqual(plan(t, { cards: { eth0: 'card1' } }).obstacles, ['system.unusedCard'])
  t.deepEqual(plan(t, { others: [['10.0.20.11', 'n2']] }).obstacles, ['system.addressInUse'])
})

test('a machine never loses the address at which the cluster reaches it', (t) => {
  t.like(plan(t, { address: '10.0.0.99' }).network, { cards: [{ addresses: ['10.0.0.99/24'] }] })
  t.deepEqual(plan(t, { address: '10.5.0.99' }).obstacles, ['system.addressLost'])
  t.deepEqual(plan(t, { address: '10.0.0.99', dhcp: true }).obstacles, ['system.addressLost'])
})

test('present ssh keys stay, and settings that only the machine may change are reported', (t) => {
  const { settings, notes } = plan(t, {})
  t.like(settings, { ssh: { enabled: false, keys: [keyOf('old'), keyOf('new')] }, menu: { signIn: false } })
  t.like(notes, [{ params: { names: ['ssh.enabled', 'menu.signIn'] } }])
})
