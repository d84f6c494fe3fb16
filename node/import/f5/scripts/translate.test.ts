/**
 * Tests which iRules lock a virtual server, and that a rule's text never becomes code. `tclsh.long.test.ts` checks the
 * behaviour of translations.
 */
import { runInNewContext } from 'node:vm'
import test from 'ava'
import { quote } from './values/code.ts'
import { translate } from './testing/site.ts'

const onRequest = (body: string): string => `when HTTP_REQUEST {\n${body}\n}`

test('an untranslated command is reported with its line, and there is no script', (t) => {
  for (const [body, command] of Object.entries({
    'table set key hunter2': 'table set',
    'catch { ACCESS::disable }': 'ACCESS::disable',
    'log local0. [table incr a]': 'table incr',
    'eval [HTTP::uri]': 'eval',
    'expr [HTTP::uri]': 'expr',
    'if [HTTP::uri] { drop }': 'if',
    'pool missing': 'pool',
    'pool [HTTP::host]': 'pool',
    'class match a equals missing': 'class match',
    'set static::count 1': 'set',
    'if { $static::elsewhere } { drop }': 'if',
    'if { [info exists seen] } { drop }; set seen 1': 'info exists',
    'if { [HTTP::header X-Forwarded-For] eq "a" } { drop }': 'HTTP::header',
    'if { [HTTP::uri] contains "관리" } { drop }': 'if',
    'HTTP::header sanitize': 'HTTP::header',
    'HTTP::header remove Content-Length': 'HTTP::header remove',
    'HTTP::cookie encrypt id hunter2': 'HTTP::cookie',
    'regexp {\\madmin} [HTTP::uri]': 'regexp',
    'catch { return }': 'return',
    'array set a {k v}; if { [info exists a] } { drop }': 'info exists',
    'node 192.0.2.9 80': 'node',
    'STREAM::expression @a@b@': 'STREAM::expression',
    'clock format 0 -format %Q': 'clock format',
    'toString a': 'toString',
  })) {
    const { source, problems } = translate(onRequest(body))
    t.is(source, undefined, body)
    t.like(problems[0], { rule: '/Common/rule', line: 2, command }, body)
    t.notRegex(JSON.stringify(problems), /hunter2/)
  }
  t.like(translate('\nwhen LB_FAILED { drop }').problems, [{ line: 2, command: 'when LB_FAILED' }])
})

test('line numbers count continuations and CRLF', (t) => {
  t.like(translate(onRequest('if { 1 && \\\r\n 1 } {\r\n switch a {\n a {\n node b } } }')).problems, [{ line: 6 }])
})

test("a BIG-IP's brace placements and comments in switch are accepted", (t) => {
  const { source } = translate(
    'when HTTP_REQUEST\n{ if {0}{ pool api }\n# why\nelseif {1}\n{ switch a {\n# the first\na { pool static } } }else{ drop } }',
  )
  t.regex(source ?? '', /usePool\('api'\).*else if.*usePool\('static'\).*else \{\s+flow.isRefused/s)
})

test('deep nesting and long chains lock the virtual server', (t) => {
  for (const body of [
    '['.repeat(9000),
    `set a ${'$a('.repeat(9000)}`,
    `expr {${'('.repeat(9000)}}`,
    `expr {${'!'.repeat(9000)}1}`,
    `expr {${'1+'.repeat(9000)}1}`,
    'if 1 {'.repeat(200) + '}'.repeat(200),
  ])
    t.regex(translate(onRequest(body)).problems[0]!.message.text, /more than \d+/)
})

test('a truncated iRule locks the virtual server', (t) => {
  const text = onRequest('if { [HTTP::uri] eq "/$a(b)" } { drop }')
  for (let end = 1; end < text.length; end++) t.not(translate(text.slice(0, end)).problems.length, 0)
})

test('names and texts appear only inside string literals', (t) => {
  const text = "'MARK\\'MARK\nMARK\rMARK*/MARK`${MARK}`"
  const { source = '' } = translate(
    onRequest(`set {${text}} {${text}}; regexp {/'MARK} a; switch -glob a {{${text}} {log {${text}\u2028MARK}}}`),
    `${text}\u2028MARK`,
  )
  t.regex(source, /^[\n -~]*MARK[\n -~]*$/)
  t.notRegex(source.replaceAll(/'(?:\\.|[^'\\\n])*'/g, ''), /MARK/)
  t.is(runInNewContext(quote(`${text}\u2028한`)), `${text}\u2028한`)
})

test('a script names its rule and lines, and has only the helpers that it uses', (t) => {
  const { source = '' } = translate(onRequest('if { [HTTP::uri] starts_with "/api" } { pool api }'))
  t.true(source.startsWith("// iRule '/Common/rule', line 1: when HTTP_REQUEST"))
  t.true(source.includes("if (request.target.startsWith('/api')) { // line 2"))
  t.true(source.length < 1200)
})

test('node selects a member of the default pool', (t) => {
  t.regex(translate(onRequest('node 192.0.2.3 80')).source ?? '', /usePool\('web', 'one'\)/)
})

test('a decision by local time locks if the time zone is unknown', (t) => {
  const rule = onRequest('if { [clock format [clock seconds] -format %u] > 5 } { drop }')
  for (const timeZone of [undefined, 'Nowhere'])
    t.like(translate(rule, undefined, { timeZone }).problems, [{ command: 'clock format' }])
})

test('an ambiguous or malformed stream expression locks', (t) => {
  for (const text of ['@a@b', '@a@b@ @ab@c@', '@a|ab@c@', '@(a)@b@', '@a*@b@', '@^a@b@']) {
    const { problems } = translate(`when HTTP_RESPONSE { HTTP::header Content-Type; STREAM::expression {${text}} }`)
    t.like(problems, [{ command: 'STREAM::expression' }], text)
  }
})

test('ifile get is translated only in a response, and only if the file is available', (t) => {
  const site = { ifile: (): string => 'Back soon' }
  const rule = onRequest('HTTP::respond 503 content [ifile get page]')
  t.regex(translate(rule, undefined, site).source ?? '', /httpRespond\(503, 'Back soon'/)
  t.like(translate(rule).problems, [{ command: 'ifile get' }])
  t.like(translate(onRequest('set a [ifile get page]'), undefined, site).problems, [{ command: 'ifile get' }])
})
