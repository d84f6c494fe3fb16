/** Which responses may be stored, and for how many seconds they are fresh and usable stale. */
import test from 'ava'
import { lifetimeOf } from './freshness.ts'

const wallMs = Date.parse('2026-11-24T12:00:00Z')
const date = (seconds) => new Date(wallMs + 1000 * seconds).toUTCString()
const control = (value) => `cache-control: ${value}`
const fresh = control('max-age=60')
const etag = 'etag: "1"'
const ttl = (ms, override) => ({ ttl: [{ statuses: [[200, 203]], ms, override }] })

/** The end of freshness, of `stale-while-revalidate` and of `stale-if-error`. */
function secondsOf(lines, { status = 200, authenticated = false, requestMs = 0, ...rules } = {}) {
  const fields = lines.map((line) => ({ name: line.split(': ')[0], value: line.slice(line.indexOf(': ') + 2) }))
  const lifetime = lifetimeOf(
    { status, fields, authenticated, requestMs, responseMs: 0, wallMs },
    { ttl: [], staleWhileRevalidateMs: 5000, staleIfErrorMs: 7000, ...rules },
  )
  return lifetime && [lifetime.freshUntil, lifetime.revalidateUntil, lifetime.errorUntil].map((ms) => ms / 1000)
}

for (const [title, lines, more] of [
  ...['private', 'PRIVATE', 'private="a, b"', 'no-store', 'public, private', 'private, must-understand'].map(
    (value) => [value, [control(`max-age=60, ${value}`)]],
  ),
  ['private in a second line', [fresh, control('private')]],
  ['CDN-Cache-Control: no-store', [fresh, 'cdn-cache-control: no-store']],
  ['private beside an invalid CDN-Cache-Control', [control('private'), 'cdn-cache-control: max-age=x']],
  ['private beside an empty CDN-Cache-Control', [control('private'), 'cdn-cache-control: ']],
  ['Set-Cookie', [control('public, s-maxage=60'), 'set-cookie: a=b']],
  ['an event stream', [fresh, 'content-type: Text/Event-Stream; charset=utf-8']],
  ['must-understand and an unknown status', [control('max-age=60, must-understand')], { status: 299 }],
  ...[206, 304, 401, 407, 412, 416, 417, 421, 431].map((status) => [`status ${status}`, [fresh], { status }]),
  ...[302, 403, 500].map((status) => [`status ${status} and no lifetime`, [], { status }]),
  ...['max-age=60', 'max-age=60, must-revalidate'].map((value) => [
    `${value} for an authenticated request`,
    [control(value)],
    { authenticated: true },
  ]),
  ['public=?0 for an authenticated request', ['cdn-cache-control: max-age=60, public=?0'], { authenticated: true }],
])
  test(`a response with ${title} is not stored, even with a rule that overrides`, (t) => {
    t.is(secondsOf([...lines, etag], more), undefined)
    t.is(secondsOf([...lines, etag], { ...ttl(60_000, true), ...more }), undefined)
  })

const stale = (seconds) => [seconds, seconds + 5, seconds + 7]
const strict = (seconds) => [seconds, seconds, seconds]
for (const [title, lines, expected, more] of [
  ['max-age', [fresh], stale(60)],
  ['the first of two max-age', [control('max-age=60, max-age=600')], stale(60)],
  ['s-maxage before max-age', [control('max-age=600, s-maxage=60')], strict(60)],
  ['s-maxage for an authenticated request', [control('s-maxage=60')], strict(60), { authenticated: true }],
  ['public for an authenticated request', [control('public, max-age=60')], stale(60), { authenticated: true }],
  ['public inside a quoted string', [control('max-age=60, a="b, public, c"')], undefined, { authenticated: true }],
  ['CDN-Cache-Control before Cache-Control', [control('max-age=600'), 'cdn-cache-control: max-age=60'], stale(60)],
  ['max-age before Expires', [fresh, `expires: ${date(600)}`], stale(60)],
  ['Expires, counted from Date', [`date: ${date(100)}`, `expires: ${date(160)}`], stale(60)],
  ['an invalid Expires', ['expires: 0', etag], strict(0), ttl(60_000, false)],
  ['an invalid max-age', [control('max-age=60s'), etag], strict(0), ttl(60_000, false)],
  ['max-age=0 without a validator', [control('max-age=0')], undefined],
  ['Age', [fresh, 'age: 20'], stale(40)],
  ['Age and a slow response', [fresh, 'age: 20'], stale(37), { requestMs: -3000 }],
  ['an old Date', [fresh, `date: ${date(-21)}`], stale(40)],
  ['no-cache', [control('max-age=60, no-cache, stale-if-error=9'), etag], strict(0), ttl(60_000, true)],
  ['must-revalidate', [control('max-age=60, must-revalidate, stale-while-revalidate=9')], strict(60)],
  ['proxy-revalidate', [control('max-age=60, proxy-revalidate')], strict(60)],
  ['its own stale times', [control('max-age=60, stale-while-revalidate=1, stale-if-error=2')], [60, 61, 62]],
  ['a rule', [], stale(9), { ...ttl(9000, false), status: 203 }],
  ['a rule for other statuses', [], undefined, { ...ttl(9000, false), status: 204 }],
  ['max-age before a rule', [fresh], stale(60), ttl(9000, false)],
  ['a rule that overrides', [fresh], stale(9), ttl(9000, true)],
  ['a rule of 0 s', [fresh, etag], undefined, ttl(0, true)],
])
  test(`the lifetime with ${title}`, (t) => void t.deepEqual(secondsOf(lines, more), expected))
