/**
 * Tests access control. The routes come from the OpenAPI document, so a new one is covered automatically. Each is
 * called with every role, no credentials, expired and ended sessions, a wrong CSRF token, a foreign origin and limited
 * API tokens.
 */
import { commandLevel } from '../state/level.ts'
import type { StoredUser, UserRole } from '../state/types.ts'
import { makeApiToken } from './auth/api-token.ts'
import { SessionRecord } from './auth/session-record.ts'
import { SignedSessions, sessionMs } from './auth/signed-session.ts'
import { call, document, problemOf, putConfig, test, type World } from './testing/api.ts'
import { listRoutes, passwords, storedUser, userNames } from './testing/node.ts'

interface Operation {
  readonly tags?: readonly string[]
  readonly 'x-haechi-access'?: string
  readonly 'x-haechi-by-token'?: boolean | 'unconfined'
  readonly 'x-haechi-changes'?: boolean
}
interface Row extends Operation {
  readonly method: string
  readonly path: string
}

const roles = ['viewer', 'operator', 'administrator'] as const
const system = { name: 'system', from: '', node: 'n1' }

async function table({ api }: World): Promise<Row[]> {
  const { paths } = (await call(api, 'GET', '//api/docs/json')).body as {
    paths: Record<string, Record<string, Operation>>
  }
  return Object.entries(paths).flatMap(([path, operations]) =>
    Object.entries(operations).map(([method, operation]) => ({
      ...operation,
      method: method.toUpperCase(),
      path: `/${path.replace('{revision}', '1').replaceAll(/\{\w+\}/g, 'nosuch')}`,
    })),
  )
}

/** Creates fresh credentials without a sign-in, because some routes end the caller's session. */
class Credentials {
  readonly #world: World

  constructor(world: World) {
    this.#world = world
  }

  async session(name: string, ageMs = 0): Promise<{ cookie: string; csrf: string; token: string }> {
    const state = this.#world.node.state()
    const sessions = new SignedSessions(
      () => ({ secrets: state.secrets, clusterId: state.clusterId, user: (user) => state.user(user) }),
      new SessionRecord(() => state),
      () => Date.now() - ageMs,
    )
    const issued = (await sessions.issue(state.user(name)!))!
    return { token: issued.token, cookie: `haechi_session=${issued.token}`, csrf: sessions.csrfToken(issued.session) }
  }

  async apiToken(
    role: UserRole,
    scope: { readonly readOnly?: boolean; readonly topics?: readonly string[] } = {},
  ): Promise<string> {
    const { id, token, secretHash } = makeApiToken()
    const content = {
      id,
      secretHash,
      owner: userNames.administrator,
      name: id,
      role,
      readOnly: false,
      topics: [],
      expiresEpochMs: 0,
      ...scope,
    }
    const result = await this.#world.node.submit({ kind: 'api-token-create', actor: system, token: content })
    if (!result.ok || result.outcome.code !== 'ok') throw new Error(JSON.stringify(result))
    return token
  }
}

