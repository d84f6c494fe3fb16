/** Tests that viewers read no credentials, that masks are never stored, and that sealed values must open. */
import { generateKeyPairSync } from 'node:crypto'
import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { atOnce } from '../../base/slices/steps.ts'
import { diffDocuments } from '../../config/change/diff.ts'
import { validateDocument } from '../../config/validate.ts'
import { checkSecrets } from '../../observe/findings/secrets.ts'
import { redactionSteps } from '../../operations/support/cleaned.ts'
import { ClusterState } from '../../state/machine/state.ts'
import { listenerSecretOpener } from '../../traffic/certificates/listener-secrets.ts'
import { openPassword } from '../../traffic/certificates/passwords.ts'
import { sealerOf } from '../../traffic/certificates/seal.ts'
import { unreadableSecretFinder } from '../../traffic/certificates/unreadable-secrets.ts'
import { Planner } from '../../traffic/health/probe/plan.ts'
import { routePlanOf } from '../../traffic/proxy/route/plan.ts'
import { call, problemOf, test } from '../testing/api.ts'
import { poolIn, prepareTeam, raiseWeight, routeIn } from '../testing/team.ts'

function writeKey(directory: string): void {
  const { privateKey } = generateKeyPairSync('ec', { namedCurve: 'P-256' })
  writeFileSync(join(directory, 'ca.key'), privateKey.export({ type: 'pkcs8', format: 'pem' }))
}

test.beforeEach(({ context }) => writeKey(context.directory))

const plant = (version: number) => (next) => {
  const value = `planted-${version}`
  const headers = [{ name: 'Authorization', value }]
  poolIn(next, 'shop').healthCheck = { type: 'http', headers }
  routeIn(next, 'shop').headers = {
    setRequest: [...headers, { name: 'X-Zone', value: 'east' }],
    setResponse: [{ name: 'Set-Cookie', value }],
  }
  routeIn(next, 'blog').match = {
    headers: [
      { name: 'X-Api-Key', equals: value },
      { name: 'x_auth', prefix: value },
    ],
    query: [{ name: 'token', regex: value }],
    values: [{ value: '${header.x-api-key}', prefix: value }],
  }
  next.monitors = [{ name: 'm', enabled: false, url: 'http://127.0.0.1:1/', steps: [{ headers }] }]
}

test('a viewer with grants reads no credential in any response', async (t) => {
  const { admin, team, edited, state } = await prepareTeam(t.context)
  for (const version of [1, 2, 3]) t.is((await admin.change(plant(version))).status, 200)
  const { revision } = state
  t.is(await team.weigh('shop'), 200)
  const at = Date.now() + 3600_000
  const schedule = await admin.send('POST', `/config/schedules?dueEpochMs=${at}`, edited(plant(4)))
  t.true(schedule.status < 300, schedule.text)
  const { document } = (await team.send('GET', '/config')).body
  const paths = [
    '/config',
    '/pools',
    '/listeners/front',
    '/audit',
    '/audit/export',
    '/config/schedules',
    `/config/schedules/${schedule.body.id}`,
    `/config/revisions/${revision - 1}`,
    `/config/revisions/${revision}/diff`,
    `/config/revisions/${revision}/diff?against=0`,
    `/config/revisions/${revision + 1}/revert`,
  ]
  for (const request of [
    ...paths.map((path) => ['GET', path]),
    ['GET', '/config', undefined, { accept: 'application/yaml' }],
    ['POST', '/config/validate?plan=true', { haechi: 1 }],
    ['POST', '/config/validate?document=true', document],
    ['POST', '/route-test/scripts', { listener: 'front', host: 'shop.test' }],
  ]) {
    t.regex((await admin.send(...request)).text, /planted/, request[1])
    const { text } = await team.send(...request)
    t.notRegex(text, /planted/, request[1])
    t.regex(text, /<hidden>/, request[1])
  }
  for (const path of [
    '/config/revisions',
    `/config/revisions/${revision - 1}/revert`,
    '/sites/shop.test',
    '/sites/shop.test/settings',
  ])
    t.notRegex((await team.send('GET', path)).text, /planted/, path)
  raiseWeight('shop')(document)
  t.notRegex(JSON.stringify((await team.send('PUT', '/config?dryRun=true', document)).body.plan), /planted/)
  t.deepEqual((await team.send('GET', '/audit?text=planted')).body, [])
  t.is(routeIn(document, 'shop').headers.setRequest[1].value, 'east')
  t.notRegex(JSON.stringify(atOnce(redactionSteps(state.document, () => undefined))), /planted/)
})

