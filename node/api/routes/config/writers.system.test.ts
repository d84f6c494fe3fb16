/** Several writers: conflicts by object, managers and undo, through the API and the CLI. */
import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import type { Terminal } from '../../../cli/core/terminal.ts'
import { runCli } from '../../../cli/program.ts'
import { withManaged, withoutManaged } from '../../../config/change/managed.ts'
import type { ConfigurationDocument } from '../../../config/schema/document.ts'
import { commandLevel } from '../../../state/level.ts'
import { ClusterState } from '../../../state/machine/state.ts'
import { call, pool, problemOf, test, type World } from '../../testing/api.ts'

const discovery = {
  kubernetes: [{ name: 'prod', url: 'https://127.0.0.1:1', controller: { addressPool: ['192.0.2.100'] } }],
}
const actor = { name: 'system:kubernetes', from: '', node: '' }
const from = (revision: number | string) => ({ 'haechi-base-revision': String(revision) })

/** Revision 3 has the pools `web` and `k8s-2`. */
async function prepare({ node, api, directory, ...world }: World) {
  const token = await world.token('administrator')
  const submit = node.submit.bind(node)
  const writers = {
    state: node.state(),
    pools: () =>
      withoutManaged(node.state().document)
        .pools.map(({ name }) => name)
        .sort(),
    send: (
      method: string,
      path: string,
      body?: unknown,
      headers: Record<string, string> = from(node.state().revision),
    ) => call(api, method, path, { body, token, headers }),
    terraform: (method: string, path: string, body?: unknown) =>
      writers.send(method, path, body, { ...from(node.state().revision), 'haechi-manager': 'terraform' }),
    /** Replaces the controller's pool. */
    async controller(): Promise<void> {
      const { document: active, revision } = node.state()
      const pools = [{ name: `k8s-${revision}`, managedBy: 'kubernetes/prod/Ingress' }]
      const document = withManaged(active, [{ pools }]) as ConfigurationDocument
      await submit({ kind: 'config-apply', actor, expectRevision: revision, document, comment: '' })
    },
    /** The controller reaches the log before each of the next proposals. */
    overtake(times: number): void {
      node.submit = async (...proposal) => {
        if (times-- > 0) await writers.controller()
        return submit(...proposal)
      }
    },
    /** The controller makes a revision while the command waits for confirmation. */
    async haechi(line: string, file: object = {}): Promise<string> {
      writeFileSync(join(directory, 'c.json'), JSON.stringify(file))
      let text = ''
      const out = (more: string): void => void (text += more)
      const env = { HOME: directory, HAECHI_SERVER: api.url, HAECHI_TOKEN: token }
      const askConfirm = () => writers.controller().then(() => true)
      const terminal = { out, err: out, env, cwd: directory, interactive: true, askConfirm }
      const code = await runCli(line.split(' '), terminal as unknown as Terminal)
      return `${code} ${text}`
    },
  }
  const support = ['n1', 'n2', 'w'].map((id) => ({ id, commandLevel, version: '' }))
  await submit({ kind: 'raise-level', actor, to: commandLevel, support })
  await writers.send('PUT', '/config', { discovery, pools: [pool] })
  await writers.controller()
  return writers
}

test('an outdated document is merged with changes to other objects, but not with If-Match', async (t) => {
  const { send, controller, pools, state } = await prepare(t.context)
  const draft = { ...state.document, pools: [{ name: 'mine' }, ...state.document.pools] }
  await controller()
  await send('PUT', '/pools/other', {})
  const { body } = await send('POST', '/config/validate', draft, from(3))
  t.like(body, { valid: true, conflicts: undefined, changes: [{ path: 'pools/mine' }, undefined] })
  for (const headers of [{ 'if-match': '"3"' }, from('3;whole')])
    problemOf(t, await send('PUT', '/config', draft, headers), 412, 'revision-conflict')
  t.like((await send('PUT', '/config', draft, from(3))).body, { revision: 6 })
  t.deepEqual(pools(), ['mine', 'other', 'web'])
  t.is(state.document.pools.at(-1)!.name, 'k8s-3')
})

test('every kind of change conflicts with a later change to its object', async (t) => {
  const { send, state } = await prepare(t.context)
  const draft = { discovery, pools: [{ ...pool, members: [] }] }
  await send('PUT', '/pools/web', { ...pool, retries: 7 })
  for (const [method, path, body] of [
    ['PUT', '/config', draft],
    ['PATCH', '/config', draft],
    ['PUT', '/pools/web', pool],
    ['DELETE', '/pools/web', undefined],
    ['POST', '/config/revisions/4/revert', undefined],
    ['POST', `/config/schedules?dueEpochMs=${Date.now() + 600_000}`, draft],
  ] as const)
    t.regex(problemOf(t, await send(method, path, body, from(3)), 412, 'revision-conflict').detail, /pools\/web/)
  problemOf(t, await send('POST', '/config/rollback', { toRevision: 2 }, from(3)), 412, 'revision-conflict')
  t.like((await send('POST', '/config/validate', draft, from(3))).body, { conflicts: ['pools/web'] })
  t.is(state.revision, 4)
})

test('of parallel changes, all to different objects are applied, and one to the same object', async (t) => {
  const { send, pools, overtake } = await prepare(t.context)
  overtake(4)
  const names = ['a', 'b', 'c', 'd', 'web', 'web', 'web']
  const all = await Promise.all(names.map((name, retries) => send('PUT', `/pools/${name}`, { retries }, from(3))))
  t.deepEqual(all.map(({ status }) => status).sort(), [200, 200, 200, 200, 200, 412, 412])
  t.deepEqual(pools(), names.slice(0, 5))
})

