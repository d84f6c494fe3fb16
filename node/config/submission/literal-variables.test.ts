/** Variables in texts that would be sent as they are, and the dollar signs that only look like them. */
import test from 'ava'
import type { Revision } from '../revision/revision.ts'
import { revisionOf } from '../testing/revisions.ts'
import { validateInput } from '../typed.ts'
import { standaloneErrors, submissionErrors, warningsOf } from './submission.ts'

const documentWith = (site: object, rest: object = {}): object => ({
  sites: [{ name: 'shop', hosts: ['shop.test'], servers: ['192.0.2.1:80'], ...site }],
  ...rest,
})

function revisionWith(site: object, rest?: object): Revision {
  const result = validateInput(documentWith(site, rest))
  if (!result.ok) throw new Error(JSON.stringify(result.problems))
  return revisionOf(result.document)
}

const lines = (problems): string[] => problems.map(({ field, message }) => `${field}: ${message}`)
const header = (value: string, more: object = {}): object => ({
  headers: { setRequest: [{ name: 'X-A', value, ...more }] },
})
const route = (fields: object): object => ({ routes: [{ name: 'a', paths: ['/a'], ...fields }] })
const map = (fields: object): object => ({ maps: [{ name: 'm', key: '$host', ...fields }] })

for (const [what, site, error, rest] of [
  ['a variable in a header', header('$client_ip'), /setRequest\/0\/value: has "\$client_ip".* add `variables: true`/],
  ['one in braces', header('a ${header.x-id}'), /has "\$\{header\.x-id\}"/],
  ['one of nginx', header('$remote_addr'), /write "\$client_ip" and add `variables: true`/],
  ['a header as nginx names it', header('$http_user_agent'), /write "\$\{header\.user-agent\}"/],
  ['an unknown name, which is not quoted', header('abc$clientip'), /value: has "\$" before a name(?!.*clientip)/],
  ['the header of a path', { paths: [{ path: '/a', ...header('$host') }] }, /^\/sites\/0\/paths\/0\/headers\//],
  ['a response header', { headers: { setResponse: [{ name: 'X-A', value: '$host' }] } }, /setResponse\/0\/value/],
  ['a fixed response', route({ respond: { body: 'You are $remote_addr' } }), /respond\/body: .*"\$client_ip"/],
  ['its headers', route({ respond: { headers: [{ name: 'A', value: '$host' }] } }), /in `headers.setResponse`/],
  ['an error page', { errorPages: [{ statuses: [502], body: 'Error $status' }] }, /body: has "\$status"/],
  ['the path of a redirect', route({ redirect: { path: '/b$request_uri' } }), /redirect\/path: .* use `location`/],
  ['the prefix of a rewrite', route({ rewrite: { prefix: '/$host' } }), /rewrite\/prefix: .*`target`/],
  ['the header of a check', { healthCheck: { headers: [{ name: 'A', value: '$host' }] } }, /write the value itself/],
  ['the path of a cookie', { rewriteResponse: { cookiePath: [{ from: '/', to: '/$host' }] } }, /cookiePath\/0\/to/],
  ['the value of a map', {}, /entries\/0\/value: has "\$path"/, map({ entries: [{ exact: 'a', value: '$path' }] })],
] as [string, object, RegExp, object?][])
  test(`refused: ${what}`, (t) => {
    const revision = revisionWith(site, rest)
    const errors = lines(submissionErrors(revision))
    t.is(errors.length, 1, errors.join('\n'))
    t.regex(errors[0]!, error)
    t.deepEqual(lines(standaloneErrors(revision)), errors)
  })

for (const [what, site, rest] of [
  ['a variable that is turned on', header('$client_ip', { variables: true })],
  ['a text that is marked as literal', header('$client_ip', { variables: false })],
  ['a price', header('US$5, or 4 $')],
  ['two dollar signs', header('pa$$word')],
  ['a script in a page', { errorPages: [{ statuses: [502], body: '<script>$("a"); $menu; `${x}`</script>' }] }],
  ['a name of OData', route({ rewrite: { prefix: '/odata/$metadata' } })],
  ['a map with variables', {}, map({ variables: true, entries: [{ exact: 'a', value: '$path' }] })],
] as [string, object, object?][])
  test(`accepted: ${what}`, (t) => t.deepEqual(submissionErrors(revisionWith(site, rest)), []))

test('a variable of nginx is refused with its counterpart also where variables are on', (t) => {
  t.like(validateInput(documentWith(header('$remote_addr', { variables: true }))), {
    problems: [{ message: 'has the unknown variable "$remote_addr", which is from nginx; write "$client_ip"' }],
  })
})

test('a stored text is a warning, and blocks only a further use', (t) => {
  const stored = revisionWith(header('$host'))
  t.regex(lines(warningsOf(stored)).join(), /has "\$host"/)
  t.deepEqual(submissionErrors(revisionWith({ ...header('$host'), name: 'store' }), stored), [])
  const twice = revisionWith({ ...header('$host'), paths: [{ path: '/a', ...header('$host') }] })
  t.not(submissionErrors(twice, stored).length, 0)
})
