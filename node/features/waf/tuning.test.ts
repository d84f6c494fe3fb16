/** Profiles, free text and files: their validation, and that a request cannot widen them. */
import test from 'ava'
import { submissionErrors } from '../../config/submission/submission.ts'
import { validateDocument } from '../../config/validate.ts'
import { requestMatcher } from './allowances.ts'
import { endsInspection } from './inspection.ts'
import { fieldMatcher, pathMatcher } from './patterns.ts'
import { covers } from './review/merge.ts'
import { withoutFreeText } from './service/engine/free-text.ts'
import { refererMask } from './service/engine/referer.ts'
import { withoutSignInValues } from './service/engine/sign-in.ts'
import { compileRules } from './service/rules/compile.ts'
import { missingProfile, profileAction } from './service/rules/rule-set-profiles.ts'
import { revisionOf } from '../../config/testing/revisions.ts'

const fields = ['arg:a', 'arg:b[*]', 'arg:json.list.*.a', 'cookie:a', 'header:X-Note'].map(fieldMatcher)

function masked(name: string, value: string, body = ''): { header: string; body: string } {
  const request = { id: '', client: '', method: 'POST', target: '/', version: '1.1', body: Buffer.from(body) }
  const result = withoutFreeText({ ...request, headers: [[name, value]] }, (field) => fields.some((is) => is(field)))
  return { header: result.headers[0]![1], body: result.body.toString() }
}
const maskedBody = (type: string, body: string): string => masked('content-type', type, body).body

test('* in a path pattern is one segment for every member', (t) => {
  const matches = pathMatcher({ pathPattern: '/a/*/b' })
  for (const path of ['/a/1/b', '/a/caf%C3%A9/b/c', '/%61//1/b']) t.true(matches(path), path)
  for (const segment of ['', '.', '%2e', '..', '1/2', '1%2f2', '1%5c2', '1;', '1%3b', '1%3f', '1#', '1%00', '%252f'])
    t.false(matches(`/a/${segment}/b`), segment)
  t.false(matches('/a/1/bc') || pathMatcher({ path: '/a/*' })('/a/1'))
})

test('bug: * does not match a script that would get the rest of the pattern as PATH_INFO', (t) => {
  const scope = { pathPattern: '/*/upload/*' }
  for (const script of ['login.php', 'login.ph%70', 'Login.ASPX']) t.false(pathMatcher(scope)(`/${script}/upload/1`))
  t.true(pathMatcher(scope)('/chart.js/upload/a.php'))
  t.false(covers(scope, { path: '/login.php/upload/1' }))
})

test('bug: a stored path with a literal * hides no proposal', (t) => {
  t.false(covers({ rule: 1, path: '/a/*' }, { rule: 1, pathPattern: '/a/*' }))
})

test('an exclusion with a method and a content type holds for no other request', (t) => {
  const holds = (contentType: string, type: string, method = 'PUT'): boolean =>
    requestMatcher({ method: 'PUT', contentType }, {})({ method, type, host: '', path: '/', query: '', hasBody: true })
  t.true(holds('text/calendar', 'Text/Calendar; charset=utf-8') && holds('image/*', 'image/png') && holds('none', ''))
  for (const type of ['', 'text/calendars', 'text/calendar, application/json', 'text/calendar; a=application/json'])
    t.false(holds('text/calendar', type), type)
  t.false(holds('text/calendar', 'text/calendar', 'POST') || holds('none', 'none'))
})

test('files end the inspection of a path only if they can be forms', (t) => {
  const scopes = [{}, { contentType: 'application/*' }, { method: 'PUT' }, { contentType: 'image/*' }]
  t.deepEqual(
    scopes.map((scope) => endsInspection({ files: true, ...scope })),
    [true, true, false, false],
  )
})

test('* in a field name is one index or id', (t) => {
  const matches = fieldMatcher('arg:json.*.a')
  for (const id of ['array_3', '12', '0b5e1f3c-77aa']) t.true(matches(`arg:json.${id}.a`), id)
  for (const id of ['', 'password', '1.2', '1.a', "12345678'"]) t.false(matches(`arg:json.${id}.a`), id)
})

test('free text in forms and headers is replaced, but not what could be another field', (t) => {
  t.is(maskedBody('', 'a=1&c=1&%61=2;3&b%5B7%5D=4&a=1;c=2'), 'a=x&c=1&%61=x&b%5B7%5D=x&a=x;c=2')
  for (const body of ['A=1&a%00=1&a[]=1&+a=1&c=a=1', '{"c":"&a=","d":"1"}', '<c>&a=</c>'])
    t.is(maskedBody('', body), body)
  for (const type of ['text/plain', 'application/json']) t.is(maskedBody(type, 'a=1'), 'a=1')
  t.is(masked('cookie', 'c=1; a=2; a=3, c=4').header, 'c=1; a=x; a=x, c=4')
  t.is(masked('x-note', '1').header, 'x')
})