test('an overtaken change with an Idempotency-Key is applied once', async (t) => {
  const { send, overtake, pools } = await prepare(t.context)
  overtake(3)
  const put = () => send('PUT', '/pools/a', {}, { ...from(3), 'idempotency-key': 'k' })
  t.like((await put()).body, { revision: 7 })
  await send('DELETE', '/pools/a')
  t.like((await put()).body, { revision: 7 })
  t.deepEqual(pools(), ['web'])
})

test('a draft is applied after the controller has displaced its base revision', async (t) => {
  const { send, controller, state, pools } = await prepare(t.context)
  const draft = { ...state.document, pools: [{ name: 'mine' }, ...state.document.pools] }
  while (state.findRevision(3) !== undefined) await controller()
  t.is((await send('PUT', '/config', draft, from(3))).status, 200)
  t.deepEqual(pools(), ['mine', 'web'])
})

test('a base revision does not bypass roles or managed objects, and malformed headers are refused', async (t) => {
  const { send, controller, state } = await prepare(t.context)
  const edited = { discovery, pools: state.document.pools.map((one) => ({ ...one, retries: 7 })) }
  await controller()
  t.regex(problemOf(t, await send('PUT', '/config', edited, from(3)), 422, 'invalid-document').detail, /read-only/)
  const request = { body: { pools: [pool] }, token: await t.context.token('operator'), headers: from(3) }
  problemOf(t, await call(t.context.api, 'PUT', '/config', request), 403, 'forbidden')
  const managers = ['', 'Git', 'kubernetes'].map((name) => ({ ...from(3), 'haechi-manager': name }))
  for (const headers of [...['', '*', '-1', '3, 4', '3;all'].map(from), { ...from(3), 'if-match': '"4"' }, ...managers])
    problemOf(t, await send('PUT', '/pools/a', {}, headers), 400, 'invalid-request')
})

test('bug: apply, rollback and member commands succeed during a rollout of Ingresses', async (t) => {
  const { haechi, overtake, pools, state } = await prepare(t.context)
  const file = { discovery, pools: [{ name: 'own' }] }
  for (const line of [
    'config apply --part -f c.json',
    'member drain web/a',
    'config apply -f c.json',
    'config rollback 3',
    'schedule add -f c.json --at 02:00',
  ]) {
    overtake(2)
    t.regex(await haechi(line, file), /^0 /, line)
  }
  t.deepEqual(pools(), ['web'])
  t.regex(await haechi(`config apply -f c.json --expect-revision ${state.revision}`, file), /^3 /)
})

test('bug: undo reverts the newest change by a person, and refuses a revision of the controller', async (t) => {
  const { haechi, send, terraform, pools } = await prepare(t.context)
  await send('PUT', '/pools/bad', {})
  await terraform('PUT', '/pools/tf', {})
  await haechi('config apply --part -f c.json --manager git', { pools: [{ name: 'git' }] })
  t.regex(await haechi('config undo'), /^0 The newest change by a person is revision 4 /)
  t.deepEqual(pools(), ['git', 'tf', 'web'])
  t.regex(await haechi('config undo --manager git'), /^0 /)
  t.deepEqual(pools(), ['tf', 'web'])
  t.regex(await haechi('config undo 3'), /^3 .*Kubernetes controller made revision 3/)
  t.regex(await haechi('config undo --manager nobody'), /^3 /)
  t.regex(await haechi('config history'), /\(terraform\)/)
})

test("bug: a complete file's removal of other writers' objects comes first, as a hard effect", async (t) => {
  const { haechi, terraform, send } = await prepare(t.context)
  await terraform('PUT', '/pools/tf', { members: pool.members })
  await terraform('PUT', '/pools/web', { members: [...pool.members, { name: 'b', address: '192.0.2.11', port: 80 }] })
  const [first, second] = (await haechi('config apply -f c.json --yes', { pools: [pool] })).split('\n')
  t.regex(first!, /^1 warning: Removes the Kubernetes controller of connection prod, .*\(1\)/)
  t.is(second, 'warning: Removes objects that terraform manages (2): pools/web/members/b, pools/tf.')
  const { status, body } = await send('DELETE', '/pools/tf')
  t.is(status, 200, 'a request that names the object asks for its removal')
  t.like(body.effects, [{ kind: 'managed-removed', isHard: false }])
})

test('a manager survives an edit, an undone removal and a snapshot, and can be assigned and released', async (t) => {
  const { haechi, terraform, send, state } = await prepare(t.context)
  await terraform('PUT', '/pools/tf', {})
  const edit = await haechi('config apply --part -f c.json --manager git', { pools: [{ name: 'tf', retries: 7 }] })
  t.regex(edit, /Changes objects that terraform manages/)
  await send('DELETE', '/pools/tf')
  t.notRegex(await haechi('config managers'), /terraform/)
  await haechi('config undo')
  t.regex(await haechi('config managers'), /kubernetes\/prod +pools\/k8s-\d+\nterraform +pools\/tf\n/)
  t.regex(await haechi('config managers assign git pools/w*'), /^0 /)
  t.regex(await haechi('config managers release pools/tf'), /^0 /)
  t.regex(await haechi('config managers release pools/web pools/we'), /^1 .*"pools\/we"/)
  const restored = ClusterState.restore(state.snapshot())
  t.deepEqual(Object.fromEntries(restored.managers), { 'pools/web': 'git', 'pools/web/members/a': 'git' })
  t.is(restored.findRevision(4)!.manager, 'terraform')
})
