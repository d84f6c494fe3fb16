/** Profiles, free text and files with the real library: what passes, what stays blocked, and that the screen agrees. */
import { builtInAllowances, requestMatcher } from '../../../../node/features/waf/allowances.ts'
import { installedProfiles, standardProfiles } from '../../../../node/features/waf/profiles.ts'
import type { WafExclusion } from '../../../../node/features/waf/schema.ts'
import { preparePolicy, transactionOf } from '../../../../node/features/waf/service/engine/transaction.ts'
import type { Transaction } from '../../../../node/features/waf/service/library/library.ts'
import { actionListsOf } from '../../../../node/features/waf/service/rules/exclusions.ts'
import { paranoiaLevelOf } from '../../../../node/features/waf/service/rules/own-rules.ts'
import { compileRules } from '../../../../node/features/waf/service/rules/compile.ts'
import { redundantProfile } from '../../../../node/features/waf/service/rules/rule-set-profiles.ts'
import { readInstalled } from '../../../../node/features/waf/service/rules/source.ts'
import { wafTest } from '../../../../node/features/waf/service/testing.ts'
import { compare } from './differential.ts'
import { form, json, percentEncoded, requestOf, type Inputs, type Parts } from './inputs.ts'
import { coreRuleSet, loadPair, type Pair } from './pair.ts'

const entries: WafExclusion[] = [
  ...standardProfiles.map((profile) => ({ profile })),
  ...['arg:content', 'arg:q', 'arg', 'cookie:q', 'header:x-note'].map((target) => ({ tag: 'OWASP_CRS', target })),
  ...['arg:q', 'arg:json.q', 'cookie:q', 'header:referer'].map((freeText) => ({ freeText })),
  { files: true },
]
/** The screen may refer ordinary requests with these. */
const headerEntries = ['header', 'header:host', 'header:content-type'].map((target) => ({ tag: 'OWASP_CRS', target }))
const exclusions = [...new Set([...entries, ...headerEntries].flatMap(actionListsOf))]
let loaded: Pair | undefined
const sharedPair = async (): Promise<Pair> => (loaded ??= loadPair(await coreRuleSet(), { exclusions }))
let installed: Pair | undefined
/** For the profiles that only Core Rule Set 3 includes. */
const installedPair = (): Pair => (installed ??= loadPair(readInstalled(), { exclusions }))

/** Prepares a request as a worker and an engine do. */
function tuned(request: Transaction, ...list: WafExclusion[]): Transaction {
  const [path = '', query = ''] = request.target.split('?')
  const type = new Map(request.headers).get('content-type') ?? ''
  const summary = { method: request.method, host: '', path, query, type, hasBody: true }
  const isFile = list.some((entry) =>
    builtInAllowances(entry)?.some((one) => one.isFile && requestMatcher(entry, one)(summary)),
  )
  const limits = { paranoiaLevel: paranoiaLevelOf(request.id), anomalyThreshold: 1, maxArguments: 1000, timeoutMs: 0 }
  const body = isFile ? Buffer.alloc(0) : request.body
  const sent = { ...request, body, policy: '', host: '', isPartial: false, isGrpc: false }
  return transactionOf(sent, preparePolicy({ ...limits, exclusions: list }), path)
}

const text = '<script>alert(1)</script> GET /a HTTP/1.1\n java.lang.Runtime ../../etc/passwd'
const encoded = percentEncoded(text)
const digest = 'ab12'.repeat(16)
const manifestType = 'application/vnd.docker.distribution.manifest.v2+json'
const manifest = JSON.stringify({ mediaType: manifestType, config: { digest: `sha256:${digest}`, size: 1 } })
const lfsType = 'application/vnd.git-lfs+json; charset=utf-8'
const packType = 'application/x-git-upload-pack-request'

function call(line: string, type = '', body = '', more: Record<string, string> = {}): Parts {
  const [method = '', target = ''] = line.split(' ')
  const headers = { 'content-length': String(body.length), ...(type !== '' && { 'content-type': type }), ...more }
  return { method, target, body, headers }
}

