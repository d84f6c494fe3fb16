/** What `haechi run` keeps over a restart. Each `RunState` stands for a process. */
import { globSync, mkdtempSync, readFileSync, rmSync, statSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import test from 'ava'
import { validateDocument } from '../config/validate.ts'
import { RunState } from './run-state.ts'

function machine(t) {
  const root = mkdtempSync(join(tmpdir(), 'haechi-state-test-'))
  t.teardown(() => rmSync(root, { recursive: true }))
  const warnings = []
  const start = (file = '/etc/a.yaml', env = { STATE_DIRECTORY: root }) =>
    new RunState(file, (_level, message) => warnings.push(message), env)
  const run = async (document) => {
    const state = start()
    const names = await state.names(document)
    state.keepNames(document, names)
    await state.written
    return Object.fromEntries(names)
  }
  return { root, warnings, start, run, find: (pattern) => globSync(join(root, pattern)) }
}

function documentOf(pool, members, more = {}) {
  const servers = members.map((name, at) => ({ name, address: '192.0.2.1', port: 1 + at }))
  const checked = validateDocument({
    haechi: 1,
    pools: [{ name: pool, persistence: { type: 'cookie' }, members: servers, ...more }],
    listeners: [{ name: 'web', address: '127.0.0.1', port: 80, routes: [{ name: 'all', pool }] }],
  })
  if (!checked.ok) throw new Error(JSON.stringify(checked.problems))
  return checked.document
}

test('processes with one configuration path share a private secret, also if they start together', async (t) => {
  const { start, find, warnings } = machine(t)
  const secrets = [...(await Promise.all([1, 2, 3, 4].map(() => start().secret()))), await start().secret()]
  t.is(new Set(secrets.map((secret) => secret.toString('hex'))).size, 1)
  t.deepEqual(
    [...find('*'), ...find('*/*')].map((path) => statSync(path).mode & 0o777),
    [0o700, 0o600],
  )
  t.notDeepEqual(await start('/etc/b.yaml').secret(), secrets[0])
  t.deepEqual(warnings, [])
})

test('without a state directory, a unit’s logs directory or the user’s own is used', async (t) => {
  const { root, start, find } = machine(t)
  await start('/etc/a.yaml', { LOGS_DIRECTORY: root, XDG_STATE_HOME: '/dev/null' }).secret()
  await start('/etc/a.yaml', { XDG_STATE_HOME: root }).secret()
  t.deepEqual([find('.state/*/secret').length, find('haechi/*/secret').length], [1, 1])
})

test('bug: renamed pools and members keep their first names through restarts', async (t) => {
  const { run } = machine(t)
  t.deepEqual(await run(documentOf('shop', ['a', 'b'])), {})
  const renamed = { store: 'shop', 'store/b': 'a', 'store/c': 'b', 'store/a': 'a-2' }
  for (let restart = 0; restart < 2; restart++) t.deepEqual(await run(documentOf('store', ['b', 'c', 'a'])), renamed)
  t.deepEqual(await run(documentOf('shop', ['a', 'b'])), {})
})

test('the file has no secrets of the configuration', async (t) => {
  const { run, find } = machine(t)
  await run(documentOf('shop', ['a'], { healthCheck: { type: 'http', path: '/?key=hunter2' } }))
  t.notRegex(readFileSync(find('*/names.json')[0], 'utf8'), /hunter2/)
})

test('an unusable directory or a damaged file gives a warning, and the proxy can start', async (t) => {
  const { start, run, find, warnings } = machine(t)
  t.is((await start('/etc/a.yaml', { STATE_DIRECTORY: '/dev/null' }).secret()).length, 32)
  await start().secret()
  await run(documentOf('shop', ['a']))
  for (const file of find('*/*')) writeFileSync(file, '{}')
  t.is((await start().secret()).length, 32)
  for (let restart = 0; restart < 2; restart++) t.deepEqual(await run(documentOf('store', ['a'])), {})
  t.is(warnings.length, 3)
})

test('records of processes that serve together are all kept, and a removed one stays removed', async (t) => {
  const { start, find, warnings } = machine(t)
  const [old, next] = [start(), start()]
  const [first, second] = [await old.records(), await next.records()]
  first.keep('logouts', [{ key: 'a', value: '1' }])
  first.keep('logouts', [{ key: 'b', value: '2' }])
  await old.written
  second.keep('logouts', [{ key: 'c', value: '3' }])
  await next.written
  first.keep('logouts', [{ key: 'a', value: null }])
  await old.written
  const { tables } = await start().records()
  t.deepEqual([...tables.logouts.entries.keys()], ['b', 'c'])
  t.is(statSync(find('*/logouts.jsonl')[0]).mode & 0o777, 0o600)
  t.deepEqual(warnings, [])
})

test('a damaged line of records gives a warning, and the others are read', async (t) => {
  const { start, find, warnings } = machine(t)
  await start().secret()
  const lines = ['["(role) a 1","\\"replaced\\""]', '["(role) b 1","{"]', '["x', '{}', '']
  writeFileSync(join(find('*')[0], 'active-members.jsonl'), lines.join('\n'))
  const { tables } = await start().records()
  t.deepEqual([...tables['active-members'].entries.keys()], ['(role) a 1'])
  t.is(warnings.length, 1)
})
