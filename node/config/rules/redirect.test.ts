/** Tests that a redirect to the listener's own port with another scheme is refused. */
import test from 'ava'
import { validateDocument } from '../validate.ts'

function problems(routes: readonly object[], listener: object = {}): string[] {
  const result = validateDocument({
    pools: [{ name: 'web', members: [] }],
    listeners: [
      {
        name: 'front',
        address: '127.0.0.1',
        port: 80,
        pool: 'web',
        routes: routes.map((route, i) => ({ name: `r${i}`, ...route })),
        ...listener,
      },
    ],
  })
  return result.ok
    ? []
    : result.problems.map(
        ({ field, message }) => `${field.replace('/listeners/0', '').replace('/routes/', '')}: ${message}`,
      )
}
const https = { protocol: 'https', port: 443, tls: { certificates: ['a'] } }

for (const [what, routes, listener, expected] of [
  [
    'of a listener to its own port',
    [],
    { redirectToHttps: 80 },
    /^\/redirectToHttps: 80 is the port of this listener itself/,
  ],
  [
    'of an https listener to its own port',
    [],
    { ...https, redirectToHttps: 443 },
    /^\/redirectToHttps: 443 is the port/,
  ],
  [
    'of a listener to a port of its range',
    [],
    { portEnd: 90, redirectToHttps: 85 },
    /^\/redirectToHttps: 85 is the port/,
  ],
  [
    'to https where http is spoken',
    [{ redirect: { scheme: 'https', port: 80 } }],
    {},
    /^0\/redirect\/port: 80 is the port of this listener itself, which uses http/,
  ],
] as [string, object[], object, RegExp][]) {
  test(`refused: ${what}`, (t) => {
    const found = problems(routes, listener)
    t.is(found.length, 1, found.join('\n'))
    t.regex(found[0] ?? '', expected)
  })
}

for (const [what, routes, listener] of [
  ['to https', [{ redirect: { scheme: 'https' } }], {}],
  ['everything to https', [], { redirectToHttps: 443 }],
] as [string, object[], object][]) {
  test(`accepted: ${what}`, (t) => t.deepEqual(problems(routes, listener), []))
}
