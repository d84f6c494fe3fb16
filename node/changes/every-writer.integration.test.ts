/** The same change gets the same refusal or the same effects from every writer. */
import { generateKeyPairSync } from 'node:crypto'
import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { call, listener, pool, problemOf, test, type World } from '../api/testing/api.ts'
import { runCli } from '../cli/program.ts'
import { logHardEffects } from '../features/kubernetes/service/controller/effects.ts'
import { commandLevel } from '../state/level.ts'
import { VipPlacement } from './effects/vip-placement.ts'
import { Scheduler } from './scheduler.ts'
import { WatchRunner } from './watch-runner.ts'
import { revisionOf } from '../config/testing/revisions.ts'

const actor = { name: 'system', from: '', node: 'n1' }
const passphrase = 'correct horse battery'
const spare = { name: 'spare', members: [{ ...pool.members[0], state: 'disabled' }] }
const safe = { haechi: 1, pools: [pool, spare], listeners: [listener] }
const dueEpochMs = Date.now() + 3_600_000

/** Revision 2 and a backup have the `harmful` document. Each writer tries to bring it back over the safe one. */
async function writersOf({ node, api, directory, token }: World, harmful, role = 'administrator') {
  const key = generateKeyPairSync('ec', { namedCurve: 'P-256' }).privateKey
  writeFileSync(join(directory, 'ca.key'), key.export({ type: 'pkcs8', format: 'pem' }))
  writeFileSync(join(directory, 'c.json'), JSON.stringify(harmful))
  const support = ['n1', 'n2', 'w'].map((id) => ({ id, commandLevel, version: '' }))
  await node.submit({ kind: 'raise-level', actor, to: commandLevel, support })
  /** Bypasses the path under test. */
  const store = async (document, more = {}): Promise<void> => {
    const command = { kind: 'config-apply', actor, expectRevision: node.state().revision, document, comment: '' }
    const { outcome } = await node.submit({ ...command, ...more })
    if (outcome.code !== 'ok') throw new Error(outcome.detail)
  }
  const send = async (method: string, path: string, body?: object) =>
    call(api, method, path, { body, token: await token(role), headers: { 'if-match': `"${node.state().revision}"` } })
  await store(harmful)
  const saved = await fetch(`${api.url}/api/v1/backup`, {
    method: 'POST',
    body: JSON.stringify({ passphrase }),
    headers: { 'content-type': 'application/json', authorization: `Bearer ${await token('administrator')}` },
  })
  const backup = Buffer.from(await saved.arrayBuffer()).toString('base64')
  await store(safe)

  const routes = {
    put: (query = '') => send('PUT', `/config?${query}`, harmful),
    dryRun: (query = '') => send('PUT', `/config?dryRun=true&${query}`, harmful),
    patch: (query = '') => send('PATCH', `/config?${query}`, harmful),
    object: (query = '') => send('PUT', `/listeners/front?${query}`, harmful.listeners[0]),
    schedule: (query = '') => send('POST', `/config/schedules?dueEpochMs=${dueEpochMs + 1}&${query}`, harmful),
    rollback: (query = '') => send('POST', `/config/rollback?${query}`, { toRevision: 2 }),
    revert: (query = '') => send('POST', `/config/revisions/3/revert?${query}`),
    restore: (query = '') => send('POST', `/restore?${query}`, { backup, passphrase }),
  }
  /** Each writer prints what it tells the operator. */
  const others = {
    async cli(out) {
      const env = { HOME: directory, HAECHI_SERVER: api.url, HAECHI_TOKEN: await token(role) }
      await runCli(['config', 'apply', '-f', 'c.json', '--yes'], { out, err: out, env, cwd: directory })
    },
    async scheduler(out) {
      const author = { ...actor, name: role === 'operator' ? 'olga' : 'anna' }
      await store(harmful, { kind: 'schedule-put', level: commandLevel, actor: author, scheduleId: 'a1', dueEpochMs })
      await new Scheduler(node, (_level, text) => out(text)).tick(dueEpochMs)
    },
    async automaticRollback(out) {
      await store(harmful)
      await store(safe, { watch: { guardMs: 0, confirmWithinMs: 10_000, role, plan: '' } })
      const { revision } = node.state()
      await node.submit({ kind: 'watch-progress', actor, revision, elapsedMs: 10_000 })
      await new WatchRunner(node, (_level, text) => out(text)).tick()
      out(node.state().watches[0]!.reason)
    },
  }
  return { routes, others, store, send }
}

async function outputOf(write): Promise<string> {
  let output = ''
  await write((text: string) => void (output += `${text}\n`))
  return output
}

test('every writer reports a move to a pool that is down in the same words, and only an automatic one goes ahead', async (t) => {
  const { node } = t.context
  const { routes, others, store } = await writersOf(t.context, { ...safe, listeners: [{ ...listener, pool: 'spare' }] })
  const target = () => node.state().document.listeners[0]!.pool
  const { effects } = (await routes.dryRun('accept=all')).body
  t.like(effects, [{ kind: 'pool-down' }, undefined])
  const [{ id, field, text }] = effects
  for (const [name, write] of Object.entries(routes)) {
    t.like(problemOf(t, await write(), 409, 'hard-effects').problems, [{ field, message: text }], name)
    t.is(target(), 'web', name)
    t.deepEqual((await write(`accept=${id}`)).body.effects, effects, name)
    t.is(target(), name === 'dryRun' || name === 'schedule' ? 'web' : 'spare', name)
    await store(safe)
  }
  for (const [name, write] of Object.entries(others)) {
    t.true((await outputOf(write)).includes(text), name)
    t.is(target(), name === 'automaticRollback' ? 'spare' : 'web', name)
    await store(safe)
  }
  const facts = { pools: node.overview(false).pools, validNames: () => [], placement: node.services.get(VipPlacement) }
  const controller = (warn) =>
    logHardEffects(revisionOf(node.state().document), revisionOf(node.state().findRevision(2)!.document), {
      ...facts,
      warn,
    })
  t.is(await outputOf(controller), `${text}\n`)
})

