import test from 'ava'
import { listenerSecretOpener } from './listener-secrets.ts'
import { FakeProxy } from '../proxy/testing/fake-transport.ts'

const sealed = (text: string): string => `sealed:${Buffer.from(text).toString('base64url')}`
const sealer = { open: (_purpose: string, bytes: Buffer) => (bytes.toString() === 'foreign' ? undefined : bytes) }
/** Stands for a schema in which the field `key` of a listener is a secret. */
const mapKeys = ({ listeners }, change) => ({ listeners: listeners.map(({ key }) => ({ key: change(key, 'key') })) })

test('the secrets of listeners are opened once, and all others stay sealed', (t) => {
  const document = { listeners: [{ key: sealed('one') }], bgp: { neighbors: [{ password: sealed('two') }] } }
  const open = listenerSecretOpener(sealer, () => t.fail(), mapKeys)
  t.deepEqual(open(document), { ...document, listeners: [{ key: 'one' }] })
  t.is(open({ ...document }).listeners, open(document).listeners)
  t.is(listenerSecretOpener(sealer, () => t.fail())(document), document)
})

test('a secret that cannot be opened is logged and replaced with a random value', (t) => {
  const levels: string[] = []
  const open = listenerSecretOpener(sealer, (level) => levels.push(level), mapKeys)
  const [first, second] = open({ listeners: [{ key: sealed('foreign') }, { key: sealed('foreign') }] }).listeners
  t.regex(first.key, /^[\w-]{43}$/)
  t.not(first.key, second.key)
  t.deepEqual(levels, ['error', 'error'])
})

test('the sealed header values of a site and its path reach the member in clear', (t) => {
  const headersWith = (name: string) => ({ setRequest: [{ name, secret: sealed(`key ${name}`) }] })
  const document = {
    haechi: 1,
    pools: [{ name: 'web', members: [{ name: 'a', address: '192.0.2.10', port: 80 }] }],
    listeners: [{ name: 'web', address: '127.0.0.1', port: 80, pool: 'web' }],
    sites: [{ name: 'a', hosts: ['a'], headers: headersWith('A'), paths: [{ path: '/b', headers: headersWith('B') }] }],
  }
  const proxy = new FakeProxy(listenerSecretOpener(sealer, () => t.fail())(document))
  proxy.client().receives('GET /b HTTP/1.1\r\nHost: a\r\n\r\n')
  proxy.last.connects()
  t.regex(proxy.last.sent, /A: key A\r\nB: key B\r\n/)
})