test('the sentences of a long diff quote no credential', (t) => {
  const [before, after] = ['planted-1', 'planted-2'].map((value) => {
    const healthCheck = { type: 'http', headers: [{ name: 'Authorization', value }] }
    return validateDocument({
      haechi: 1,
      pools: Array.from({ length: 201 }, (_, at) => ({ name: `p${at}`, healthCheck })),
    }).document
  })
  t.notRegex(
    diffDocuments(before, after)
      .map(({ text }) => text)
      .join(),
    /planted/,
  )
})

test('a mask that is written back keeps the stored value, and is refused in another place', async (t) => {
  const { admin, team, edited, state, callerOf } = await prepareTeam(t.context)
  await admin.change(plant(1))
  for (const caller of [team, callerOf(await t.context.token('operator'))]) {
    const expected = edited(raiseWeight('shop'))
    const { document } = (await caller.send('GET', '/config')).body
    raiseWeight('shop')(document)
    t.is((await caller.send('PUT', '/config', document)).status, 200)
    t.deepEqual(state.document, expected)
  }
  const { body: pool } = await team.send('GET', '/pools/shop')
  t.like((await team.send('PUT', '/pools/shop', pool)).body, { changed: false })
  pool.healthCheck.headers[0].name = 'X-Shown'
  const { problems } = problemOf(t, await admin.send('PUT', '/pools/shop', pool), 422, 'invalid-document')
  t.is(problems[0].field, '/pools/0/healthCheck/headers/0/value')
})

const seal = (next) => {
  poolIn(next, 'shop').healthCheck = { type: 'http', headers: [{ name: 'X-A', secret: 'planted-check' }] }
  routeIn(next, 'shop').match = { headers: [{ name: 'X-B', secret: 'planted-match' }] }
  routeIn(next, 'shop').headers = {
    setRequest: [
      { name: 'X-C', secret: 'planted-edit' },
      { name: 'X-D', value: 'sealed:literal' },
    ],
  }
}

test('a header secret is stored sealed, and reaches workers, checks and the route tester in clear', async (t) => {
  const { admin, team, state } = await prepareTeam(t.context)
  t.is((await admin.change(seal)).status, 200)
  t.notRegex(JSON.stringify(state.document), /planted/)
  t.is(await team.weigh('shop'), 200)
  const sealer = sealerOf(t.context.directory)
  const plan = routePlanOf(routeIn(listenerSecretOpener(sealer, () => t.fail())(state.document), 'shop'), 0, new Map())
  t.deepEqual(
    plan.headerEdits.setRequest.map(({ value }) => value),
    ['planted-edit', 'sealed:literal'],
  )
  const pool = poolIn(state.document, 'shop')
  const planner = new Planner({}, (text) => openPassword(text, sealer, 'check-password'))
  t.deepEqual(planner.planOf(pool, pool.members[0]).target.headers, [{ name: 'X-A', value: 'planted-check' }])
  const routeFor = async (value: string) =>
    (
      await admin.send('POST', '/route-test', {
        listener: 'front',
        host: 'shop.test',
        headers: [{ name: 'X-B', value }],
      })
    ).body.route
  t.is(await routeFor('planted-match'), 'shop')
  t.is(await routeFor(routeIn(state.document, 'shop').match.headers[0].secret), '')
  for (const other of [{ value: 'a' }, { variables: true }])
    t.is((await admin.change((next) => Object.assign(routeIn(next, 'shop').headers.setRequest[0], other))).status, 422)
})

test("bug: a viewer's revision hash depends on the cluster's key, and still identifies the document", async (t) => {
  const { admin, team, state } = await prepareTeam(t.context)
  for (const version of [1, 2, 1]) await admin.change(plant(version))
  const hashes = (await team.send('GET', '/config/revisions')).body.map(({ hash }) => hash)
  t.regex(hashes[0], /^[0-9a-f]{64}$/)
  t.not(hashes[0], hashes[1])
  t.is(hashes[0], hashes[2])
  for (const path of ['/config', `/config/revisions/${state.revision}`, '/config/revisions']) {
    t.true((await admin.send('GET', path)).text.includes(state.current.hash))
    const { text } = await team.send('GET', path)
    t.true(text.includes(hashes[0]))
    t.false(text.includes(state.current.hash))
  }
  writeKey(t.context.directory)
  t.not((await team.send('GET', '/config')).body.hash, hashes[0])
})

test('the state hash cannot be computed without the salted password hashes', async (t) => {
  const { state } = await prepareTeam(t.context)
  const input = ClusterState.restore(state.snapshot()).hash((bytes) => Buffer.from(bytes).toString())
  t.regex(input, /argon2id\$/)
})

