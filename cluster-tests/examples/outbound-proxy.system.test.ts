/** The example, and mistakes in it. `../interop/outbound-proxy.system.test.ts` runs its settings with a real proxy. */
import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import test from 'ava'
import { parse } from 'yaml'
import { validateDocument } from '../../node/config/validate.ts'
import { isException } from '../../node/config/values/proxy-exceptions.ts'

const { outboundProxy } = parse(
  readFileSync(join(import.meta.dirname, '../../docs/examples', 'outbound-proxy.yaml'), 'utf8'),
)

test('exceptions match whole labels, networks and loopback', (t) => {
  const direct = [
    'corp.example',
    'A.b.Corp.example.:8443',
    'a.lab.example',
    '10.1.2.3',
    '[fd00::1]',
    'localhost',
    '127.0.0.2',
    '[::1]',
  ]
  const proxied = ['notcorp.example', 'corp.example.test', '192.0.2.1', '[2001:db8::1]', '10.example']
  const exceptions = [...outboundProxy.exceptions, '*.LAB.example']
  t.deepEqual(
    [...direct, ...proxied].filter((host) => isException(new URL(`https://${host}`), exceptions)),
    direct,
  )
})

const mistakes: readonly (readonly [field: string, change: object])[] = [
  ...['http://me:hunter2@proxy:3128', 'proxy:3128', 'http://proxy', 'http://proxy:99999'].map(
    (url) => ['url', { url }] as const,
  ),
  ...['*', '10.*', '10.0.0', 'a.example,b.example', 'a.example:443', '10.0.0.1/8'].map(
    (one) => ['exceptions/0', { exceptions: [one] }] as const,
  ),
  ['user', { password: 'hunter2' }],
]
for (const [field, change] of mistakes) {
  test(`${JSON.stringify(change)} is refused, and no secret is quoted`, (t) => {
    const result = validateDocument({ haechi: 1, outboundProxy: { url: outboundProxy.url, ...change } })
    t.like(result, { problems: [{ field: `/outboundProxy/${field}` }] })
    t.notRegex(JSON.stringify(result), /hunter2/)
  })
}