test('every route accepts or refuses each role and credential as it declares', async (t) => {
  const world = t.context
  const { api, node } = world
  const rows = await table(world)
  t.deepEqual(
    rows.filter((row) => row['x-haechi-access'] === undefined).map(({ method, path }) => `${method} ${path}`),
    [],
    'routes that do not say who may use them',
  )
  t.is(rows.length, (await listRoutes(node)).length, 'no route is hidden from the document')
  await node.submit({
    kind: 'raise-level',
    actor: system,
    to: commandLevel,
    support: ['n1', 'n2', 'w'].map((id) => ({ id, commandLevel, version: '' })),
  })
  const newcomer: StoredUser = await storedUser('newcomer', 'administrator', 'first password of newcomer', {
    mustChangePassword: true,
  })
  await node.submit({ kind: 'user-put', actor: system, user: newcomer })
  const credentials = new Credentials(world)
  const reader = await credentials.apiToken('administrator', { readOnly: true })
  const elsewhere = await credentials.apiToken('administrator', { topics: ['another'] })
  const low = await credentials.apiToken('viewer')
  const full = await credentials.apiToken('administrator')
  const ranks: Readonly<Record<string, number>> = { session: 0, metrics: 0, viewer: 0, operator: 1, administrator: 2 }

  for (const { method, path, tags, ...row } of rows) {
    const access = row['x-haechi-access']!
    const isSafe = method === 'GET'
    const ask = (headers: Record<string, string>) =>
      call(api, method, path, { ...(isSafe ? {} : { body: {} }), headers })
    const letIn = async (who: string, headers: Record<string, string>) => {
      const answer = await ask(headers)
      // Other refusals, such as for a missing body, come after the access check.
      const isAccessRefusal =
        [401, 403].includes(answer.status) && (answer.body as { code?: string }).code !== 'wrong-credentials'
      t.false(isAccessRefusal || answer.status === 500, `${method} ${path} for ${who}: ${answer.status} ${answer.text}`)
    }
    const refused = async (who: string, headers: Record<string, string>, status: number, code: string) => {
      const answer = await ask(headers)
      t.true(
        answer.status === status && (answer.body as { code?: string }).code === code,
        `${method} ${path} for ${who}: expected ${code}, got ${answer.status} ${answer.text}`,
      )
    }

    if (access === 'public') {
      await letIn('nobody', {})
      if (!isSafe) await refused('another site', { origin: 'https://evil.example' }, 403, 'wrong-origin')
      continue
    }
    if (access === 'member') {
      // No role or token gives access to the routes for cluster nodes.
      const { token } = await credentials.session(userNames.administrator)
      await refused('nobody', {}, 403, 'not-a-member')
      await refused('an administrator', { authorization: `Bearer ${token}` }, 403, 'not-a-member')
      await refused('who invents a signature', { authorization: 'Haechi-Member a_b.AAAA.AAAA' }, 403, 'not-a-member')
      continue
    }
    await refused('nobody', {}, 401, 'not-signed-in')
    const expired = await credentials.session(userNames.administrator, sessionMs + 60_000)
    await refused('an expired session', { cookie: expired.cookie, 'x-csrf-token': expired.csrf }, 401, 'not-signed-in')
    await refused('an expired bearer', { authorization: `Bearer ${expired.token}` }, 401, 'not-signed-in')
    await refused(
      'a token that is none',
      { authorization: `Bearer haechi_${'0'.repeat(12)}_${'A'.repeat(43)}` },
      401,
      'not-signed-in',
    )
    const administrator = await credentials.session(userNames.administrator)
    if (!isSafe) {
      const other = await credentials.session(userNames.administrator)
      await refused('a cookie alone', { cookie: administrator.cookie }, 403, 'csrf-token')
      await refused(
        'the CSRF token of another session',
        { cookie: administrator.cookie, 'x-csrf-token': other.csrf },
        403,
        'csrf-token',
      )
      await refused(
        'another site',
        { cookie: administrator.cookie, 'x-csrf-token': administrator.csrf, origin: 'https://evil.example' },
        403,
        'wrong-origin',
      )
    }
    for (const role of roles) {
      const { cookie, csrf } = await credentials.session(userNames[role])
      const headers = { cookie, 'x-csrf-token': csrf }
      if (ranks[role]! < ranks[access]!) await refused(role, headers, 403, 'forbidden')
      else await letIn(role, headers)
    }
    const first = await credentials.session(newcomer.name)
    if (access !== 'session')
      await refused(
        'who has to change the password',
        { cookie: first.cookie, 'x-csrf-token': first.csrf },
        403,
        'password-change-required',
      )

    const isPersonal = tags?.[0] === 'session'
    const reads = isSafe || row['x-haechi-changes'] === false
    const byToken = row['x-haechi-by-token'] !== false && (!isPersonal || reads)
    const bearer = (token: string) => ({ authorization: `Bearer ${token}` })
    const tokens = [
      ['a full token', full, byToken],
      ['a token of a viewer', low, byToken && ranks[access] === 0],
      ['a token that only reads', reader, byToken && reads],
      ['a token for another topic', elsewhere, byToken && isPersonal],
    ] as const
    for (const [who, token, may] of tokens) {
      if (may) await letIn(who, bearer(token))
      else await refused(who, bearer(token), 403, 'forbidden')
    }
  }
  t.deepEqual(node.removed, [], 'nothing was removed by asking')
})