test("bug: free text in a page's query is also replaced in Referer, but nothing else there", (t) => {
  const mask = refererMask([{ freeText: 'arg:q', path: '/find' }])
  const seen = (url: string): string => mask([['referer', `https://${url}`]], 'a.test:81')[0]![1].slice(8)
  t.is(seen('a.test:81/find?q=%3Cb%3E+1&r=%3C'), 'a.test:81/find?q=x&r=%3C')
  t.is(seen('b.test/find?q=1'), 'b.test/find?q=1')
  for (const rest of ['other?q=1', 'find?q=<b>', "find?q=1'", 'find?q={a}', 'find?r=?q=1'])
    t.is(seen(`a.test:81/${rest}`), `a.test:81/${rest}`)
})

test('free text in JSON is replaced only in strings with the name, also if the body is cut off', (t) => {
  const body = (text: string): string => `{"a":"1","list":[[],{"a":"${text}","c":"a","a":{"a":"1"}},{"a":"${text}`
  t.is(maskedBody('application/json', body('\\",\\\\')), body('x'))
  t.is(maskedBody('application/x-www-form-urlencoded+json', body('1')), body('1'))
})

test('free text in a multipart form is replaced only in a part with one name and a clear end', (t) => {
  const type = 'multipart/form-data; boundary=b'
  const part = (name: string, text: string): string =>
    `--b\r\nContent-Disposition: form-data; name="${name}"\r\n\r\n${text}\r\n`
  t.is(maskedBody(type, `${part('c', '')}${part('a', '1')}--b--`), `${part('c', '')}${part('a', 'x')}--b--`)
  for (const body of [part('a"; name="c', '1'), part('c', `1${part('a', '1')}`), part('c', part('a', '1'))])
    t.is(maskedBody(type, `${body}--b--`), `${body}--b--`)
})

test('bug: a password with # is hidden from the rules, but not if it could leave a string or is in another field', (t) => {
  const seen = (body: string, type = 'x-www-form-urlencoded'): string => {
    const request = { target: '/', headers: [['content-type', `application/${type}`]], body: Buffer.from(body) }
    return withoutSignInValues(request).body.toString()
  }
  t.is(
    seen('u=a%21%40%23&_pass=a%21%40%23&user%5Bpassword%5D=a!%40%23%24%25'),
    'u=a%21%40%23&_pass=x&user%5Bpassword%5D=x',
  )
  t.is(seen('{"newPassword":"a!@#$%^&*()"}', 'json'), '{"newPassword":"x"}')
  for (const value of [
    'a%27%23',
    'a%2527%23',
    '1+or+1%23',
    'a%5C%23',
    '%23%3Bid',
    '%23%25%26id',
    '%23%3Cb%3E',
    '../%23',
  ])
    t.is(seen(`password=${value}`), `password=${value}`)
  for (const name of ['bypass', 'pass_id', 'p']) t.is(seen(`${name}=1%23`), `${name}=1%23`)
})

test('an exclusion that could not work is refused with its field', (t) => {
  for (const [exclusion, field] of [
    [{ files: false }, '0'],
    [{ files: true, profile: 'git' }, '0'],
    [{ files: true, maxInspectedBytes: 2 ** 20 }, '0'],
    [{ files: true, method: 'put' }, '0/method'],
    [{ files: true, contentType: 'text/plain; charset=utf-8' }, '0/contentType'],
    [{ profile: 'wordpres' }, '0/profile'],
    [{ profile: 'git', target: 'arg' }, '0/target'],
    [{ freeText: 'header:Content-Type' }, '0/freeText'],
    [{ freeText: 'arg:*-*' }, '0/freeText'],
    [{ files: true, pathPattern: '/*.zip' }, '0/pathPattern'],
    [{ files: true, path: '/100%25' }, '0/path'],
    [{ rule: 1, pathPattern: '/*/a..b' }, '0/pathPattern'],
    [{ files: true, path: '/a', pathPattern: '/*' }, '0/pathPattern'],
  ] as const) {
    const routes = [{ name: 'all', respond: { status: 204 } }]
    const listeners = [{ name: 'web', address: '127.0.0.1', port: 80, routes, waf: { exclusions: [exclusion] } }]
    const checked = validateDocument({ haechi: 1, listeners })
    t.like(checked.ok ? submissionErrors(revisionOf(checked.document)) : checked.problems, [
      { field: `/listeners/0/waf/exclusions/${field}` },
    ])
  }
})

test('a profile that an uploaded rule set lacks is reported with those that it has', (t) => {
  const files = new Map([
    ['plugins/blog-rule-exclusions-before.conf', ''],
    ['rules/a.conf', 'SecRule &TX:crs_exclusions_wiki "@eq 0" "id:1,phase:1,pass"'],
  ])
  const compiled = compileRules(files, { marker: 'm', storeData: () => '', uploadName: '' })
  t.is(missingProfile(compiled, ['blog', 'wiki'].map(profileAction)), undefined)
  t.regex(missingProfile(compiled, [profileAction('shop')])!.text, /no profile "shop".*wiki, blog/)
})
