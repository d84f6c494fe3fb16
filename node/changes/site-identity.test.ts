/** What the path of a change does for sites that are joined or reordered, and for servers whose drain has ended. */
import { test } from '../api/testing/api.ts'
import { validateInput } from '../config/typed.ts'
import { EndedDrains } from './ended-drains.ts'
import { planChange } from './plan.ts'
import { madeFrom } from './rebase.ts'
import { revertDraft, undoTarget } from './revert.ts'
import { submitChange } from './submit.ts'
import { commandsOn } from './testing/commands.ts'

const servers = [1, 2].map((number) => ({ name: `web${number}`, address: `192.0.2.${number}0`, port: 80 }))
const site = (name: string, fields: object = {}) => ({ name, hosts: [`${name}.test`], servers, ...fields })
const principal = { role: 'administrator' } as const
const actor = { name: 'olga', from: '', node: 'n1' }

/** Commits the sites as a command does. */
async function edit(node, sites: object[], more: object = {}) {
  const intent = { kind: 'edit', author: actor.name, sinceEpochMs: Date.now(), ...more }
  const { document } = validateInput({ sites })
  const request = { principal, source: 'written', document, intent, accept: ['all'], ...madeFrom(node.state()) }
  await submitChange(node, await planChange(node, request), { kind: 'config-apply', actor, comment: '' })
}

test('a join that would put another site into maintenance is refused, and one that spreads a drain warns', async (t) => {
  const { apply, reset } = await commandsOn(t.context, { sites: [site('shop'), site('blog')] })
  const joined = { sites: [site('shop', { hosts: ['shop.test', 'blog.test'] })] }
  await edit(t.context.node, [site('shop', { maintenance: {} }), site('blog')])
  const refused = await apply(joined)
  t.deepEqual(refused.kinds, ['state-extended'])
  t.regex(refused.text, /Site blog joins .* sites\/shop\/maintenance/)
  await edit(t.context.node, [site('shop', { maintenance: {} }), site('blog', { maintenance: {} })])
  t.like(await apply(joined), { code: 0 }, 'both are in maintenance')

  await reset({})
  await reset()
  await edit(t.context.node, [site('shop'), site('blog', { servers: [{ ...servers[0], state: 'drain' }, servers[1]] })])
  const { code, text } = await apply(joined)
  t.is(code, 0)
  t.regex(text, /Site shop joins .* \(drain\)/)
})

test('bug: a new site above the others takes no listener’s name, and its file then has no drift', async (t) => {
  const at = (address: string) => ({ listen: [{ address, httpPort: 8080 }] })
  const shop = site('shop', at('127.0.0.1'))
  const { apply } = await commandsOn(t.context, { sites: [shop] })
  const addressOfHttp = () =>
    t.context.node.state().active.expanded.listeners.find(({ name }) => name === 'http').address
  const file = { sites: [site('blog', at('127.0.0.2')), shop] }
  t.like(await apply(file), { code: 0 })
  t.is(addressOfHttp(), '127.0.0.1')
  const { revision } = t.context.node.state()
  t.like(await apply(file), { code: 0 })
  t.is(t.context.node.state().revision, revision)

  t.like(await apply({ sites: [{ ...file.sites[0], defaultOn: ['http'] }, shop] }), { code: 0 })
  t.is(addressOfHttp(), '127.0.0.2', 'a file that begins to use the name means its own first listener')
})

test('bug: a replaced server leaves the entry when its drain ends, and the move can still be undone', async (t) => {
  const { node } = t.context
  await commandsOn(t.context, { sites: [site('shop', { servers: [servers[0]] })] })
  const deadlineEpochMs = Date.now() + 3600_000
  const leaving = { ...servers[0], state: 'drain', disableAt: new Date(deadlineEpochMs).toISOString() }
  await edit(node, [site('shop', { servers: [leaving, servers[1]] })], { retiresServers: true })
  const { revision } = node.state()
  const namesIn = ({ sites }) => sites[0].servers.map(({ name }) => name)
  const drains = new EndedDrains(node)
  await drains.tick(deadlineEpochMs - 1)
  t.deepEqual(namesIn(node.state().document), ['web1', 'web2'])
  for (let tick = 0; tick < 2; tick++) await drains.tick(deadlineEpochMs)
  t.is(undoTarget(node.state(), actor.name, undefined).revision, revision, 'an undo passes over the removal')
  t.deepEqual(namesIn(node.state().document), ['web2'])
  t.like(node.state(), { revision: revision + 1, document: { operationalState: undefined } })
  t.deepEqual(namesIn((await revertDraft(revision, node)).document), ['web1'])
})

test('bug: a server whose drain has ended does not count in the review of a change', async (t) => {
  for (const [offsetMs, kinds] of [
    [3600_000, ['guard-bypassed']],
    [-1000, []],
  ] as const) {
    const denies = { paths: [{ path: '/admin', deny: true }] }
    const { apply } = await commandsOn(t.context, { sites: [site('shop', { ...denies, servers: [servers[0]] })] })
    const leaving = { ...servers[0], state: 'drain', disableAt: new Date(Date.now() + offsetMs).toISOString() }
    await edit(t.context.node, [site('shop', { ...denies, servers: [leaving, servers[1]] })], { retiresServers: true })
    const { kinds: found } = await apply({
      sites: [site('shop', { ...denies, servers: [servers[1]] })],
      pools: [{ name: 'reused', members: [servers[0]] }],
      listeners: [{ name: 'other', address: '127.0.0.1', port: 8081, protocol: 'tcp', pool: 'reused' }],
    })
    t.deepEqual([...new Set(found)], kinds)
  }
})
