/** From recorded requests to proposals: users, scanners, floods and several nodes. */
import test from 'ava'
import { atOnce } from '../../../base/slices/steps.ts'
import { EvidenceBatch } from '../filter/evidence-batch.ts'
import { fieldPatternOf, pathPatternOf } from '../generalize.ts'
import { matchedFields } from '../service/engine/fields.ts'
import { EvidenceStore } from './evidence.ts'
import { commonRefusals, review } from './review.ts'

const [xss, sqli, traversal] = [941_100, 942_100, 930_100]
const place = { listener: 'web', route: 'blog' }

function request(line: string, matches: Record<string, number> = {}, { status = 200, ...more } = {}) {
  const [method, path] = line.split(' ')
  const isInQuery = method === 'GET'
  const fields = Object.entries(matches).map(([name, id]) => ({ target: fieldPatternOf(name), rules: [id], isInQuery }))
  const usual = { isPathUsable: true, contentType: 'application/json', hasCredentials: true, origin: 'site' }
  const body = isInQuery ? 'none' : 'inspected'
  return { status, shape: { method, path: pathPatternOf(path, method), body, fields, ...usual, ...more } }
}

function visit(observations, { client = 'user', passed = 50, store = new EvidenceStore() } = {}): EvidenceStore {
  store.add({ ...place, client, passed, unrecorded: 0, observations }, 0)
  return store
}

const reviewOf = (store, existing = [], trusted = []) =>
  atOnce(
    review(
      [store].flat().map((one) => one.evidenceOf(['web/blog'])),
      existing,
      trusted,
    ),
  )
const proposed = (...args) => reviewOf(...args).proposals.map(({ exclusion }) => exclusion)
const save = request('POST /posts/12', { 'arg:content': xss, REQUEST_BODY: 921_110 })
const content = { freeText: 'arg:content', pathPattern: '/posts/*' }

test('ids, UUIDs, digests and written file names become wildcards; versions and scripts do not', (t) => {
  for (const [path, pattern] of Object.entries({
    '/wp/v2/posts/12': '/wp/v2/posts/*',
    '/up/123e4567-e89b-12d3-a456-426614174000/x': '/up/*/x',
    [`/blobs/sha256:${'a1'.repeat(32)}`]: '/blobs/*',
    '/api/contents/plan.ipynb': '/api/contents/*',
    '/v10beta1/oauth2/edit2000.php': '/v10beta1/oauth2/edit2000.php',
    '/12/13': '/12/*',
    '/a/../b': undefined,
    '/a/*': undefined,
  }))
    t.is(pathPatternOf(path, 'PUT'), pattern)
})

test('a hundred matches in an array do not hide another field', (t) => {
  const cells = Array.from({ length: 100 }, (_, i) => `ARGS:json.cells.array_${i}.source`)
  const fields = matchedFields([{ id: xss, values: [...cells, 'MATCHED_VARS:ARGS:title'] }])
  t.like(fields, [{ target: 'arg:json.cells.*.source' }, { target: 'arg:title' }])
})

test('the requests of one user give the fewest proposals, without those that the site has', (t) => {
  const store = visit([
    save,
    request('POST /posts/13/autosaves', { 'arg:content': sqli }),
    ...['shop', 'docs'].map((name) => request(`POST /team/${name}/issues`, { 'arg:text': xss })),
    request('PUT /files/a.bin', { 'arg:secret': sqli }, { contentType: '' }),
    request('PUT /files/7', {}, { body: 'oversized' }),
    request('POST /a.git/git-receive-pack', { TX: 920_420 }, { contentType: 'application/x-git-receive-pack-request' }),
    request('PROPFIND /dav', { REQUEST_METHOD: 911_100, 'header:host': 920_350 }),
  ])
  const others = [
    { freeText: 'arg:text', pathPattern: '/team/*/issues' },
    { files: true, method: 'PUT', pathPattern: '/files/*' },
    { rule: 911_100, path: '/dav', method: 'PROPFIND' },
    { profile: 'git' },
  ]
  t.deepEqual(proposed(store), [content, ...others])
  t.like(reviewOf(store).proposals[0], { clients: 1, requests: 2, successes: 2 })
  t.deepEqual(proposed(store, [{ freeText: 'arg:content' }]), others)
  t.notRegex(JSON.stringify(store.evidenceOf(['web/blog'])), /secret/)
})

