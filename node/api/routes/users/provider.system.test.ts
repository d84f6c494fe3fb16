/** Signing in through a real OpenID provider that the test starts, by hand and in a real browser. */
import { generateKeyPairSync } from 'node:crypto'
import { existsSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { chromium } from 'playwright-core'
import { makeApiToken } from '../../auth/api-token.ts'
import { userNameOf, roleOf } from '../../auth/provider-claims.ts'
import { isIssuer } from '../../auth/provider-client.ts'
import { type Api, createApi } from '../../server.ts'
import { call, problemOf, test, type World } from '../../testing/api.ts'
import { passwords } from '../../testing/node.ts'
import {
  startTestProvider,
  testClient,
  type TestAccount,
  type TestProvider,
  type TestProviderOptions,
} from '../../testing/provider.ts'
import type { ApiTokenMade, ApiTokensView, AuditView, ProviderView, SessionInfo } from '../../contract/types.ts'
import { skipIf } from '../../../../vip/testing/prerequisites.ts'
import { prepareTeam } from '../../testing/team.ts'
import { ClusterState } from '../../../state/machine/state.ts'
import { demand } from '../../../../testing/demands.ts'

demand('whole-core')

const executablePath = '/usr/bin/chromium'
const callback = '/api/v1/session/provider/callback'
const kim = { sub: 'u-1', claims: { preferred_username: 'Kim', groups: ['staff', 'netops'] } }

test.beforeEach(async (t) => {
  writeFileSync(
    join(t.context.directory, 'ca.key'),
    generateKeyPairSync('ec', { namedCurve: 'P-256' }).privateKey.export({ type: 'pkcs8', format: 'pem' }),
  )
})

const settingsFor = ({ issuer }: TestProvider, more: object = {}) => ({
  label: 'Example staff',
  issuer,
  clientId: testClient.id,
  secret: testClient.secret,
  scopes: 'openid profile',
  roles: { operator: ['netops'], administrator: ['netadmins'] },
  ...more,
})

/** Changes the provider's settings, with their current version as If-Match. */
async function change(world: World, method: 'PUT' | 'DELETE', body?: object) {
  const token = await world.token('administrator')
  const etag = (await call(world.api, 'GET', '/provider', { token })).headers.get('etag')!
  return call(world.api, method, '/provider', {
    token,
    headers: { 'if-match': etag },
    ...(body === undefined ? {} : { body }),
  })
}

async function withProvider(
  world: World,
  use: (provider: TestProvider) => Promise<void>,
  more: object = {},
  options: TestProviderOptions = {},
): Promise<void> {
  const provider = await startTestProvider([`${world.api.url}${callback}`], options)
  try {
    const put = await change(world, 'PUT', settingsFor(provider, more))
    if (put.status !== 200) throw new Error(put.text)
    await use(provider)
  } finally {
    await provider.close()
  }
}

/**
 * Follows redirects and stores cookies like a browser. `moved` simulates an address that has failed over to another
 * node.
 */
class Visitor {
  readonly cookies = new Map<string, string>()

  async get(url: string): Promise<Response> {
    const { hostname } = new URL(url)
    const own = [...this.cookies]
      .filter(([key]) => key.startsWith(`${hostname} `))
      .map(([key, value]) => `${key.slice(hostname.length + 1)}=${value}`)
    const response = await fetch(url, {
      redirect: 'manual',
      headers: { cookie: own.join('; '), 'sec-fetch-site': 'cross-site' },
    })
    for (const line of response.headers.getSetCookie()) {
      const [, name, value] = /^([^=]+)=([^;]*)/.exec(line)!
      if (value === '') this.cookies.delete(`${hostname} ${name}`)
      else this.cookies.set(`${hostname} ${name}`, value!)
    }
    return response
  }

  /** Follows redirects up to a page. `each` may change an address on the way. */
  async open(
    url: string,
    each: (url: string) => string = (next) => next,
  ): Promise<{ readonly url: string; readonly status: number }> {
    for (let count = 0; count < 20; count++) {
      const response = await this.get(url)
      const location = response.headers.get('location')
      await response.body?.cancel()
      if (location === null) return { url, status: response.status }
      url = each(new URL(location, url).href)
    }
    throw new Error('too many redirects')
  }

  async session({ url }: Api): Promise<SessionInfo | undefined> {
    const response = await this.get(`${url}/api/v1/session`)
    return response.ok ? ((await response.json()) as SessionInfo) : undefined
  }
}
const begin = ({ api }: World, to = '/') => `${api.url}/api/v1/session/provider/begin?to=${encodeURIComponent(to)}`

test('a user of the identity provider signs in with the group’s role, and is separate from local users', async (t) => {
  const world = t.context
  t.deepEqual((await call(world.api, 'GET', '/session/provider')).body, { label: null })
  await withProvider(world, async (provider) => {
    t.deepEqual((await call(world.api, 'GET', '/session/provider')).body, { label: 'Example staff' })
    provider.next = kim
    const visitor = new Visitor()
    t.is((await visitor.open(begin(world, '/pools?x=1'))).url, `${world.api.url}/pools?x=1`)
    t.like(await visitor.session(world.api), { user: { name: 'kim@sso', role: 'operator', mustChangePassword: false } })
    t.like(world.node.state().user('kim@sso'), { external: `${provider.issuer} u-1`, passwordHash: '' })
    problemOf(
      t,
      await call(world.api, 'POST', '/session', { body: { name: 'kim@sso', password: 'x' } }),
      401,
      'wrong-credentials',
    )

    // A role change at the provider applies at the next sign-in, and ends earlier sessions.
    provider.next = { ...kim, claims: { ...kim.claims, groups: ['netadmins'] } }
    const again = new Visitor()
    await again.open(begin(world))
    t.like(await again.session(world.api), { user: { name: 'kim@sso', role: 'administrator' } })
    t.is(await visitor.session(world.api), undefined)

    // A user without a mapped group is refused, and so is another subject with an existing user's name.
    for (const [account, refusal] of [
      [{ sub: 'u-2', claims: { preferred_username: 'lee', groups: ['staff'] } }, 'role'],
      [{ sub: 'u-3', claims: kim.claims }, 'name'],
      [{ sub: 'u-4', claims: { preferred_username: '../x', groups: ['netops'] } }, 'name'],
      [undefined, 'cancelled'],
    ] as const) {
      provider.next = account
      const refused = new Visitor()
      t.is((await refused.open(begin(world))).url, `${world.api.url}/?refused=${refusal}`)
      t.is(await refused.session(world.api), undefined)
    }

    // A local administrator must always remain.
    const token = await world.token('administrator')
    problemOf(
      t,
      await call(world.api, 'PUT', '/users/anna', { token, body: { role: 'viewer' } }),
      409,
      'last-administrator',
    )
    problemOf(
      t,
      await call(world.api, 'PUT', '/users/kim@sso', { token, body: { role: 'viewer' } }),
      400,
      'invalid-request',
    )
    problemOf(
      t,
      await call(world.api, 'PUT', '/users/lee@sso', { token, body: { role: 'viewer', password: 'long enough 1' } }),
      400,
      'invalid-request',
    )
    t.is((await call(world.api, 'DELETE', '/users/kim@sso', { token })).status, 204)
    t.is(await again.session(world.api), undefined)
    t.is((await change(world, 'DELETE')).status, 204)
    problemOf(t, await call(world.api, 'GET', '/session/provider/begin'), 404, 'not-found')
  })
})

/** `name: role` of the new session, or the query with which the sign-in page is opened. */
async function signIn(world: World, provider: TestProvider, account: TestAccount): Promise<string> {
  provider.next = account
  const visitor = new Visitor()
  const { url } = await visitor.open(begin(world))
  const session = await visitor.session(world.api)
  return session === undefined ? new URL(url).search : `${session.user.name}: ${session.user.role}`
}

for (const authentication of ['client_secret_post', 'client_secret_basic'] as const) {
  test(`bug: sign-in works with a provider that offers only ${authentication}`, async (t) => {
    await withProvider(
      t.context,
      async (provider) => {
        t.is(await signIn(t.context, provider, kim), 'kim@sso: operator')
        t.deepEqual(provider.usedBasic, [authentication === 'client_secret_basic'])
      },
      {},
      { authentication },
    )
  })
}

test('bug: a complete ID token is enough when userinfo responds with 401', async (t) => {
  const lee = (more: object): TestAccount => ({ sub: 'u-2', claims: { preferred_username: 'lee', ...more } })
  await withProvider(
    t.context,
    async (provider) => {
      t.is(await signIn(t.context, provider, kim), 'kim@sso: operator')
      const headers = { authorization: `Bearer ${provider.given.at(-1)}` }
      t.is((await fetch(`${provider.issuer}/me`, { headers })).status, 401)
      // Without the role claim the role is unknown: the default role would be a guess.
      t.is(await signIn(t.context, provider, lee({})), '?refused=failed')
      t.is(await signIn(t.context, provider, lee({ groups: [] })), 'lee@sso: viewer')
      await change(t.context, 'PUT', settingsFor(provider, { roles: {}, others: 'viewer' }))
      t.is(await signIn(t.context, provider, lee({})), 'lee@sso: viewer', 'no role depends on the claim')
    },
    { others: 'viewer' },
    { fullIdTokens: true, refusesUserinfo: true },
  )
})

test('bug: an address with an apostrophe signs in', async (t) => {
  const world = t.context
  const pat = { sub: 'u-5', claims: { preferred_username: "Pat.O'Brien@example.com", groups: ['netops'] } }
  const name = "pat.o'brien@example.com"
  await withProvider(world, async (provider) => {
    t.is(await signIn(world, provider, pat), `${name}: operator`)
    const token = await world.token('administrator')
    t.is((await call(world.api, 'DELETE', `/users/${encodeURIComponent(name)}`, { token })).status, 204)
    const body = { role: 'viewer', password: 'long enough 1' }
    problemOf(t, await call(world.api, 'PUT', "/users/o'brien", { token, body }), 400, 'invalid-request')
  })
})

for (const refusesUserinfo of [false, true]) {
  test(`bug: Entra ID's group overage has its own refusal; userinfo ${refusesUserinfo ? 401 : 200}`, async (t) => {
    const lee = (more: object): TestAccount => ({ sub: 'u-2', claims: { preferred_username: 'lee', ...more } })
    await withProvider(
      t.context,
      async (provider) => {
        const source = { endpoint: `${provider.issuer}/getMemberObjects` }
        const distributed = { _claim_names: { groups: 'src1' }, _claim_sources: { src1: source } }
        t.is(await signIn(t.context, provider, lee(distributed)), '?refused=groups')
        t.is(await signIn(t.context, provider, lee({ hasgroups: true })), '?refused=groups')
        t.is(await signIn(t.context, provider, lee({ hasgroups: true, groups: ['staff'] })), '?refused=role')
        await change(t.context, 'PUT', settingsFor(provider, { others: 'viewer' }))
        t.is(await signIn(t.context, provider, lee(distributed)), 'lee@sso: viewer')
      },
      {},
      { fullIdTokens: true, refusesUserinfo },
    )
  })
}

test('bug: a sign-in without a role suspends the user’s sessions and tokens, until the role is back', async (t) => {
  const world = t.context
  await withProvider(world, async (provider) => {
    provider.next = kim
    const visitor = new Visitor()
    await visitor.open(begin(world))
    const body = { name: 'laptop', role: 'operator', user: 'kim@sso' }
    const made = await call(world.api, 'POST', '/tokens', { token: await world.token('administrator'), body })
    const { token } = made.body as ApiTokenMade
    const status = async () => (await call(world.api, 'GET', '/config', { token })).status
    t.is(await signIn(world, provider, { sub: 'u-2', claims: { ...kim.claims, groups: [] } }), '?refused=role')
    t.is(await status(), 200, 'another person with the same name suspends nobody')
    t.is(await signIn(world, provider, { ...kim, claims: { ...kim.claims, groups: ['staff'] } }), '?refused=role')
    t.deepEqual([await status(), await visitor.session(world.api)], [401, undefined])
    t.is(await signIn(world, provider, kim), 'kim@sso: operator')
    t.is(await status(), 200)
  })
})

test('bug: no token of a single sign-on user lasts indefinitely', async (t) => {
  const world = t.context
  await withProvider(world, async (provider) => {
    await signIn(world, provider, kim)
    const token = await world.token('administrator')
    const create = async (name: string, days?: number | null, user?: string) =>
      (await call(world.api, 'POST', '/tokens', { token, body: { name, days, user } })).status
    for (const days of [null, 91]) t.is(await create('long', days, 'kim@sso'), 400)
    t.deepEqual([await create('a', 90, 'kim@sso'), await create('b', undefined, 'kim@sso')], [201, 201])
    t.deepEqual([await create('c', null), await create('d', 365)], [201, 201])

    const { id, token: text, secretHash } = makeApiToken()
    const scope = { role: 'viewer', readOnly: false, topics: [], expiresEpochMs: 0 } as const
    await world.node.submit({
      kind: 'api-token-create',
      actor: { name: 'local', from: '', node: world.node.selfId },
      token: { id, secretHash, owner: 'kim@sso', name: 'stored', ...scope },
    })
    const status = async () => (await call(world.api, 'GET', '/config', { token: text })).status
    t.is(await status(), 200)
    const stored = world.node.state().apiToken(id)!
    const yearMs = 365 * 24 * 3600_000
    const { tokens } = (await call(world.api, 'GET', '/tokens', { token })).body as ApiTokensView
    t.is(tokens.find((one) => one.id === id)!.expiresEpochMs, stored.createdEpochMs + yearMs)
    Object.assign(stored, { createdEpochMs: Date.now() - yearMs })
    t.is(await status(), 401)
  })
})

test('the sign-in callback works on another node, but only for the browser that started it', async (t) => {
  const world = t.context
  const listen = {
    host: '127.0.0.1',
    port: 0,
    socketPath: join(world.directory, 'other.sock'),
    consoleDirectory: world.directory,
  }
  const other = await createApi(world.node, listen, () => undefined)
  try {
    await withProvider(world, async (provider) => {
      provider.next = kim
      const moved = (url: string) => (url.includes(callback) ? url.replace(world.api.url, other.url) : url)
      const visitor = new Visitor()
      t.is((await visitor.open(begin(world), moved)).url, `${other.url}/`)
      t.like(await visitor.session(world.api), { user: { name: 'kim@sso' } }, 'and the session is good on both')

      let way = ''
      await new Visitor().open(begin(world), (url) => {
        if (url.includes(callback)) way = url
        return url.includes(callback) ? `${world.api.url}/api/v1/health` : url
      })
      t.regex(way, /code=/)
      t.regex((await new Visitor().open(way)).url, /refused=expired/, 'another browser with the same code')
      const leaver = new Visitor()
      await leaver.get(begin(world))
      t.regex(
        (await leaver.open(way)).url,
        /refused=failed/,
        'a browser that has left itself, with a code for another one',
      )
    })
  } finally {
    await other.close()
  }
})

test('after sign-in, the browser is redirected only to console pages', async (t) => {
  const world = t.context
  await withProvider(world, async (provider) => {
    provider.next = kim
    for (const to of ['//evil.example', '/\\evil.example', 'https://evil.example', '/\r\nx: y', ''])
      t.is((await new Visitor().open(begin(world, to))).url, `${world.api.url}/`, to)
  })
})

test('settings are checked against the provider; its secret is stored sealed and never shown', async (t) => {
  const world = t.context
  await withProvider(world, async (provider) => {
    const put = (more: object) => change(world, 'PUT', settingsFor(provider, more))
    const faulty = async (more: object, field: string) =>
      t.like(problemOf(t, await put(more), 400, 'invalid-request').problems, [{ field }], JSON.stringify(more))
    await faulty({ issuer: 'http://192.0.2.1/' }, '/issuer')
    await faulty({ issuer: `${provider.issuer}/nothing` }, '/issuer')
    await faulty({ scopes: 'profile' }, '/scopes')
    await faulty({ url: 'https://haechi.example.com/console' }, '/url')
    await faulty({ roles: {} }, '/roles')
    await faulty({ authority: 'nosuch' }, '/issuer')
    await faulty({ secret: undefined, issuer: 'https://other.example' }, '/secret')
    const view = (await put({ secret: undefined, label: 'Staff' })).body as ProviderView
    t.like(view, {
      hasSecret: true,
      redirectPath: callback,
      provider: {
        label: 'Staff',
        roles: { viewer: [], operator: ['netops'], administrator: ['netadmins'] },
        others: null,
      },
    })
    provider.next = kim
    const visitor = new Visitor()
    await visitor.open(begin(world))
    t.truthy(await visitor.session(world.api), 'the stored secret still does')
    t.true(provider.given.length >= 2)
    const texts = [
      JSON.stringify(view),
      world.log.join(''),
      JSON.stringify(world.node.commands),
      Buffer.concat([...world.node.state().snapshot()]).toString('latin1'),
    ]
    for (const text of texts)
      for (const secret of [testClient.secret, ...provider.given]) t.false(text.includes(secret), secret)
  })
  // As on another node, which has not asked it for its metadata before.
  await world.start()
  t.regex((await new Visitor().open(begin(world))).url, /refused=failed/, 'the provider is gone')
  t.is(
    (await call(world.api, 'POST', '/session', { body: { name: 'vera', password: passwords.viewer } })).status,
    200,
    'and local users are not',
  )
})

test('bug: concurrent changes to the provider’s settings conflict, and the audit log lists the changed fields', async (t) => {
  const world = t.context
  const token = await world.token('administrator')
  await withProvider(world, async (provider) => {
    const read = await call(world.api, 'GET', '/provider', { token })
    const etag = read.headers.get('etag')!
    t.is(etag, `"${(read.body as ProviderView).version}"`)
    const send = (method: string, headers: Record<string, string>, more: object = {}) =>
      call(world.api, method, '/provider', {
        token,
        headers,
        ...(method === 'PUT' ? { body: settingsFor(provider, { secret: undefined, ...more }) } : {}),
      })
    for (const method of ['PUT', 'DELETE']) {
      problemOf(t, await send(method, {}), 428, 'precondition-required')
      problemOf(t, await send(method, { 'if-match': '*' }), 428, 'precondition-required')
      problemOf(t, await send(method, { 'if-match': `W/${etag}` }), 400, 'invalid-if-match')
    }
    const roles = { operator: ['netops'], administrator: ['netadmins', 'interns'] }
    const both = await Promise.all([
      send('PUT', { 'if-match': etag }, { roles, others: 'viewer' }),
      send('PUT', { 'if-match': etag }, { label: 'Staff' }),
    ])
    t.deepEqual(
      both.map(({ status }) => status).toSorted((a, b) => a - b),
      [200, 412],
      'both have passed the first look at the version',
    )
    problemOf(
      t,
      both.find(({ status }) => status === 412)!,
      412,
      'provider-changed',
    )
    const made = both.find(({ status }) => status === 200)!
    const next = { 'if-match': made.headers.get('etag')! }
    for (const method of ['PUT', 'DELETE'])
      problemOf(t, await send(method, { 'if-match': etag }), 412, 'provider-changed')

    const audit = async () =>
      ((await call(world.api, 'GET', '/audit?action=provider&limit=1', { token })).body as AuditView[])[0]!.detail
    const reset = await send('PUT', next, { label: 'Example' })
    t.is(reset.status, 200, reset.text)
    const changed = await send(
      'PUT',
      { 'if-match': reset.headers.get('etag')! },
      { label: 'Example', roles, others: 'viewer', secret: testClient.secret },
    )
    t.is(
      await audit(),
      'identity provider changed\nroles.administrator: "interns" added\nothers: null → "viewer"\nclient secret set',
    )
    const before = world.node.commands.length
    const same = await send(
      'PUT',
      { 'if-match': changed.headers.get('etag')! },
      { label: 'Example', roles, others: 'viewer' },
    )
    t.is(same.headers.get('etag'), changed.headers.get('etag'))
    t.is(world.node.commands.length, before, 'nothing has changed')
    t.is((await send('DELETE', { 'if-match': same.headers.get('etag')! })).status, 204)
    t.regex(
      await audit(),
      /^identity provider removed\nroles\.administrator: "netadmins" removed\n[^]*\nissuer: "http.*" → ""\n/,
    )
    t.false(JSON.stringify(world.node.state().audit(undefined, 100)).includes(testClient.secret))
  })
})

const inBrowser = skipIf(test, existsSync(executablePath) ? '' : 'not installed: chromium')
inBrowser('a real browser comes back from another site with a session', async (t) => {
  const world = t.context
  await withProvider(world, async (provider) => {
    provider.next = kim
    const browser = await chromium.launch({
      executablePath,
      args: ['--no-sandbox', '--disable-gpu', '--disable-background-networking'],
    })
    try {
      const page = await browser.newPage()
      await page.goto(`${world.api.url}/`)
      await page.evaluate(`location.assign(${JSON.stringify(begin(world, '/nodes'))})`)
      await page.waitForURL(`${world.api.url}/nodes`)
      const session = await page.evaluate(async () => (await fetch('/api/v1/session')).json())
      t.like(session as SessionInfo, { user: { name: 'kim@sso' }, token: undefined })
      t.is(await page.evaluate('document.cookie'), '', 'no script sees a cookie')
    } finally {
      await browser.close()
    }
  })
})

test('claims are mapped to user names and roles', (t) => {
  const name = (value: unknown, nameClaim = 'name') => userNameOf({ name: value }, { nameClaim })
  t.is(name('Kim'), 'kim@sso')
  t.is(name('Kim.Lee@Example.com'), 'kim.lee@example.com')
  for (const wrong of ['', 'kim lee', '김', 'a@b@c', '@x', 'kim/ci', undefined, 7, ['__proto__']])
    t.is(name(wrong), undefined, String(wrong))
  t.is(userNameOf({}, { nameClaim: 'constructor.name' }), undefined)
  const role = (claims: Record<string, unknown>, more = {}) =>
    roleOf(claims, {
      roleClaim: 'realm.roles',
      roles: { viewer: ['a'], operator: ['b'], administrator: ['c'] },
      others: null,
      ...more,
    })
  t.is(role({ realm: { roles: ['a', 'c', 'x'] } }), 'administrator')
  t.is(role({ 'realm.roles': 'b' }), 'operator')
  t.is(role({ realm: { roles: ['x'] } }), undefined)
  t.is(role({}, { others: 'viewer' }), 'viewer')
  for (const issuer of ['https://id.example.com/realms/x', 'http://127.0.0.1:1/', 'http://localhost'])
    t.true(isIssuer(issuer), issuer)
  for (const issuer of [
    'http://id.example.com',
    'http://127.0.0.1.example.com',
    'ftp://x',
    'x',
    'https://a:b@x',
    'https://x/?q',
  ])
    t.false(isIssuer(issuer), issuer)
})

test('a group of the identity provider gives a grant, until the user signs in without it', async (t) => {
  const world = t.context
  const { grant, newToken, state } = await prepareTeam(world)
  await grant({ groups: ['shop'] })
  await withProvider(
    world,
    async (provider) => {
      const signIn = (groups: string[]) => {
        provider.next = { ...kim, claims: { ...kim.claims, groups } }
        return new Visitor().open(begin(world))
      }
      await signIn(['staff', 'shop'])
      const token = await newToken('ci', { user: 'kim@sso' })
      t.is(await token.weigh('shop'), 200)
      t.is(ClusterState.restore(state.snapshot()).hash(), state.hash())
      await signIn(['staff'])
      t.is(await token.weigh('shop'), 403)
    },
    { roles: { viewer: ['staff'] } },
  )
})