const cases: [entry: WafExclusion, passed: Parts[], blocked: Parts[]][] = [
  [
    { profile: 'git' },
    [
      call('GET /team/app.git/info/refs?service=git-receive-pack'),
      call('POST /team/app.git/git-upload-pack', packType, text, { 'content-encoding': 'gzip' }),
      call('POST /app.git/info/lfs/objects/batch', lfsType, `{"objects":[{"oid":"${digest}"}]}`, { accept: lfsType }),
      call(`PUT /app.git/info/lfs/objects/${digest}/70`, 'image/png', text),
    ],
    [
      ...['/login', '/login;/git-upload-pack', '/a.php/git-upload-pack', '/login?/git-upload-pack'].map((path) =>
        call(`POST ${path}`, packType, text),
      ),
      call('POST /app.git/git-upload-pack', packType, text, { proxy: 'a' }),
      call('POST /app.git/info/lfs/objects/batch', lfsType, JSON.stringify({ text })),
      call('GET /.git/info/refs'),
    ],
  ],
  [
    { profile: 'registry' },
    [
      call('POST /v2/team/app/blobs/uploads/'),
      call('PATCH /v2/team/app/blobs/uploads/1-a?_state=1--', 'application/octet-stream', text, {
        'content-range': '0-9',
      }),
      call(`PUT /v2/app/blobs/uploads/1-a?digest=sha256%3A${digest}`, '', text),
      call('PUT /v2/app/manifests/1.old', manifestType, manifest),
    ],
    [{ ...form(`q=${encoded}`), target: '/v2/app/blobs/uploads/' }, call('PUT /v2/app/tags', '', text)],
  ],
  [
    { profile: 's3' },
    [
      call('PUT /bucket/dump.sql?partNumber=1&uploadId=1--', '', text, { 'content-encoding': 'aws-chunked' }),
      call('POST /bucket/dump.sql?uploads', 'text/plain; charset=us-ascii'),
      call('POST /bucket/dump.sql?uploadId=1', '', '<Part><ETag>"a"</ETag></Part>'),
      ...['.git/config', '.claude/settings.json', '100%25.bak', 'a%20(1)(2).log', '?prefix=.ssh/id_rsa'].map((key) =>
        call(`GET /bucket/${key}`),
      ),
    ],
    [{ ...form(`q=${encoded}`), target: '/login?uploadId=1' }, call('POST /a?uploads', 'text/plain', 'a')],
  ],
  [
    { profile: 'rest' },
    [call('PATCH /a/1', 'application/vnd.shop.v2+json', '{"a":1}'), call('DELETE /a/1')],
    [call('PATCH /a/1', 'application/vnd.shop.v2+json', JSON.stringify({ text })), call('TRACE /')],
  ],
  [
    { profile: 'wordpress' },
    [{ ...json('{"content":"<!-- wp:paragraph --><p>Lunch</p>"}'), target: '/wp-json/wp/v2/posts/12' }],
    [json('{"content":"<!-- wp:paragraph -->"}')],
  ],
  [{ freeText: 'arg:q' }, [form(`q=${encoded}`), { target: `/?q=${encoded}` }], [form(`q=${encoded}&r=${encoded}`)]],
  [{ freeText: 'arg:json.*.text' }, [json(JSON.stringify([{ text }]))], [json(JSON.stringify({ user: { text } }))]],
  [
    { files: true, path: '/f' },
    [call('PUT /f/a.sql', 'text/html', text)],
    [call('PUT /g', '', text), call('GET /f/a.sql')],
  ],
]

for (const [entry, passed, blocked] of cases)
  wafTest(`${JSON.stringify(entry)} passes and screens its own requests, and no others`, async (t) => {
    const pair = installedProfiles.includes(entry.profile ?? '') ? installedPair() : await sharedPair()
    for (const parts of passed) {
      const request = tuned(requestOf(parts), entry)
      t.deepEqual([pair.matchedRules(request), pair.screen.check(request)], [[], undefined], JSON.stringify(parts))
    }
    for (const parts of [...blocked, { target: `/?other=${encoded}` }]) {
      const request = tuned(requestOf(parts), entry)
      t.true(pair.matchedRules(request).length > 0 && pair.screen.check(request) !== undefined, JSON.stringify(parts))
    }
  })

wafTest("bug: a field that a rule set's profile exempts is not matched in the raw body", async (t) => {
  const pair = installedPair()
  const rulesOf = (parts: Parts): number[] =>
    pair.matchedRules(tuned(requestOf({ ...parts, target: '/wp-json/wp/v2/posts/12' }), { profile: 'wordpress' }))
  for (const send of [
    (name: string) => json(JSON.stringify({ [name]: text })),
    (name: string) => form(`${name}=${encoded}`),
  ]) {
    t.deepEqual(rulesOf(send('content')), [])
    for (const rule of [921_110, 944_100, 944_130]) t.true(rulesOf(send('slug')).includes(rule), String(rule))
  }
})