test('bug: a WebSocket with a session id and no Referer gets its rule excluded, not the absent header', (t) => {
  const store = visit([request('GET /kernels/7/channels', { 'header:referer': 943_120 }, { status: 101 })])
  t.deepEqual(proposed(store), [{ rule: 943_120, pathPattern: '/kernels/*/channels' }])
})

test('bug: with Core Rule Set 4, an anonymous clone proposes the git profile, and a work tree does not', (t) => {
  const restricted = { REQUEST_FILENAME: 930_130 }
  const anonymous = { hasCredentials: false, origin: 'none' }
  const pack = { ...anonymous, contentType: 'application/x-git-upload-pack-request' }
  const clone = [
    request('GET /team/app.git/info/refs', restricted, anonymous),
    request('POST /team/app.git/git-upload-pack', { ...restricted, TX: 920_420 }, pack),
  ]
  t.deepEqual(proposed(visit(clone, { passed: 1 })), [{ profile: 'git' }])
  for (const path of ['/.git/info/refs', '/app/.git/info/refs', '/app.git/config'])
    t.deepEqual(proposed(visit([request(`GET ${path}`, restricted, anonymous)])), [], path)
})

test('bug: with Core Rule Set 4, a body without a type needs both rules excluded, and a file neither', (t) => {
  const untyped = { 'header:content-type': 920_340, 'header:content-length': 920_640 }
  const rules = proposed(visit([request('POST /hook', untyped, { contentType: '' })])).map(({ rule }) => rule)
  t.deepEqual(new Set(rules), new Set([920_340, 920_640]))
  t.deepEqual(proposed(visit([request('PUT /up/7', untyped, { contentType: '' })])), [
    { files: true, method: 'PUT', pathPattern: '/up/*' },
  ])
})

test('bug: with Core Rule Set 4, a Unicode escape from an anonymous client opens no field', (t) => {
  const escape = request('POST /a', { 'arg:q': 920_540 }, { hasCredentials: false, origin: 'none', status: 201 })
  t.deepEqual(proposed(visit([escape])), [])
})

const contentType = 'application/x-www-form-urlencoded'
const largeForm = (path: string, bodyBytes: number, more?: object) =>
  request(`POST ${path}`, { 'arg:message': xss }, { body: 'oversized', contentType, bodyBytes, ...more })

test('bug: a large form gets a higher limit and keeps its matches, at the root and below a prefix', (t) => {
  const limit = { maxInspectedBytes: 2 ** 21, method: 'POST', contentType }
  for (const [path, scope] of Object.entries({ '/': {}, '/mail/': { path: '/mail/' } })) {
    const store = visit([largeForm(path, 2 ** 18), largeForm(path, 2 ** 19)])
    const text = { freeText: 'arg:message', ...scope }
    t.deepEqual(proposed(store), [text, { ...limit, ...scope }])
    t.deepEqual(proposed(store, [{ maxInspectedBytes: 2 ** 22 }]), [text])
    t.is(proposed(store, [{ ...limit, method: 'PUT' }]).length, 2)
  }
})

test('bug: files are limited to their method, and in a POST to a type that no HTML form has', (t) => {
  const upload = (type: string, rule = 920_420) => visit([request('POST /mail/', { TX: rule }, { contentType: type })])
  const files = { files: true, method: 'POST', path: '/mail/' }
  t.deepEqual(proposed(upload('image/png')), [{ ...files, contentType: 'image/*' }])
  t.deepEqual(proposed(upload('text/plain')), [{ ...files, contentType: 'text/plain' }])
  for (const store of [
    upload('multipart/form-data', 200_002),
    upload('application/*'),
    visit([largeForm('/a', 2 ** 25)]),
  ])
    t.deepEqual([proposed(store), reviewOf(store).setAside[0]?.reason], [[], 'too-broad'])
  t.deepEqual(proposed(visit([largeForm('/mail/', 2 ** 18, { hasCredentials: false })])), [])
})

test("bug: one user's events give a proposal for the calendars of all users, but an anonymous client's do not", (t) => {
  const event = (path: string, more?: object) =>
    visit([request(`PUT ${path}`, { TX: 920_420 }, { contentType: 'text/calendar', status: 201, ...more })])
  const files = { files: true, method: 'PUT', contentType: 'text/calendar' }
  t.deepEqual(proposed(event('/anna/work/a.ics')), [{ ...files, pathPattern: '/*/*/*' }])
  t.deepEqual(proposed(event('/dav.php/anna/a.ics')), [{ ...files, pathPattern: '/dav.php/*/*' }])
  t.like(proposed(event('/anna/work/a.ics', { hasCredentials: false })), [{ pathPattern: '/anna/work/*' }])
})

