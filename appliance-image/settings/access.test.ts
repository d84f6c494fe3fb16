/** Roles and allowed sources: validation, the node's address, and the stored form. */
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import test from 'ava'
import { orderOf } from '../first-boot/order.ts'
import { parseSettings, problemText } from './read.ts'
import { renderSettings, sshListenFile } from './render.ts'
import { loadSettings, saveSettings } from './store.ts'

function settingsOf(text: string): Settings {
  const result = parseSettings(text)
  if (!result.ok) throw new Error(result.problems.map(problemText).join('\n'))
  return result.settings
}

const cards = [1, 2].map((number) => ({ number, name: `card${number}`, mac: '', place: '' }))
const example = settingsOf(
  readFileSync(new URL('../../docs/examples/seeds/two-networks.yaml', import.meta.url), 'utf8'),
)

test('a new node takes the address of its management interface', (t) => {
  t.like(orderOf({ ...example, hostname: 'n' }, {}, cards), { card: 'card2', ownAddress: '10.0.2.11' })
})

test("both gateways are read from settings in today's form, and in that of 0.7.0", async (t) => {
  const folder = mkdtempSync(join(tmpdir(), 'haechi-access-'))
  t.teardown(() => rmSync(folder, { recursive: true }))
  const file = join(folder, 'settings.json')
  await saveSettings(example, file)
  t.deepEqual(await loadSettings(file), example)
  const network = { ...example.network, cards: example.network.cards.slice(1) }
  writeFileSync(file, JSON.stringify({ ...example, network, fullNetwork: example.network }))
  t.deepEqual(await loadSettings(file), example)
})

test('an update leaves the routing and the sshd of a machine without roles as they were', (t) => {
  for (const second of ['dhcp: true', 'addresses: [10.0.2.11/24]']) {
    const settings = settingsOf(
      `network: { cards: [{ card: 1, addresses: [10.0.1.11/24], gateway: 10.0.1.1 }, { card: 2, ${second} }] }`,
    )
    for (const { text } of renderSettings(settings, cards, true).files) t.notRegex(text, /ListenAddress|Table=/)
  }
  t.regex(
    renderSettings(example, cards, true).files.find(({ path }) => path === sshListenFile)!.text,
    /\nListenAddress=10.0.2.11\n$/,
  )
})

test('a missing management card opens no other interface', (t) => {
  const settings = settingsOf('network: { cards: [{ card: 1 }, { card: 3, role: management }] }')
  t.regex(renderSettings(settings, cards).tables['haechi-access']!, /iifname != \{ "lo" \} drop/)
})

test('bug: with DHCP management and ssh off, the firewall leaves port 22 to listeners', (t) => {
  const settings = settingsOf('network: { cards: [{ card: 1, role: service }, { card: 2, role: management }] }')
  const rules = (enabled: boolean): string =>
    renderSettings({ ...settings, ssh: { enabled, keys: [] } }, cards).tables['haechi-access']!
  t.notRegex(rules(false), /dport 22/)
  t.regex(rules(true), /dport 22 +goto to-ssh/)
})

for (const [text, message] of [
  ['network: { cards: [{ card: 1, role: service }] }', /no management interface has an address/],
  ['network: { cards: [{ card: 1 }, { card: 2, dhcp: false, role: management }] }', /no management interface/],
  ['network: { cards: [{ card: 1, addresses: [10.0.0.2/24], preferGateway: true }] }', /has no gateway/],
  ['network: { allowedSources: { ssh: [] } }', /allowedSources.ssh: is empty/],
  ['network: { allowedSources: { ssh: [0.0.0.0/] } }', /ssh\[0\]: expected an address or a network/],
  ['network: { allowedSources: { console: [10.0.0.1/8] } }', /console\[0\]: .*10.0.0.0\/8/],
  [
    '{ cluster: { ownAddress: 10.0.0.2 }, network: { cards: [{ card: 1, addresses: [10.0.0.2/24], role: service }, { card: 2 }] } }',
    /ownAddress: .*must be on a management/,
  ],
] as const) {
  test(`refused: ${text}`, (t) => void t.throws(() => settingsOf(text), { message }))
}
