import test from 'ava'
import { validateDocument } from '../../../config/validate.ts'
import { FakeProxy } from '../testing/fake-transport.ts'
import { explainRequest } from './explain-filters.ts'
import { explainRoute } from './explain.ts'
import { revisionOf } from '../../../config/testing/revisions.ts'

const checked = validateDocument({
  haechi: 1,
  pools: [{ name: 'web', healthCheck: { type: 'none' }, members: [{ name: 'm', address: '192.0.2.10', port: 80 }] }],
  sites: [{ name: 'shop', hosts: ['a.test'], paths: [{ path: '/secret', deny: true }] }],
  listeners: [
    {
      name: 'web',
      address: '127.0.0.1',
      port: 80,
      pool: 'web',
      compression: {},
      rules: [
        { description: 'Strip', setPath: { regex: '^/app(/.*)', value: '$1' } },
        { paths: ['/admin'], respond: { status: 403 } },
        { paths: ['/moved'], redirect: { prefix: '/new' } },
      ],
      responseRules: [
        { statuses: ['410'], redirect: { location: '/search$path' } },
        { paths: ['/other'], removeHeader: 'Server' },
        { setHeader: { name: 'X-Token', value: 'not shown' } },
      ],
      routes: [
        {
          name: 'old',
          paths: ['/old'],
          pool: 'web',
          rules: [{ setPath: { regex: '^/old(/.*)', value: '$1' }, next: 'reroute' }],
        },
        {
          name: 'api',
          paths: ['/api'],
          pool: 'web',
          rules: [{ setPath: { regex: '^/api(/.*)', value: '$1' } }, { setHeader: { name: 'Host', value: 'inner' } }],
        },
        { name: 'gone', paths: ['/gone'], respond: { status: 410 } },
      ],
    },
  ],
})
if (!checked.ok) throw new Error(JSON.stringify(checked.problems))
const { document } = checked
const listener = document.listeners[0]!
const source = '192.0.2.1'
const explain = (target: string) =>
  explainRoute(revisionOf(document), listener, { method: 'GET', target, host: 'a.test', headers: [], source })

test('the tester lists the rules that apply in order, without header values', (t) => {
  t.deepEqual(
    explain('/app/old/api/x?q').rules!.map(
      (rule) => `${rule.route}/${rule.list}/${rule.index} ${rule.result}${rule.conditional ? ' maybe' : ''}`,
    ),
    [
      '/rules/0 /old/api/x?q',
      'old/rules/0 /api/x?q',
      'api/rules/0 /x?q',
      'api/rules/1 Host',
      '/responseRules/0 302 maybe',
      '/responseRules/2 X-Token',
    ],
  )
})

test('a rule that refuses another reading is listed, and ends the filters', async (t) => {
  const question = { method: 'GET', target: '/admin;x', host: 'a.test', headers: [], source }
  const { filters } = await explainRequest(revisionOf(document), listener, question)
  t.deepEqual(
    filters.map(({ field }) => field),
    ['/listeners/0/rules/1/respond'],
  )
})

test('the tester predicts what the client or the member gets after rules', (t) => {
  const proxy = new FakeProxy(document)
  for (const prefix of ['', '/app', '/app/old', '/api', '/old/api', '/old'.repeat(10), '/old'.repeat(11)]) {
    for (const rest of ['/x?q', '//x%2Fy', '/admin', '/admin;x', '/secret', '/moved/x', '/gone', '/../x']) {
      const { status, location, target, memberHost } = explain(prefix + rest)
      const client = proxy.client()
      client.receives(`GET ${prefix}${rest} HTTP/1.1\r\nHost: a.test\r\n\r\n`)
      const { sent: written } = client
      t.deepEqual(
        [status, location],
        [Number(written.slice(9, 12)), /Location: (.*)/.exec(written)?.[1] ?? ''],
        prefix + rest,
      )
      if (status > 0) continue
      proxy.last.connects()
      t.true(proxy.last.sent.startsWith(`GET ${target} HTTP/1.1\r\nHost: ${memberHost}\r\n`), prefix + rest)
    }
  }
})