const probe = (more?: object) => request('POST /search', { 'arg:q': sqli }, more)
const eachKind = (line: string) => [xss, sqli, traversal].map((rule) => request(line, { 'arg:q': rule }))
for (const [title, reason, requests, passed] of [
  ['has no credentials', 'anonymous', [probe({ hasCredentials: false })]],
  ['uploads without credentials', 'anonymous', [request('PUT /a', {}, { body: 'oversized', hasCredentials: false })]],
  ['only attacks', 'no-ordinary-use', [probe()], 0],
  ['asks for a secret file', 'probing', [probe(), request('GET /.env', { REQUEST_FILENAME: 930_130 })]],
  [
    'asks for the files of a coding tool',
    'probing',
    [probe(), request('GET /.claude/a', { REQUEST_FILENAME: 930_140 })],
  ],
  ['tries each kind of attack in a query', 'scanning', eachKind('GET /')],
  ['tries each kind of attack in two forms', 'scanning', ['POST /a', 'POST /b'].flatMap(eachKind)],
  ['tries field after field', 'scanning', [1, 2, 3, 4, 5, 6].map((i) => request('POST /a', { [`arg:f${i}`]: xss }))],
  ['follows a link of another site', 'cross-site', [probe({ origin: 'other' })]],
  ['gets an error', 'failed', [probe({ status: 500 })]],
  ['sends two content types to the root', 'too-broad', [request('POST /', { header: 200_101 })]],
  ['posts a file to the root', 'too-broad', [request('POST /', {}, { body: 'oversized', contentType: 'image/png' })]],
])
  test(`a client that ${title} is set aside`, (t) => {
    const store = visit(requests, { client: 'other', passed, store: visit([save]) })
    t.deepEqual(proposed(store), [content])
    t.like(reviewOf(store).setAside, [{ reason, addresses: ['other'], requests: requests.length }])
  })

test("an anonymous scanner behind the user's address neither adds nor removes a proposal", (t) => {
  const scan = request('GET /.env', { REQUEST_FILENAME: 930_130 }, { hasCredentials: false })
  t.deepEqual(proposed(visit([scan, save, probe({ hasCredentials: false })])), [content])
})

test('bug: visitors without credentials open no field, however many they are, unless one is trusted', (t) => {
  const store = new EvidenceStore()
  for (const client of 'abcde') visit([probe({ hasCredentials: false })], { client, store })
  t.deepEqual([proposed(store), proposed(store, [], ['a'])], [[], [{ freeText: 'arg:q', path: '/search' }]])
})

test('bug: a visitor with the cookie of a sign-in page opens no user name or password, unless trusted', (t) => {
  const names = ['_user', '_pass', 'username', 'user_name', 'log', 'pwd', 'json.email', 'user[login]', 'wpPassword']
  for (const one of [
    ...names.map((name) => request('POST /', { [`arg:${name}`]: sqli })),
    ...['/api/login', '/users/sign_in', '/wp-login.php'].map((path) => request(`POST ${path}`, { TX: 200_002 })),
  ]) {
    const store = visit([one])
    t.deepEqual([proposed(store), reviewOf(store).setAside[0]?.reason], [[], 'anonymous'], JSON.stringify(one))
    t.is(proposed(store, [], ['user']).length, 1)
  }
  for (const name of ['blog', 'changelog', 'mail_body', 'user[bio]'])
    t.is(proposed(visit([request('POST /a', { [`arg:${name}`]: xss })])).length, 1, name)
})

test('bug: an anonymous upload that got 201 opens neither a POST nor the whole site', (t) => {
  const stored = (line: string, rule: number, contentType: string) =>
    visit([request(line, { TX: rule }, { hasCredentials: false, origin: 'none', status: 201, contentType })])
  for (const store of [
    stored('POST /api/sessions', 200_002, 'application/json'),
    stored('POST /api/sessions', 920_420, 'text/plain'),
    stored('POST /api/sessions', 920_480, 'application/json'),
    stored('POST /api', 920_420, 'application/vnd.shop+json'),
    stored('PUT /', 911_100, 'application/json'),
  ])
    t.deepEqual([proposed(store), reviewOf(store).setAside[0]?.reason], [[], 'anonymous'])
  t.deepEqual(proposed(stored('PUT /up/7', 920_420, 'image/png')), [
    { files: true, method: 'PUT', pathPattern: '/up/*' },
  ])
})