test('every writer refuses a certificate that the cluster lacks, in the same words', async (t) => {
  const harmful = { ...safe, listeners: [{ ...listener, protocol: 'https', tls: { certificates: ['lost'] } }] }
  const { routes, others } = await writersOf(t.context, harmful)
  const { problems } = problemOf(t, await routes.put(), 422, 'invalid-document')
  for (const [name, write] of Object.entries(routes)) t.deepEqual((await write()).body.problems, problems, name)
  t.is(t.context.node.state().revision, 3)
  for (const [name, write] of Object.entries(others)) {
    t.regex(await outputOf(write), /there is no certificate named lost/, name)
    t.is(t.context.node.state().document.listeners[0]!.protocol, 'http', name)
  }
})

test("bug: every writer refuses a listener on the API's port, but a restore and later changes succeed", async (t) => {
  const harmful = { ...safe, listeners: [{ ...listener, address: '0.0.0.0', port: 8443 }] }
  const { routes, others, send } = await writersOf(t.context, harmful)
  const { restore, ...changes } = routes
  const { problems } = problemOf(t, await routes.put(), 422, 'invalid-document')
  t.like(problems, [{ field: '/listeners/0/port' }, undefined])
  for (const [name, write] of Object.entries(changes)) t.deepEqual((await write()).body.problems, problems, name)
  t.deepEqual((await send('POST', '/config/validate', harmful)).body.problems, problems)
  for (const [name, write] of Object.entries(others))
    t.regex(await outputOf(write), /TCP 192.0.2.1:8443, which n1 uses for the API/, name)
  t.is((await restore('accept=all')).status, 200)
  t.like((await send('PUT', '/config', { ...harmful, pools: [pool] })).body, { changed: true })
})

test("no writer lets an operator change an administrator's section", async (t) => {
  const harmful = { ...safe, alarms: { syslog: [{ name: 'logs', host: '192.0.2.9', port: 514 }] } }
  const { routes, others } = await writersOf(t.context, harmful, 'operator')
  const { object: _object, ...wholeDocument } = routes
  for (const write of Object.values(wholeDocument)) problemOf(t, await write(), 403, 'forbidden')
  t.is(t.context.node.state().revision, 3)
  for (const [name, write] of Object.entries(others)) {
    t.regex(await outputOf(write), /administrators/, name)
    t.is(t.context.node.state().document.alarms, undefined, name)
  }
})

test("bug: a schedule and a validation refuse the node's own socket as a member, as a change does", async (t) => {
  // These two names mark a node's data directory.
  for (const name of ['api.sock', 'identity.json']) writeFileSync(join(t.context.directory, name), '{}')
  const members = [{ name: 'a', address: `unix:${join(t.context.directory, 'api.sock')}` }]
  const harmful = { ...safe, pools: [{ ...pool, members }] }
  const { routes, send } = await writersOf(t.context, harmful)
  const { problems } = problemOf(t, await routes.put(), 422, 'invalid-document')
  t.like(problems, [{ field: '/pools/0/members/0/address' }])
  t.deepEqual((await routes.schedule()).body.problems, problems)
  t.deepEqual((await send('POST', '/config/validate', harmful)).body.problems, problems)
})

test('an operator drains a GSLB site, also when another change overtakes the plan', async (t) => {
  const { node } = t.context
  const gslb = {
    site: 'east',
    secret: 'k3Jx9QpLm2Vw8ZrT5bNc7YhG4dFs6AeU1',
    sites: [{ name: 'east', addresses: ['127.0.0.1'] }],
  }
  const { store, send } = await writersOf(t.context, { ...safe, gslb }, 'operator')
  await store({ ...safe, gslb })
  node.overviewInSlices = async () => {
    await store({ ...safe, gslb, pools: [pool] })
    return node.overview(false)
  }
  t.like((await send('POST', '/gslb/sites/east/drain')).body, { revision: 6 })
  t.like(node.state().document, { gslb: { sites: [{ state: 'drain' }] }, pools: [{ name: 'web' }, undefined] })
})

test('bug: an automatic rollback is made although its effects cannot be assessed', async (t) => {
  const { others } = await writersOf(t.context, { ...safe, pools: [pool] })
  t.context.node.overviewInSlices = () => Promise.reject(new Error('no overview'))
  t.regex(await outputOf(others.automaticRollback), /effects of a rollback are not known/)
  t.is(t.context.node.state().document.pools.length, 1)
})

test('bug: an outdated base refuses a rollback only if that would overwrite something', async (t) => {
  await writersOf(t.context, { ...safe, pools: [pool] })
  const options = { token: await t.context.token('operator'), headers: { 'haechi-base-revision': '2' } }
  const rollBack = (toRevision: number, query = '') =>
    call(t.context.api, 'POST', `/config/rollback${query}`, { ...options, body: { toRevision } })
  t.like((await rollBack(3)).body, { changed: false, revision: 3 })
  t.like((await rollBack(2, '?dryRun=true')).body, { changed: false, revision: 3 })
  problemOf(t, await rollBack(2), 412, 'revision-conflict')
})
