/** Sites as entries give the same responses, effects and command results as the listeners and pools that they stand for. */
import { readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { call, test, type World } from '../api/testing/api.ts'
import { sharedContract } from '../api/testing/contract.ts'
import { storedPointer } from '../config/expansion/origins.ts'
import { validateInput } from '../config/typed.ts'
import { TestAuthority } from '../traffic/proxy/testing/certificates.ts'
import { commandsOn } from './testing/commands.ts'
import { redactionSteps } from '../operations/support/cleaned.ts'
import { atOnce } from '../base/slices/steps.ts'
import { dnsKey } from '../config/rules/dns.ts'
import { expandedOf, revisionOf } from '../config/testing/revisions.ts'

const shop = {
  name: 'shop',
  hosts: ['shop.test'],
  certificate: 'shop',
  servers: ['10.0.0.1:80', '10.0.0.2:80'],
  persistence: { type: 'cookie' },
  canary: { servers: ['10.0.0.3:80'], percent: 10 },
  redirectFrom: ['old.test'],
  paths: [
    { path: '/api', servers: ['https://10.0.0.4:443'], serverTls: { authority: 'ca' } },
    { path: '/admin', access: { allowLists: ['office'] } },
  ],
  routes: [{ name: 'uploads', match: { methods: ['PUT'] }, access: { allowLists: ['uploaders'] } }],
}
const blog = { name: 'blog', hosts: ['blog.test'], servers: ['10.0.1.1:80', 'blog.internal:80'] }
const base = {
  vips: [{ name: 'main', address: '127.0.0.100' }],
  accessLists: ['office', 'uploaders'].map((name) => ({ name, prefixes: ['10.9.0.0/16'] })),
  scripts: [{ name: 'check', source: 'export function onRequest() {}' }],
  sites: [shop, blog],
}
const withShop = (fields: object, sections: object = {}) => ({
  ...base,
  sites: [{ ...shop, ...fields }, blog],
  ...sections,
})

function stored(value: object) {
  const result = validateInput(value)
  if (!result.ok) throw new Error(JSON.stringify(result.problems))
  return result.document
}
const expanded = (value: object) => expandedOf(stored(value))

async function prepare(world: World) {
  const commands = await commandsOn(world, {})
  const authority = await TestAuthority.create('ca')
  const { chain, key } = await authority.issue('shop', ['shop.test', 'old.test'])
  for (const [name, pem] of Object.entries({ ca: authority.pem, shop: chain + key })) {
    writeFileSync(join(world.directory, 'c.pem'), pem)
    const { code, text } = await commands.cli(`certificate put ${name} c.pem${name === 'ca' ? ' --authority' : ''}`)
    if (code !== 0) throw new Error(text)
  }
  const send = async (method: string, path: string, body?: unknown, role = 'administrator') =>
    call(world.api, method, path, {
      body,
      token: await world.token(role),
      headers: { 'if-match': `"${world.node.state().revision}"` },
    })
  return { ...commands, send }
}

/** JSON pointers of an expansion become those of its entries. */
const withStoredPointers = (text: string, value: object): string =>
  text.replaceAll(/(?<=[" ])\/(pools|listeners|acme)\/[\w/]+/g, (pointer) =>
    storedPointer(revisionOf(stored(value)).expansion, pointer),
  )

const withoutTimes = (text: string): string =>
  text.replaceAll(/("\w*(Ms|[rR]evision\w*|Index|PerSecond)":|revision )[\d.]+/g, '$1')

test('every GET route responds as for the expansion', async (t) => {
  const { reset, send } = await prepare(t.context)
  const names = ['shop', 'shop-api', 'https', 'ca']
  // These show the stored document, change with every request, or have tests in their features.
  const skipped =
    /^\/(config|site-(polic|adopt)|sites\/.*(settings|removal|adoption)|audit|events|live|support|logs|session\b|sign-ins|metrics|requests|docs|updates|report)/
  const paths = (await sharedContract(t.context.node)).operations
    .map(({ method, path }) => (method === 'GET' ? path.replace('/api/v1', '') : '/config'))
    .filter((path) => !skipped.test(path))
    .flatMap((path) => (path.includes('{') ? names.map((name) => path.replaceAll(/\{\w+\}/g, name)) : path))
  const responses = async (document: object) => {
    await reset(document)
    const texts: Record<string, string> = {}
    for (const path of paths) texts[path] = withoutTimes((await send('GET', path)).text)
    return texts
  }
  const [ofEntries, ofRoutes] = [await responses(base), await responses(expanded(base))]
  const parts = (text: string): string[] => text.replaceAll(/\[\{"atEpochMs".*?\]/g, '').split(',')
  for (const path of paths) t.deepEqual(parts(ofEntries[path]!), parts(withStoredPointers(ofRoutes[path]!, base)), path)
})

const socket = { servers: ['unix:/run/shop.sock'] }
const scripted = { routes: [{ name: 'checked', paths: ['/a'], scripts: ['check'] }] }
const onPort = (httpPort: number) => ({ listen: [{ address: '192.0.2.1', httpPort }] })

for (const [title, expected, after, before = base, role = 'administrator'] of [
  ['an unknown certificate', '/sites/0/certificate', withShop({ certificate: 'other' })],
  ['an unknown CA', '/sites/0/serverTls/authority', withShop({ serverTls: { authority: 'other' } })],
  ['an unknown file', '/sites/0/routes/0/static', withShop({ routes: [{ name: 'a', static: { archive: 'a' } }] })],
  ["the cluster's port", '/sites/0/listen', withShop(onPort(7400))],
  ['a host without a certificate', 'host-without-certificate', withShop({ hosts: ['shop.test', 'new.test'] })],
  ['a removed guard', 'guard-removed', withShop({ paths: [shop.paths[0]] })],
  ['a removed guard of a route', 'guard-removed', withShop({ routes: undefined })],
  ['a disabled guard', 'guard-disabled', withShop({ routes: [{ ...shop.routes[0], enabled: false }] })],
  [
    'a way around a guard',
    'guard-bypassed',
    withShop(
      {},
      {
        listeners: [
          {
            name: 'side',
            vip: 'main',
            port: 81,
            pool: 'shop',
            routes: [{ name: 'a', hosts: ['a.test'], paths: ['/x'], pool: 'shop', rewrite: { prefix: '/admin' } }],
          },
        ],
      },
    ),
  ],
  [
    'a pool without servers',
    'pool-empty',
    withShop({ servers: [{ name: 'a', address: '10.0.0.1', port: 80, state: 'disabled' }] }),
  ],
  ['a closed port', 'listener-closed', withShop({ certificate: undefined })],
  [
    'a policy for another host',
    '/sites/2/hosts/0',
    { ...base, sites: [shop, blog, { name: 'a', hosts: ['a.test'], maxRequestBodyBytes: 9 }] },
  ],
  ['a socket', 'forbidden', withShop(socket), base, 'operator'],
  ['a socket of a path', 'forbidden', withShop({ paths: [{ path: '/a', ...socket }] }), base, 'operator'],
  ['a socket of a canary', 'forbidden', withShop({ canary: { ...socket, percent: 1 } }), base, 'operator'],
  [
    'a further host of a socket',
    'forbidden',
    withShop({ ...socket, hosts: ['shop.test', 'a.test'] }),
    withShop(socket),
    'operator',
  ],
  ['a script', 'forbidden', withShop(scripted), base, 'operator'],
  [
    'a way around a script',
    'forbidden',
    withShop({ ...scripted, paths: [{ path: '/a/b', servers: ['10.0.0.9:80'] }] }),
    withShop(scripted),
    'operator',
  ],
  [
    'a redirect in place of a script',
    'forbidden',
    withShop({ ...scripted, redirect: { host: 'a.test' } }),
    withShop(scripted),
    'operator',
  ],
  ['a directory', 'forbidden', withShop({ routes: [{ name: 'a', static: { directory: '/srv' } }] }), base, 'operator'],
  ['a script check', '"valid":true', withShop({ healthCheck: { type: 'script', script: 'probe' } }), base, 'operator'],
] as const)
  test(`${title} in an entry is reviewed as in its expansion`, async (t) => {
    const { reset, send } = await prepare(t.context)
    const review = async (form: (value: object) => object) => {
      await reset(form(before))
      const { changes: _changes, ...result } = (await send('POST', '/config/validate', form(after), role)).body
      const { status } = await send('PUT', '/config', form(after), role)
      return { ...result, status }
    }
    const ofEntries = await review(stored)
    const ofRoutes = JSON.parse(withStoredPointers(JSON.stringify(await review(expanded)), after))
    // Only the expansion has paths that look empty.
    ofRoutes.warnings &&= ofRoutes.warnings.filter(({ messageCoded }) => messageCoded.code !== 'siteRule.emptyPath')
    if (ofRoutes.warnings?.length === 0) delete ofRoutes.warnings
    // An entry's problem is reported once, not for each of its listeners.
    for (const key of ['problems', 'warnings'].filter((one) => one in ofRoutes))
      ofRoutes[key] = [...new Map(ofRoutes[key].map((one) => [JSON.stringify(one), one])).values()]
    t.deepEqual(ofEntries, ofRoutes)
    t.true(JSON.stringify(ofEntries).includes(expected), JSON.stringify(ofEntries))
  })

test('config check names the lines of an entry, and does not warn of a path that has only servers', async (t) => {
  const { cli } = await commandsOn(t.context, {})
  const lines = [
    'sites:',
    '  - name: shop',
    '    hosts: [shop.test]',
    '    servers: [10.0.0.1:80]',
    '    paths:',
    '      - {path: /api, servers: [10.0.0.2:80]}',
    '      - {path: /empty}',
    '    routes:',
    '      - {name: all, paths: [/a]}',
    '      - {name: hidden, paths: [/a/b], respond: {status: 403}}',
  ]
  writeFileSync(join(t.context.directory, 'shop.yaml'), lines.join('\n'))
  const { text } = await cli('config check shop.yaml')
  t.deepEqual(text.match(/shop\.yaml:\d+/g), ['shop.yaml:10', 'shop.yaml:7'], text)
})

test('an operator can turn routes with a script and a socket into an entry', async (t) => {
  const { reset, send } = await prepare(t.context)
  const document = withShop({ ...scripted, ...socket })
  await reset(expanded(document))
  t.is((await send('PUT', '/config', document, 'operator')).status, 200)
})

test('commands print and do the same as for the expansion', async (t) => {
  const { cli, reset } = await prepare(t.context)
  const lines = [
    'member drain shop/10-0-0-1-80',
    'member enable shop/10.0.0.1:80',
    'member weight shop-api/10-0-0-4-443 5',
    'member add shop-next/extra 10.0.0.9:80',
    'member remove shop/10.0.0.2',
    'member setup https',
    'listener disable https --route shop-uploads --accept-effect all',
    'listener enable https --route shop-uploads',
    'requests log https',
    'route-test https://shop.test/api/x',
    'route-test https://shop.test/admin -f c.json',
    'access-list list',
    'certificate list',
    'vip add 127.0.0.101',
    'grant set team --site shop.test --pool blog --right members',
    'sessions list --pool shop',
  ]
  const run = async (document: object) => {
    await reset(document)
    const texts: string[] = []
    for (const line of lines) {
      const { code, text } = await cli(line)
      t.is(code, 0, `${line}: ${text}`)
      texts.push(withoutTimes(text))
    }
    const { pools, listeners } = t.context.node.state().active.expanded
    return { texts, pools, listeners: listeners.toSorted((a, b) => a.name.localeCompare(b.name)) }
  }
  const ofEntries = await run(base)
  t.deepEqual(t.context.node.state().document.pools, [])
  const ofRoutes = await run(expanded(base))
  t.deepEqual(ofEntries, { ...ofRoutes, texts: ofRoutes.texts.map((text) => withStoredPointers(text, base)) })
  for (const [line, text] of [
    ['certificate remove ca', '/sites/0/paths/0/serverTls/authority'],
    ['access-list remove uploaders', '/sites/0/routes/0/access'],
    ['template apply web --to 10.0.0.5 --name shop --yes', 'exists already'],
  ]) {
    await reset(base)
    t.regex((await cli(line)).text, new RegExp(text))
  }
})

test('a derived pool or listener can be read and replaced, but not removed', async (t) => {
  const { reset, send } = await prepare(t.context)
  await reset(base)
  const now = () => t.context.node.state().document
  const pool = (await send('GET', '/pools/shop')).body
  t.like((await send('PUT', '/pools/shop', pool)).body, { changed: false })
  await send('PUT', '/pools/shop', { ...pool, balance: 'least-connections', members: ['10.0.0.1:80'] })
  t.like(now(), { pools: [], sites: [{ balance: 'least-connections', servers: [{ address: '10.0.0.1' }] }] })
  t.like((await send('PUT', '/pools/shop', { ...pool, retries: -1 })).body, {
    problems: [{ field: '/sites/0/poolRetries' }],
  })

  const listener = (await send('GET', '/listeners/https')).body
  t.like((await send('PUT', '/listeners/https', listener)).body, { changed: false })
  await send('PUT', '/listeners/https', { ...listener, maxConnections: 77 })
  t.like(now().listeners, [{ name: 'https', maxConnections: 77, routes: [] }])
  await send('PUT', '/listeners/https', { ...now().listeners[0], maxConnections: 78 })
  t.is(now().listeners[0]!.maxConnections, 78, 'the stored form is accepted too')
  const refused = await send('PUT', '/listeners/https', { ...listener, routes: listener.routes.slice(0, -1) })
  t.regex(refused.text, /is made from site shop/)

  for (const path of ['/pools/shop', '/listeners/http'])
    t.like((await send('DELETE', path)).body, { code: 'in-use' }, path)
})

test('a listener that was read before a site was removed does not bring its routes back', async (t) => {
  const { reset, send } = await prepare(t.context)
  await reset(base)
  const { node, api, token } = t.context
  const headers = { 'haechi-base-revision': String(node.state().revision) }
  const body = { ...(await send('GET', '/listeners/http')).body, maxConnections: 77 }
  await reset({ ...base, sites: [shop] })
  t.is((await call(api, 'PUT', '/listeners/http', { body, headers, token: await token('operator') })).status, 200)
  t.like(node.state().document, { listeners: [{ maxConnections: 77, routes: [] }], sites: { length: 1 } })
})

test('parallel commands for different servers of one site all succeed', async (t) => {
  const { cli, reset } = await prepare(t.context)
  await reset(base)
  const lines = [
    'member weight shop/10.0.0.1 3',
    'member drain shop/10.0.0.2',
    'member add shop/extra 10.0.0.8:80',
    'member weight shop-api/10.0.0.4 4',
    'member add shop-api/extra 10.0.0.9:443',
    'member weight shop-next/10.0.0.3 5',
  ]
  const results = await Promise.all(lines.map(cli))
  t.deepEqual(
    results.filter(({ code }) => code !== 0),
    [],
  )
  t.deepEqual(
    t.context.node
      .state()
      .active.expanded.pools.slice(0, 3)
      .map(({ members }) => members.map(({ weight, state }) => `${weight} ${state}`)),
    [['3 enabled', '1 drain', '1 enabled'], ['4 enabled', '1 enabled'], ['5 enabled']],
  )
})

test('an export updates a file of entries, and keeps its comments and short forms', async (t) => {
  const { cli } = await prepare(t.context)
  const path = join(t.context.directory, 'blog.yaml')
  const file = (...servers: string[]) => `sites:
  # The blog
  - name: blog
    hosts: [blog.test]
    listen: [127.0.0.1]
    servers:
      - blog.internal # the first
${servers.map((server) => `      - ${server}\n`).join('')}    paths:
      - {path: /api, servers: ["https://10.0.1.8"]}
`
  writeFileSync(path, file('10.0.1.2:80'))
  for (const line of [
    'config apply -f blog.yaml --part --yes',
    'member drain blog/blog.internal',
    'member remove blog/10.0.1.2 --force --accept-effect all',
    'member add blog/10-0-1-3-80 10.0.1.3:80',
    'member add blog/10-0-1-4-80 10.0.1.4:80',
    'config export blog.yaml --part',
  ])
    t.like(await cli(line), { code: 0 }, line)
  t.is(readFileSync(path, 'utf8'), file('10.0.1.3:80', '10.0.1.4:80'))
  t.regex((await cli('config apply -f blog.yaml --part --yes')).text, /Nothing to change/)
})

test('a site that would follow the first VIP to another one needs consent', async (t) => {
  const [a, b] = ['a', 'b'].map((name, at) => ({ name, address: `127.0.0.10${at}` }))
  const { apply, reset } = await commandsOn(t.context, { vips: [a, b], sites: [blog] })
  const moves = async (vips: object[], sites: object[] = [blog]): Promise<boolean> => {
    await reset()
    return /first VIP/.test((await apply({ vips, sites })).text)
  }
  t.true(await moves([b, a]))
  t.true(await moves([b]))
  t.true(await moves([{ name: 'c', address: '127.0.0.109' }, a, b]))
  t.false(await moves([{ ...a, name: 'renamed' }, b]))
  t.false(await moves([{ ...a, address: '127.0.0.109' }, b]))
  t.false(await moves([a]))
  t.false(await moves([b, a], [{ ...blog, listen: ['a'] }]))
  t.false(await moves([b, a], [{ ...blog, listen: ['b'] }]))
  await reset()
  t.like(await apply({ vips: [b, a], sites: [blog] }), { kinds: { 0: 'listener-moved' } })
})

test("a part cannot take another team's site, pool or VIP unnoticed", async (t) => {
  const app = { name: 'app', members: ['10.0.2.1:80'] }
  const sites = [blog, { name: 'wiki', hosts: ['wiki.test'], pool: 'app' }]
  const { apply, reset } = await commandsOn(t.context, { vips: base.vips, pools: [app], sites })
  const takes = async (part: object, options = ''): Promise<boolean> => {
    await reset()
    return (await apply(part, `--part ${options}`.trim())).kinds.includes('object-taken')
  }
  const other = { hosts: ['other.test'], servers: ['10.0.3.1:80'] }
  t.true(await takes({ sites: [{ name: 'blog', ...other }] }))
  t.true(await takes({ sites: [{ name: 'blog', hosts: other.hosts, maxRequestBodyBytes: 9 }] }))
  t.true(await takes({ sites: [{ name: 'app', ...other }] }, '--prune app'))
  t.true(await takes({ sites: [{ ...blog, servers: other.servers }], 'x-haechi-part': 'add' }))
  t.true(await takes({ vips: [{ name: 'main', address: '127.0.0.109' }], sites: [{ name: 'new', ...other }] }))
  t.false(await takes({ sites: [{ ...blog, servers: other.servers }] }), 'a deployment')
  t.false(await takes({ sites: [{ ...blog, hosts: other.hosts }] }), 'a new domain')
  t.false(await takes({ sites: [{ name: 'blog', ...other, redirectFrom: blog.hosts }] }), 'both, with a redirect')
  await reset()
  t.true((await apply({ vips: base.vips, sites: [{ name: 'new', ...other }] })).kinds.includes('sites-removed'))
})

test('a part replaces the pool of a site, which keeps its other pools', async (t) => {
  const { reset, send } = await prepare(t.context)
  await reset(base)
  const { apply } = await commandsOn(t.context, base)
  await apply({ pools: [{ name: 'shop-api', members: ['10.0.9.1:80'] }] }, '--part --accept-effect all')
  const { document } = JSON.parse((await send('GET', '/config')).text)
  t.like(document.pools, [{ name: 'shop-api', members: [{ address: '10.0.9.1' }] }, undefined])
  t.like(document.sites[0], { servers: [{ address: '10.0.0.1' }], paths: [{ pool: 'shop-api', servers: undefined }] })
})

test('the changes of an entry name its servers and paths', async (t) => {
  const { reset, send } = await prepare(t.context)
  await reset({ ...base, sites: [shop] })
  const servers = [{ name: '10-0-0-1-80', address: '10.0.0.1', port: 80, weight: 3 }, '10.0.0.7:80']
  const paths = [
    { ...shop.paths[0], servers: ['https://10.0.0.5'] },
    shop.paths[1],
    { path: '/b', servers: ['10.0.0.6:80'] },
  ]
  const { changes } = (await send('POST', '/config/validate', withShop({ servers, paths }))).body
  t.deepEqual(
    changes.map(({ text }) => text),
    [
      'site shop: server 10.0.0.1:80: weight 1 → 3',
      'site shop: server 10.0.0.2:80 removed',
      'site shop: server 10.0.0.7:80 added',
      'site shop: path /api: server 10.0.0.4:443 removed',
      'site shop: path /api: server 10.0.0.5:443 added',
      'site shop: path /b added: servers 10.0.0.6:80',
      'site blog added: hosts blog.test, servers [10.0.1.1:80, blog.internal:80]',
    ],
  )
})

test('a grant, a token and DNS results stay with a pool that moves into an entry', async (t) => {
  const { reset, send } = await prepare(t.context)
  const { node } = t.context
  await reset(expanded(base))
  await send('PUT', '/grants/team', { rights: ['members'], pools: ['blog'] })
  await reset(base)
  t.like(node.state().grants, [{ pools: ['blog'], removedPools: [] }])
  t.is((await send('POST', '/tokens', { name: 'vms', pool: 'blog' })).status, 201)
  const updates = [{ key: dnsKey('blog.internal'), endpoints: [], error: '' }]
  await node.submit({ kind: 'discovery', level: 11, actor: { name: 'system', from: '', node: 'n1' }, updates })
  await reset(withShop({ retries: 1 }))
  t.deepEqual([...node.state().discovery.keys()], [dnsKey('blog.internal')])
})

test("a team drains its site's server and applies its file, whose secret it cannot read", async (t) => {
  const { reset, send } = await prepare(t.context)
  const { api, node } = t.context
  const healthCheck = { headers: [{ name: 'Authorization', value: 'Bearer only-for-this-test' }] }
  await reset(withShop({ healthCheck }))
  const { token } = (await send('POST', '/tokens', { name: 'team', role: 'viewer' })).body
  await send('PUT', '/grants/team', { rights: ['members', 'canary'], sites: ['shop.test'], tokens: ['anna/team'] })
  const asTeam = (method: string, path: string, body?: object, more = {}) =>
    call(api, method, path, { body, token, headers: { 'if-match': `"${node.state().revision}"`, ...more } })
  const drain = async (name: string): Promise<number> => {
    const { body: pool, text } = await asTeam('GET', `/pools/${name}`)
    t.notRegex(text, /only-for-this-test/)
    pool.members[0].state = 'drain'
    return (await asTeam('PUT', `/pools/${name}`, pool, { 'haechi-intent': 'edit' })).status
  }
  t.deepEqual([await drain('shop'), await drain('blog')], [200, 403])
  const masked = { headers: [{ name: 'Authorization', value: '<hidden>' }] }
  const file = { sites: [{ ...shop, healthCheck: masked, canary: { ...shop.canary, percent: 50 } }] }
  t.is((await asTeam('PATCH', '/config', file)).status, 200)
  t.like(node.state().document.sites, {
    0: { healthCheck, canary: { percent: 50 }, servers: { 0: { state: 'drain' } } },
  })
})

test('a backup restores entries, and a support bundle has none of their secrets', async (t) => {
  const { cli, reset } = await prepare(t.context)
  const { api, node, token } = t.context
  await reset(withShop({ healthCheck: { headers: [{ name: 'X-Key', secret: 'only-for-this-test' }] } }))
  await cli('member drain shop/10.0.0.1')
  const { document } = node.state()
  t.notRegex(JSON.stringify(document), /only-for-this-test/)
  t.notRegex(JSON.stringify(atOnce(redactionSteps(document, () => undefined))), /sealed:/)
  const passphrase = 'correct horse battery'
  const headers = { 'content-type': 'application/json', authorization: `Bearer ${await token('administrator')}` }
  const saved = await fetch(`${api.url}/api/v1/backup`, {
    method: 'POST',
    body: JSON.stringify({ passphrase }),
    headers,
  })
  const body = { backup: Buffer.from(await saved.arrayBuffer()).toString('base64'), passphrase }
  await reset({})
  const restored = await call(api, 'POST', '/restore?accept=all', {
    body,
    headers: { ...headers, 'if-match': `"${node.state().revision}"` },
  })
  t.is(restored.status, 200, restored.text)
  const unsealed = (value: object): string => JSON.stringify(value).replaceAll(/sealed:[^"]+/g, '')
  t.is(unsealed(node.state().document), unsealed(document))
})

test('a policy that is put for a site leaves its servers alone', async (t) => {
  const { reset, send } = await prepare(t.context)
  await reset(base)
  await send('PUT', '/site-policies/blog', { hosts: blog.hosts, maxRequestBodyBytes: 9 })
  t.like(t.context.node.state().document.sites![1], { maxRequestBodyBytes: 9, servers: { length: 2 } })
})

test('a file ends the drain of a server in an entry only if it writes the state', async (t) => {
  const { cli, reset, send } = await prepare(t.context)
  const state = () => t.context.node.state().document.sites![1]!.servers![0]!.state
  await reset(base)
  await cli('member drain blog/10.0.1.1')
  const { members, ...pool } = (await send('GET', '/pools/blog')).body
  await send('PUT', '/pools/blog', { ...pool, members: members.map(({ state: _state, ...member }) => member) })
  t.is(state(), 'drain')
  await send('PUT', '/pools/blog', { ...pool, members: members.map((member) => ({ ...member, state: 'enabled' })) })
  t.is(state(), 'enabled')
})