wafTest('the profile rest inspects JSON that is sent as text/plain, and allows no other text', async (t) => {
  const pair = await sharedPair()
  const rulesOf = (body: string): number[] =>
    pair.matchedRules(tuned(requestOf(call('POST /a', 'text/plain;charset=UTF-8', body)), { profile: 'rest' }))
  t.deepEqual(rulesOf('{"a":1}'), [])
  t.true(rulesOf(JSON.stringify({ text })).includes(941_100))
  t.true(rulesOf('{"a":1}&b=2').includes(200_002))
  t.true(rulesOf('a=1').includes(920_420))
})

const paths =
  '/ /wp-login.php /wp-admin/post.php /wp-json/wp/v2/posts/1 /doku.php /remote.php/dav/files/a /v2/a/blobs/uploads/1 /a/info/refs'.split(
    ' ',
  )

wafTest('bug: ordinary requests are screened with every profile, and with a target excluded by tag', async (t) => {
  const { screen } = await sharedPair()
  for (const entry of entries)
    for (const target of paths)
      for (const parts of [{}, form('action=editpost&content=Lunch'), json('{"q":"Lunch"}')])
        t.is(screen.check(tuned(requestOf({ ...parts, target }), entry)), undefined, JSON.stringify([entry, target]))
})

/** Moves a request to the paths and fields that profiles name, and gives it some entries. */
function randomlyTuned(request: Transaction, inputs: Inputs): Transaction {
  const field = inputs.pick(['q', 'q', 'content', 'pwd', 'wikitext', 'prefix'])
  const rename = (part: string): string =>
    part.replace(/\bq=/, `action=editpost&${field}=`).replace('"q"', `"${field}"`)
  const target = rename(request.target).replace(/^\/(?=\?|$)/, inputs.pick(paths))
  const body = Buffer.from(rename(request.body.toString('latin1')), 'latin1')
  const headers = [...request.headers, ['cookie', 'DWab12=1'] as const]
  return tuned(
    { ...request, target, body, headers },
    ...inputs.some(1, 5, () => inputs.pick([...entries, ...headerEntries])),
  )
}

for (const level of [1, 2])
  wafTest(`with tuning at paranoia level ${level}, the screen passes no request that the library scores`, async (t) => {
    t.timeout(300_000)
    const { disagreement, passed } = compare(await sharedPair(), level, 4000, randomlyTuned)
    t.is(disagreement, undefined)
    t.true(passed > 400, `${passed} passed`)
  })

wafTest('bug: a plugin runs for the requests of its profile, and for others only if its file says so', async (t) => {
  const plugin = `SecRule TX:blog-rule-exclusions-plugin_enabled "@eq 0" "id:10,phase:1,pass,nolog,ctl:ruleRemoveById=11-19"
    SecRule REQUEST_FILENAME "@streq /" "id:11,phase:1,pass,nolog,ctl:ruleRemoveTargetById=1;ARGS:a"
    SecRule REQUEST_FILENAME "@streq /" "id:12,phase:2,pass,nolog,ctl:ruleRemoveTargetById=1;ARGS:b"`
  const files = new Map([
    ['plugins/blog-rule-exclusions-before.conf', plugin],
    ['rules/a.conf', 'SecRule ARGS "@streq bad" "id:1,phase:2,deny"\nSecRuleUpdateTargetById 1 "!ARGS:c"'],
  ])
  const set = (value: number) =>
    `SecAction "id:9,phase:1,pass,nolog,setvar:tx.blog-rule-exclusions-plugin_enabled=${value}"`
  const entry = { profile: 'blog' }
  for (const request of ['a=bad', 'b=bad'].map((body) => requestOf(form(body)))) {
    t.deepEqual(loadPair(files).matchedRules(request), [1])
    for (const config of [`# ${set(0)}`, set(0), set(1)]) {
      const all = new Map(files).set('plugins/blog-rule-exclusions-config.conf', config)
      const pair = loadPair(all, { exclusions: actionListsOf(entry) })
      const others = config === set(1) ? [[], undefined] : [[1], 1]
      for (const one of [loadPair(all), pair])
        t.deepEqual([one.matchedRules(request), one.screen.check(request)?.rule], others)
      const compiled = compileRules(all, { marker: 'm', storeData: () => '', uploadName: '' })
      t.is(redundantProfile(compiled, actionListsOf(entry)) === undefined, config !== set(1))
      t.deepEqual([pair.matchedRules(tuned(request, entry)), pair.screen.check(tuned(request, entry))], [[], undefined])
    }
  }
})
