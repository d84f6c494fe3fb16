/** What a rule set may contain, what is handed to the library, and where exclusions apply. */
import { gzipSync } from 'node:zlib'
import test from 'ava'
import { submissionErrors } from '../../../../config/submission/submission.ts'
import { validateDocument } from '../../../../config/validate.ts'
import { pathMatcher } from '../../patterns.ts'
import { ruleSetArchive } from '../testing.ts'
import { compileRules } from './compile.ts'
import { exclusionActions, exclusionFor, targetOf } from './exclusions.ts'
import { readReport } from './report.ts'
import { readUpload } from './source.ts'
import { revisionOf } from '../../../../config/testing/revisions.ts'

const appliesTo = (path: string, sent: string): boolean => pathMatcher({ path })(sent)
const options = {
  marker: 'M',
  uploadName: 'own.conf',
  storeData: (content: string): string => `/data/${content.length}`,
}
const compile = (text: string, data = 'abc') =>
  compileRules(new Map(Object.entries({ 'rules/a.conf': text, 'rules/words.data': data })), options)

test('rules are rewritten without comments, log data and response rules', (t) => {
  const { rules, info, version } = compile(String.raw`
    # Include /etc/passwd
    SecComponentSignature "Test/1.0"
    SecRule ARGS|!ARGS:/a|b/|XML:/* "@rx a\"b\\%" \
        "id:1, phase:2,block,\
        msg:'It\'s bad (%{MATCHED_VAR})',logdata:'%{MATCHED_VAR}',tag:'x/y',setvar:tx.a=+%{tx.b},chain"
      SecRule REQUEST_HEADERS:User-Agent "!@pmFromFile words.data"
    SecRule RESPONSE_BODY "@contains x" "id:2,phase:4,deny"
    SecRule REMOTE_ADDR "@rbl list.example" "id:3,phase:1,deny"
    SecAction "id:4,phase:1,pass,nolog,initcol:ip=%{remote_addr},setvar:'ip.count=+1'"`)
  t.deepEqual(rules.split('\n'), [
    String.raw`SecRule ARGS|!ARGS:'/a|b/'|XML:/* "@rx a\x22b\x5c\x25" "id:1,phase:2,block,tag:'x/y',setvar:'tx.a=+%{tx.b}',chain,msg:'MA1MV%{MATCHED_VAR_NAME}MZ'"`,
    'SecRule REQUEST_HEADERS:User-Agent "!@pmfromfile /data/3" "t:none"',
    'SecAction "id:4,phase:1,pass,nolog"',
    '',
  ])
  t.is(info.get(1)?.message, "It's bad")
  t.is(version, 'Test/1.0')
})

test('a rule that could run a program, use a file or open a connection is refused with its file and line', (t) => {
  const rule = (variable: string, operator: string, action = 'pass'): string =>
    `SecRule ${variable} "${operator}" "id:1,phase:1,${action}"`
  const notAllowed = [
    'Include a.conf',
    'SecRuleScript a.lua',
    'SecRemoteRules k https://a.example/',
    'SecAuditLog a',
    'SecDebugLog a',
    'SecXmlExternalEntity On',
    'SecUploadDir a',
    'SecGeoLookupDb a',
    'SecRuleUpdateActionById 1 "exec:a"',
    ...['inspectFile', 'fuzzyHash', 'validateSchema', 'validateDTD', 'gsbLookup'].map((name) =>
      rule('ARGS', `@${name} a`),
    ),
    ...['exec:a.lua', 'ExEc:a', 'setenv:a=b', 'redirect:/', 'proxy:a', "setvar:'env.a=b'", 'ctl:debugLogLevel=9'].map(
      (action) => rule('ARGS', '@rx a', action),
    ),
    ...[String.raw`tag:'a\',exec:a'`, String.raw`setvar:'tx.a=\',exec:a'`].map((action) =>
      rule('ARGS', '@rx a', action),
    ),
    rule('ENV:HOME', '@rx a'),
    rule('ARGS', '@streq %{ENV.HOME}'),
    'SecRule RESPONSE_BODY "@rx a" "id:1,phase:4,exec:a.lua"',
  ]
  const badSyntax = [
    ...['@streq a%', String.raw`@streq a\" \"exec:a`, String.raw`@streq a\\`, '@streq %{', '@streq', '@streq a\0'].map(
      (operator) => rule('ARGS', operator),
    ),
    rule('"ARGS:a @inspectFile"', '@rx a'),
    rule("XML:document('a')", '@rx a'),
    rule('ARGS', '@rx a', 'chain'),
    `${rule('ARGS', '@rx a')} Include a`,
    'SecMarker "a Include b"',
  ]
  const outside = ['/etc/hostname', '../rules/words.data', 'https://a.example/'].map((name) =>
    rule('ARGS', `@pmf ${name}`),
  )
  for (const [lines, cause] of [
    [notAllowed, 'is not allowed'],
    [badSyntax, 'unsupported syntax'],
    [outside, 'not in the folder'],
  ] as const)
    for (const line of lines)
      t.throws(() => compile(`\n${line}`), { message: new RegExp(`^rules/a.conf, line 2: .*${cause}`) }, line)
})