test('the routes and their required roles match the expected list', async (t) => {
  const routes = await listRoutes(t.context.node)
  t.deepEqual(routes.map(({ method, url, access }) => `${method} ${url} ${access}`).toSorted(), [
    'DELETE /api/v1/access-lists/:name operator',
    'DELETE /api/v1/alarms/silences/:id operator',
    'DELETE /api/v1/bans operator',
    'DELETE /api/v1/certificate-requests/:name operator',
    'DELETE /api/v1/certificates/:name operator',
    'DELETE /api/v1/config/schedules/:id operator',
    'DELETE /api/v1/exposure/accepted/:id operator',
    'DELETE /api/v1/files/:name operator',
    'DELETE /api/v1/grants/:name administrator',
    'DELETE /api/v1/listeners/:name operator',
    'DELETE /api/v1/maps/:name operator',
    'DELETE /api/v1/nodes/:id administrator',
    'DELETE /api/v1/nodes/secret administrator',
    'DELETE /api/v1/pools/:name operator',
    'DELETE /api/v1/pools/:pool/registrations/:id operator',
    'DELETE /api/v1/provider administrator',
    'DELETE /api/v1/quorum/serve-alone administrator',
    'DELETE /api/v1/session session',
    'DELETE /api/v1/sessions operator',
    'DELETE /api/v1/sign-ins/:id viewer',
    'DELETE /api/v1/site-policies/:name operator',
    'DELETE /api/v1/sites/:host operator',
    'DELETE /api/v1/tokens/:id viewer',
    'DELETE /api/v1/users/:name administrator',
    'DELETE /api/v1/users/:name/second-factor administrator',
    'DELETE /api/v1/vips/:name operator',
    'GET /api/v1/access-lists viewer',
    'GET /api/v1/access-lists/:name viewer',
    'GET /api/v1/access-lists/:name/use viewer',
    'GET /api/v1/acme/certificates viewer',
    'GET /api/v1/active-members viewer',
    'GET /api/v1/alarms viewer',
    'GET /api/v1/alarms/history viewer',
    'GET /api/v1/audit viewer',
    'GET /api/v1/audit/export viewer',
    'GET /api/v1/authority viewer',
    'GET /api/v1/authority/status viewer',
    'GET /api/v1/backups viewer',
    'GET /api/v1/bans viewer',
    'GET /api/v1/bans/status viewer',
    'GET /api/v1/cache viewer',
    'GET /api/v1/cache/warming viewer',
    'GET /api/v1/certificate-requests viewer',
    'GET /api/v1/certificate-requests/:name viewer',
    'GET /api/v1/certificates viewer',
    'GET /api/v1/certificates/:name viewer',
    'GET /api/v1/config viewer',
    'GET /api/v1/config/managers viewer',
    'GET /api/v1/config/revisions viewer',
    'GET /api/v1/config/revisions/:revision viewer',
    'GET /api/v1/config/revisions/:revision/diff viewer',
    'GET /api/v1/config/revisions/:revision/revert operator',
    'GET /api/v1/config/schedules viewer',
    'GET /api/v1/config/schedules/:id viewer',
    'GET /api/v1/config/undo operator',
    'GET /api/v1/config/watches viewer',
    'GET /api/v1/consul/connect viewer',
    'GET /api/v1/downloaded-lists viewer',
    'GET /api/v1/drills viewer',
    'GET /api/v1/drills/:id viewer',
    'GET /api/v1/drills/:id/page viewer',
    'GET /api/v1/events viewer',
    'GET /api/v1/expiry viewer',
    'GET /api/v1/expiry/secrets viewer',
    'GET /api/v1/exposure viewer',
    'GET /api/v1/files viewer',
    'GET /api/v1/findings viewer',
    'GET /api/v1/fork viewer',
    'GET /api/v1/geo/lookup viewer',
    'GET /api/v1/grants administrator',
    'GET /api/v1/gslb viewer',
    'GET /api/v1/gslb/resolve viewer',
    'GET /api/v1/health public',
    'GET /api/v1/history viewer',
    'GET /api/v1/kubernetes viewer',
    'GET /api/v1/kubernetes/objects viewer',
    'GET /api/v1/listener-summaries viewer',
    'GET /api/v1/listeners viewer',
    'GET /api/v1/listeners/:name viewer',
    'GET /api/v1/live viewer',
    'GET /api/v1/logs operator',
    'GET /api/v1/logs/access operator',
    'GET /api/v1/logs/live operator',
    'GET /api/v1/maps viewer',
    'GET /api/v1/maps/:name viewer',
    'GET /api/v1/maps/:name/lookup viewer',
    'GET /api/v1/metrics metrics',
    'GET /api/v1/monitors viewer',
    'GET /api/v1/network administrator',
    'GET /api/v1/nodes viewer',
    'GET /api/v1/nodes/secret viewer',
    'GET /api/v1/pools viewer',
    'GET /api/v1/pools/:name viewer',
    'GET /api/v1/pools/:pool/forecast viewer',
    'GET /api/v1/pools/:pool/registrations viewer',
    'GET /api/v1/provider administrator',
    'GET /api/v1/quorum viewer',
    'GET /api/v1/refusals viewer',
    'GET /api/v1/refusals/:id viewer',
    'GET /api/v1/report viewer',
    'GET /api/v1/report/export viewer',
    'GET /api/v1/requests/live operator',
    'GET /api/v1/requests/top operator',
    'GET /api/v1/script-types viewer',
    'GET /api/v1/servers viewer',
    'GET /api/v1/servers/:address viewer',
    'GET /api/v1/session session',
    'GET /api/v1/session/provider public',
    'GET /api/v1/session/provider/begin public',
    'GET /api/v1/session/provider/callback public',
    'GET /api/v1/session/rights viewer',
    'GET /api/v1/session/second-factor viewer',
    'GET /api/v1/sessions viewer',
    'GET /api/v1/sign-ins viewer',
    'GET /api/v1/site-adoption operator',
    'GET /api/v1/site-policies viewer',
    'GET /api/v1/site-policies/:name viewer',
    'GET /api/v1/site-status viewer',
    'GET /api/v1/sites viewer',
    'GET /api/v1/sites/:host viewer',
    'GET /api/v1/sites/:host/adoption operator',
    'GET /api/v1/sites/:host/certificates viewer',
    'GET /api/v1/sites/:host/removal operator',
    'GET /api/v1/sites/:host/settings viewer',
    'GET /api/v1/sites/:host/traffic viewer',
    'GET /api/v1/snmp viewer',
    'GET /api/v1/snmp/mib viewer',
    'GET /api/v1/status viewer',
    'GET /api/v1/support-bundle administrator',
    'GET /api/v1/syslog viewer',
    'GET /api/v1/system/:machine administrator',
    'GET /api/v1/system/:machine/saved administrator',
    'GET /api/v1/system/:machine/support-bundle administrator',
    'GET /api/v1/tokens viewer',
    'GET /api/v1/updates viewer',
    'GET /api/v1/updates/bundle/:sha256 member',
    'GET /api/v1/updates/challenge public',
    'GET /api/v1/upgrade viewer',
    'GET /api/v1/users administrator',
    'GET /api/v1/vips viewer',
    'GET /api/v1/vips/:name viewer',
    'GET /api/v1/waf viewer',
    'GET /api/v1/waf/events viewer',
    'GET /api/v1/waf/review viewer',
    'GET /api/v1/xds viewer',
    'GET /metrics metrics',
    'PATCH /api/v1/config operator',
    'PATCH /api/v1/maps/:name operator',
    'PATCH /api/v1/sites/:host operator',
    'PATCH /api/v1/system/:machine administrator',
    'POST /api/v1/acme/certificates/:name/renew operator',
    'POST /api/v1/activate administrator',
    'POST /api/v1/alarms/acknowledge operator',
    'POST /api/v1/alarms/silences operator',
    'POST /api/v1/alarms/test administrator',
    'POST /api/v1/authority/renew administrator',
    'POST /api/v1/backup administrator',
    'POST /api/v1/backups/:name/run administrator',
    'POST /api/v1/bans operator',
    'POST /api/v1/bans/enable operator',
    'POST /api/v1/cache/purge operator',
    'POST /api/v1/certificate-requests/:name operator',
    'POST /api/v1/certificate-requests/:name/complete operator',
    'POST /api/v1/certificates/:name/rollback operator',
    'POST /api/v1/config/import operator',
    'POST /api/v1/config/import/f5 operator',
    'POST /api/v1/config/import/f5/certificates/:name operator',
    'POST /api/v1/config/managers operator',
    'POST /api/v1/config/revisions/:revision/revert operator',
    'POST /api/v1/config/rollback operator',
    'POST /api/v1/config/schedules operator',
    'POST /api/v1/config/validate viewer',
    'POST /api/v1/config/watches/:revision/confirm operator',
    'POST /api/v1/config/watches/:revision/dismiss operator',
    'POST /api/v1/directory/test administrator',
    'POST /api/v1/drills administrator',
    'POST /api/v1/files/:name/rollback operator',
    'POST /api/v1/fork/keep administrator',
    'POST /api/v1/gslb/sites/:site/drain operator',
    'POST /api/v1/gslb/sites/:site/resume operator',
    'POST /api/v1/hand-over operator',
    'POST /api/v1/member-setup viewer',
    'POST /api/v1/monitors/:name/run operator',
    'POST /api/v1/network/confirm administrator',
    'POST /api/v1/network/revert administrator',
    'POST /api/v1/nodes/address administrator',
    'POST /api/v1/nodes/secret administrator',
    'POST /api/v1/nodes/secret/join public',
    'POST /api/v1/nodes/tokens administrator',
    'POST /api/v1/outbound-proxy/test administrator',
    'POST /api/v1/quorum/override administrator',
    'POST /api/v1/quorum/serve-alone administrator',
    'POST /api/v1/restore administrator',
    'POST /api/v1/route-test viewer',
    'POST /api/v1/route-test/scripts viewer',
    'POST /api/v1/session public',
    'POST /api/v1/session/continue public',
    'POST /api/v1/session/password session',
    'POST /api/v1/session/second-factor viewer',
    'POST /api/v1/session/second-factor/remove viewer',
    'POST /api/v1/site-adoption operator',
    'POST /api/v1/sites operator',
    'POST /api/v1/sites/:host/adopt operator',
    'POST /api/v1/sites/:host/canary/preview operator',
    'POST /api/v1/sites/:host/preview operator',
    'POST /api/v1/sites/:host/test operator',
    'POST /api/v1/sites/preview operator',
    'POST /api/v1/system-relay/outcomes/:id member',
    'POST /api/v1/system-relay/poll member',
    'POST /api/v1/system-relay/tasks member',
    'POST /api/v1/system/:machine/capture administrator',
    'POST /api/v1/system/:machine/confirm administrator',
    'POST /api/v1/system/:machine/diagnostics/dns administrator',
    'POST /api/v1/system/:machine/diagnostics/neighbours administrator',
    'POST /api/v1/system/:machine/diagnostics/ping administrator',
    'POST /api/v1/system/:machine/diagnostics/routes administrator',
    'POST /api/v1/system/:machine/diagnostics/tcp administrator',
    'POST /api/v1/system/:machine/diagnostics/tls administrator',
    'POST /api/v1/system/:machine/diagnostics/traceroute administrator',
    'POST /api/v1/system/:machine/power-off administrator',
    'POST /api/v1/system/:machine/restart administrator',
    'POST /api/v1/system/:machine/restore administrator',
    'POST /api/v1/system/:machine/revert administrator',
    'POST /api/v1/tokens viewer',
    'POST /api/v1/try/member operator',
    'POST /api/v1/try/request operator',
    'POST /api/v1/try/vip-address operator',
    'POST /api/v1/updates administrator',
    'POST /api/v1/updates/cancel administrator',
    'POST /api/v1/updates/rollback administrator',
    'POST /api/v1/updates/witness member',
    'POST /api/v1/upgrade/finish administrator',
    'POST /api/v1/vips operator',
    'POST /api/v1/waf/exclusions operator',
    'POST /api/v1/waf/review operator',
    'POST /api/v1/xds/bootstrap administrator',
    'PUT /api/v1/access-lists/:name operator',
    'PUT /api/v1/certificates/:name operator',
    'PUT /api/v1/config operator',
    'PUT /api/v1/exposure/accepted/:id operator',
    'PUT /api/v1/files/:name operator',
    'PUT /api/v1/grants/:name administrator',
    'PUT /api/v1/listeners/:name operator',
    'PUT /api/v1/maps/:name operator',
    'PUT /api/v1/network administrator',
    'PUT /api/v1/pools/:name operator',
    'PUT /api/v1/pools/:name/active-member operator',
    'PUT /api/v1/pools/:pool/registrations/:id operator',
    'PUT /api/v1/provider administrator',
    'PUT /api/v1/servers/:address operator',
    'PUT /api/v1/session/second-factor viewer',
    'PUT /api/v1/site-policies/:name operator',
    'PUT /api/v1/sites/:host/access operator',
    'PUT /api/v1/sites/:host/canary operator',
    'PUT /api/v1/sites/:host/maintenance operator',
    'PUT /api/v1/updates/bundle administrator',
    'PUT /api/v1/users/:name administrator',
    'PUT /api/v1/vips/:name operator',
  ])
})