test('bug: a common refusal of anonymous clients or of a sign-in warns that they may be attackers', (t) => {
  const warns = (one): boolean => {
    const store = new EvidenceStore()
    for (const client of 'abc') visit([one], { client, store })
    return /may be attackers/.test(atOnce(commonRefusals([store.evidenceOf(['web/blog'])], []))[0]!.givesUp)
  }
  const signIn = request('POST /', { 'arg:_user': sqli })
  t.deepEqual([save, probe({ hasCredentials: false }), signIn].map(warns), [false, true, true])
})

test('a refusal is shown once three otherwise successful clients got it, until it is excluded', (t) => {
  const store = new EvidenceStore()
  const shown = (existing = []) => atOnce(commonRefusals([store.evidenceOf(['web/blog'])], existing))
  for (const client of ['a', 'b']) visit([save], { client, store })
  visit([save], { client: 'stranger', passed: 4, store })
  visit([save, ...eachKind('GET /')], { client: 'scanner', store })
  t.deepEqual(shown(), [])
  visit([save], { client: 'c', store })
  t.like(shown(), [{ exclusion: content, clients: 3, requests: 3, successes: 0 }])
  t.deepEqual(shown([content]), [])
})

test('a scan that is spread over nodes is judged as a whole', (t) => {
  t.deepEqual(proposed(eachKind('GET /').map((one) => visit([one]))), [])
})

test('a flood from many addresses displaces no evidence, and old evidence expires', (t) => {
  const store = visit([save])
  const large = request(`GET /${'x'.repeat(500)}`, { 'arg:q': xss })
  for (let i = 0; i < 1500; i++) visit([large], { client: `${i}`, passed: 0, store })
  const { proposals, unrecorded, setAside } = reviewOf(store)
  t.like(proposals, [{ exclusion: content }])
  t.is(
    setAside.reduce((total, { requests }) => total + requests, unrecorded),
    1500,
  )
  t.true(JSON.stringify(store.evidenceOf(['web/blog'])).length < 200_000)
  store.expire(8 * 24 * 3600_000)
  t.deepEqual(store.evidenceOf(['web/blog']), { sources: [], passed: 0, unrecorded: 0 })
})

test("a flood does not fill a worker's report", (t) => {
  const batch = new EvidenceBatch()
  for (let i = 0; i < 500; i++) {
    batch.add(place, 'scanner', probe())
    batch.add(place, `${i}`, probe({ hasCredentials: false }))
  }
  batch.add(place, 'user', save)
  t.like(batch.reports.at(-1), { client: 'user', observations: [save] })
})

test("bug: a match in a field's name gets a rule exclusion, because free text would not allow it", (t) => {
  const fields = matchedFields([{ id: 930_120, values: ['ARGS_NAMES:json.profile'] }])
  const store = visit([request('POST /users', {}, { fields })])
  t.deepEqual(proposed(store), [{ rule: 930_120, target: 'arg:json.profile', path: '/users' }])
})

test('bug: JSON of a vendor type gets the rest profile, and stays inspected', (t) => {
  const store = visit([request('POST /api', { TX: 920_420 }, { contentType: 'application/vnd.shop+json' })])
  t.deepEqual(proposed(store), [{ profile: 'rest' }])
})

test("bug: a site does not inherit the evidence of another one that had its route's name", (t) => {
  const proposalsAfter = (...changes: string[][]): number => {
    const store = new EvidenceStore()
    store.useRoutes(new Map([['web/blog', ['a.test']]]))
    visit([save], { store })
    for (const hosts of changes) store.useRoutes(new Map(hosts.length === 0 ? [] : [['web/blog', hosts]]))
    return proposed(store).length
  }
  t.is(proposalsAfter(['b.test', 'a.test']), 1)
  t.is(proposalsAfter(['b.test']), 0)
  t.is(proposalsAfter([], ['a.test']), 0)
})

test('the store reports the age of its evidence, and the current rate of scanners but not of doubtful clients', (t) => {
  const store = visit([save], { client: 'webhook', passed: 0 })
  const probe = request('GET /', { 'header:user-agent': 913_100 })
  visit([probe, probe], { client: 'scanner', store })
  t.deepEqual(store.scansOf(['web/blog'], 5000), [{ route: 'web/blog', perSecond: 0.4 }])
  t.deepEqual(store.scansOf(['web/blog'], 10_000), [])
  t.deepEqual([store.ageOf(['web/blog'], 7000), store.ageOf(['web/shop'], 7000)], [7000, null])
})