test('bug: a rule with two selectors that have alternatives is refused, because it would never match', (t) => {
  const rule = (variables: string): string => `SecRule ${variables} "@streq a" "id:1,phase:2,deny"`
  t.throws(() => compile(rule("ARGS:'/a|b/'|ARGS:/c|d/")), { message: /line 1: .*unsupported syntax.*c\|d/ })
  t.notThrows(() => compile(rule("ARGS:'/a|b/'|ARGS:/c/")))
})

test('data files count towards the limit each time that they are used', (t) => {
  const rule = 'SecRule ARGS "@pmf words.data" "id:1,phase:1"\n'
  t.notThrows(() => compile(rule, 'a'.repeat(1_500_000)))
  t.throws(() => compile(rule + rule, 'a'.repeat(1_500_000)), { message: /2 MiB of data files/ })
})

test('an archive gives only its regular rule files, and its size is bounded', async (t) => {
  const files = { 'rules/a.conf': 'a', 'tests/rules/b.conf': 'b', 'rules/../../c.conf': 'c' }
  const archive = await ruleSetArchive(files, { 'rules/link.data': '/etc/hostname' })
  t.deepEqual([...(await readUpload(archive)).keys()], ['crs-setup.conf.example', 'rules/a.conf', 'crs-setup.conf'])
  await t.throwsAsync(readUpload(await ruleSetArchive({ 'README.md': '' })), { message: /needs crs-setup/ })
  await t.throwsAsync(readUpload(archive.subarray(0, 50)), { message: /not a tar.gz/ })
  await t.throwsAsync(readUpload(Buffer.alloc(2000, 'a\0')), { message: /not a tar.gz/ })
  const huge = Buffer.concat(Array<Buffer>(65).fill(gzipSync(Buffer.alloc(2 ** 20))))
  await t.throwsAsync(readUpload(huge), { message: /at most 64 MiB/ })
})

test('bug: SecDefaultAction is not ignored', (t) => {
  const rule = (id: number, actions: string): string => `SecRule ARGS "@streq a" "id:${id},${actions}"\n`
  const text = `SecDefaultAction "phase:1,deny,log"\n${rule(1, 'phase:1,block')}${rule(2, 'phase:1,pass')}${rule(3, 'phase:2')}`
  t.deepEqual(compile(text).rules.match(/id:\d(?=.*deny)/g), ['id:1'])
})

test('bug: rules that can never block get a warning', (t) => {
  for (const [line, cause] of [
    ['SecDefaultAction "phase:1,redirect:/"', 'does not support'],
    ['SecRule ARGS "@streq a" "id:1,phase:2,block"', 'use "deny"'],
    ['SecRule ARGS "@streq a" "id:1,phase:4,deny"', 'responses are not inspected'],
    ['SecRule ARGS_POST "@streq a" "id:1,phase:1,deny"', 'empty in phase 1'],
    ['SecRule REMOTE_ADDR "@rbl a.example" "id:1,deny"', '@rbl is not available'],
    ['SecAction "id:1,pass,skipAfter:END"', 'no SecMarker'],
  ] as const)
    t.regex(compile(`\n${line}`).warnings[0]!.text, new RegExp(`^rules/a.conf, line 2: .*${cause}`))
})