test('no route changes the configuration without If-Match', async (t) => {
  const before = t.context.node.state().revision
  const token = await t.context.token('administrator')
  for (const path of ['/config', '/pools/web', '/vips/web', '/listeners/web']) {
    problemOf(t, await call(t.context.api, 'PUT', path, { token, body: document }), 428, 'precondition-required')
  }
  problemOf(t, await call(t.context.api, 'DELETE', '/pools/web', { token }), 428, 'precondition-required')
  problemOf(
    t,
    await call(t.context.api, 'POST', '/config/rollback', { token, body: { toRevision: 1 } }),
    428,
    'precondition-required',
  )
  t.is(t.context.node.state().revision, before)
})

test('no response or log line contains a secret', async (t) => {
  const { api, node, log } = t.context
  const token = await t.context.token('administrator')
  const tokens = await call(api, 'POST', '/nodes/tokens', { token, body: { role: 'node' } })
  await call(api, 'PUT', '/users/kim', { token, body: { role: 'viewer', password: 'kims first password' } })
  await putConfig(t.context, document, '"1"')
  const texts: string[] = []
  for (const { method, url } of await listRoutes(node)) {
    if (method !== 'GET') continue
    const path = url.replace('/api/v1', '').replace(':revision', '2').replace(':name', 'web').replace(':id', 'n1')
    if (path.includes('live')) continue
    texts.push(
      (await call(api, 'GET', path.startsWith('/metrics') && !url.startsWith('/api') ? `/${path}` : path, { token }))
        .text,
    )
  }
  const secret = JSON.parse(Buffer.from((tokens.body as { token: string }).token.slice(8), 'base64url').toString())
    .s as string
  const secrets = [node.sessionKey, secret, 'argon2id', token, ...Object.values(passwords), 'kims first password']
  for (const text of [...texts, ...log])
    for (const word of secrets) t.false(text.includes(word), `${word} in ${text.slice(0, 200)}`)
  t.true(log.length > 5, 'something was logged')
})