test('bug: plans confirm no guess of a viewer, and writes and dry runs none after ten wrong ones', async (t) => {
  const { admin, team, edited, state } = await prepareTeam(t.context)
  await admin.change(plant(1))
  const base = { 'haechi-base-revision': String(state.revision) }
  const drafts = [edited(plant(1)), edited(plant(2))]
  await admin.change(plant(3))
  const validate = (body: unknown) =>
    call(t.context.api, 'POST', '/config/validate?plan=true', { body, token: team.bearer, headers: base })
  const [right, wrong] = await Promise.all(drafts.map(validate))
  t.true(right.body.valid)
  t.deepEqual(right.body, wrong.body)

  await admin.change(plant(1))
  const writesOf = (draft) => [
    ['PUT', '/config', draft],
    ['PATCH', '/config', { pools: [poolIn(draft, 'shop')] }],
    ['PUT', '/pools/shop', poolIn(draft, 'shop')],
    ['PUT', '/listeners/front', draft.listeners[0]],
  ]
  for (let count = 0; count < 10; count++) {
    const [kept, guessed] = drafts.map((draft) => writesOf(draft)[count % 4])
    t.like((await team.send(...kept)).body, { changed: false })
    t.is((await team.send(...guessed)).status, 403)
  }
  for (const query of ['', '?dryRun=true'])
    for (const [method, path, body] of drafts.flatMap(writesOf))
      t.regex(problemOf(t, await team.send(method, path + query, body), 403, 'forbidden').detail, /the credential at/)
  for (const [method, path, body] of writesOf((await team.send('GET', '/config')).body.document))
    t.like((await team.send(method, path, body)).body, { changed: false })
})

test('bug: the route testers confirm no guess of a hidden or sealed condition, and say so', async (t) => {
  const { admin, team, callerOf } = await prepareTeam(t.context)
  const operator = callerOf(await t.context.token('operator'))
  for (const [field, reader, others] of [
    ['equals', operator, [team]],
    ['secret', admin, [team, operator]],
  ]) {
    await admin.change((next) => (routeIn(next, 'shop').match = { headers: [{ name: 'X-Key', [field]: 'right' }] }))
    const ask = async (caller, value: string, document?: unknown, path = '/route-test') =>
      (
        await caller.send('POST', path, {
          listener: 'front',
          host: 'shop.test',
          headers: [{ name: 'X-Key', value }],
          document,
        })
      ).body
    t.like(await ask(reader, 'right'), { route: 'shop', maskedRoutes: undefined })
    for (const caller of others) {
      for (const draft of [undefined, (await caller.send('GET', '/config')).body.document]) {
        t.deepEqual(await ask(caller, 'right', draft), await ask(caller, 'wrong', draft))
        t.like(await ask(caller, '<hidden>', draft), { route: 'shop', maskedRoutes: ['shop'] })
      }
    }
    t.is((await ask(others.at(-1), 'right', undefined, '/route-test/scripts')).forwarded.pool, 'web')
  }
})

test('a new sealed value that does not open is refused; a stored one gets a finding and blocks nothing', async (t) => {
  const { admin, edited, state } = await prepareTeam(t.context)
  const password =
    (name: string, text = `sealed:${'A'.repeat(60)}`) =>
    (next) =>
      (poolIn(next, name).healthCheck = { type: 'redis', password: text })
  const { document } = validateDocument(edited(password('shop')))
  const { problems } = problemOf(t, await admin.send('PUT', '/config', document), 422, 'invalid-document')
  t.is(problems[0].field, '/pools/0/healthCheck/password')
  t.false((await admin.send('POST', '/config/validate', document)).body.valid)

  const actor = { name: 'system', from: '', node: 'n1' }
  await t.context.node.submit({ kind: 'config-apply', actor, expectRevision: state.revision, document, comment: '' })
  const toRevision = state.revision
  const find = unreadableSecretFinder(sealerOf(t.context.directory))
  const findings = () => checkSecrets({ unreadableSecrets: atOnce(find(state.document)) })
  t.like(findings(), [{ code: 'secret-unreadable', object: 'pools/shop/healthCheck/password' }])
  t.is(await admin.weigh('shop'), 200)
  t.is((await admin.change(password('blog'))).status, 422)
  t.is((await admin.change(password('shop', 'entered again'))).status, 200)
  t.deepEqual(findings(), [])
  t.is((await admin.send('POST', '/config/rollback', { toRevision })).status, 422)
})