test('bug: an exclusion path with a wildcard is refused', (t) => {
  const waf = { exclusions: [{ rule: 1, path: '/api/*' }] }
  const routes = [{ name: 'all', respond: { status: 204 } }]
  const stored = validateDocument({
    haechi: 1,
    listeners: [{ name: 'web', address: '127.0.0.1', port: 80, routes, waf }],
  })
  if (!stored.ok) return t.fail('a stored document must stay valid')
  t.like(submissionErrors(revisionOf(stored.document)), [{ field: '/listeners/0/waf/exclusions/0/path' }])
  t.deepEqual(submissionErrors(revisionOf(stored.document), revisionOf(stored.document)), [])
})

test('a report is found by its marker, whatever else the log line says', (t) => {
  t.deepEqual(readReport('k7', '[id "1"] [msg "k7A42k7VARGS:ak7VARGS:bk7Z"]'), { id: 42, values: ['ARGS:a', 'ARGS:b'] })
  t.is(readReport('k7', '[id "1"] [msg "x"]'), undefined)
})

test('an exclusion applies to its path and below, but not through dot segments', (t) => {
  for (const path of ['/a', '/a/', '/a/b.c']) t.true(appliesTo('/a', path), path)
  for (const path of ['/ab', '/', '/a/../b', '/a/%2E%2e/b', '/a/%252e%252e/b']) t.false(appliesTo('/a', path), path)
})

test('the path of an exclusion matches in canonical form', (t) => {
  for (const prefix of ['/café/a:b', '/caf%c3%a9/a%3Ab', '/caf%C3%A9/%61:b'])
    for (const path of ['/caf%C3%A9/a:b', '/caf%c3%a9/a%3ab/c', '/%63af%C3%A9//a:b'])
      t.true(appliesTo(prefix, path), `${prefix} ${path}`)
  for (const path of ['/A', '/a%2Fb', '/a;x/b', '/a%20', '/a/..;/b']) t.false(appliesTo('/a', path), path)
})

test('a suggested exclusion has only text that the schema accepts', (t) => {
  t.deepEqual(exclusionFor(1, targetOf('ARGS:user[name]'), '/a'), { rule: 1, path: '/a', target: 'arg:user[name]' })
  t.deepEqual(exclusionFor(1, targetOf('REQUEST_URI'), '/a'), { rule: 1, path: '/a' })
  t.is(targetOf('ARGS_NAMES:{"password":"secret"}'), 'arg')
  t.is(exclusionFor(1, 'arg:a', '/a/../b'), null)
})

test('the text of an exclusion cannot become rule syntax', (t) => {
  const fieldsOf = (exclusion: object): string[] => {
    const routes = [{ name: 'all', respond: { status: 204 } }]
    const listeners = [{ name: 'web', address: '127.0.0.1', port: 80, routes, waf: { exclusions: [exclusion] } }]
    const checked = validateDocument({ haechi: 1, listeners })
    return checked.ok ? [] : checked.problems.map(({ field }) => field.replace('/listeners/0/waf/exclusions/', ''))
  }
  t.deepEqual(fieldsOf({ rule: 1, target: 'cookie:a', path: '/"a",b' }), [])
  t.deepEqual(fieldsOf({ tag: 'a,exec:b' }), ['0/tag'])
  for (const target of ['arg:a,deny', 'arg:a"', 'arg:a;b', 'arg:a\n', 'ENV:a'])
    t.deepEqual(fieldsOf({ rule: 1, target }), ['0/target'])
  t.deepEqual([{}, { rule: 1, tag: 'a' }, { rule: 1, path: '/a?b' }].flatMap(fieldsOf), ['0', '0', '0/path'])
  t.throws(() => exclusionActions({ tag: 'a,exec:b' }))
  t.false(exclusionActions({ rule: 1, path: '/secret' }).includes('secret'))
})

test('bug: a blocking rule without a phase stays in the phase of a jump before it, with a warning', (t) => {
  const rule = 'SecRule ARGS "@streq a" "id:2,deny"\nSecMarker END\n'
  const options = { marker: 'm', storeData: () => '', uploadName: '' }
  const compileText = (text: string) => compileRules(new Map([['rules/a.conf', text]]), options)
  t.regex(compileText(rule).rules, /id:2,deny,phase:2/)
  for (const jump of ['skip:1', 'skipAfter:END']) {
    const { rules, warnings } = compileText(`SecRule REQUEST_URI "@streq /" "id:1,pass,${jump}"\n${rule}`)
    t.notRegex(rules, /phase:2/)
    t.regex(warnings[0]!.text, /line 2: .*give both rules a phase/)
  }
})
