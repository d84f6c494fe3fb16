/** Fixed source addresses in HAProxy and nginx files. */
import test from 'ava'
import type { ConfigurationDocument } from '../config/schema/document.ts'
import { noFiles } from './draft/files.ts'
import { convert } from './import.ts'

/** The source addresses of each pool, then the number of skipped lines. */
function imported(format: 'haproxy' | 'nginx', text: string): unknown[] {
  const result = convert(text, format, noFiles)
  if (typeof result === 'string' || result.problems.length > 0) throw new Error(JSON.stringify(result))
  const lists = (result.document as ConfigurationDocument).pools.map((pool) => pool.sourceAddresses?.join())
  return [...lists, result.notes.filter(({ kind }) => kind === 'skipped').length]
}

const listen = (lines: string): unknown[] => imported('haproxy', `listen f\nbind :80\n${lines}\n`)

test('HAProxy: the source of a section, or of repeated servers, becomes sourceAddresses', (t) => {
  const [a, b] = ['server a 10.0.0.1:80', 'server b 10.0.0.1:80']
  t.deepEqual(listen(`source 10.0.0.9\n${a}`), ['10.0.0.9', 0])
  t.deepEqual(listen(`source 10.0.0.9\n${a} source 10.0.0.8\n${b}`), ['10.0.0.8,10.0.0.9', 0])
  t.deepEqual(listen(`${a} source 10.0.0.8\n${b}`), [undefined, 1])
  t.deepEqual(listen(`source 10.0.0.9:999\n${a}`), [undefined, 1])
  t.deepEqual(listen('source 10.0.0.9\nserver a /run/a.sock'), [undefined, 1])
})

const http = (inner: string): unknown[] =>
  imported('nginx', `http { proxy_bind 10.0.0.9; server { location / { ${inner}; } } }`)

test('nginx: proxy_bind is inherited until it is turned off', (t) => {
  t.deepEqual(http('proxy_pass http://10.0.0.1'), ['10.0.0.9', 0])
  t.deepEqual(http('proxy_bind off; proxy_pass http://10.0.0.1'), [undefined, 0])
  t.deepEqual(http('proxy_pass http://[2001:db8::1]:80'), [undefined, 1])
  t.deepEqual(imported('nginx', 'stream { server { listen 53 udp; proxy_bind 10.0.0.9; proxy_pass 10.0.0.1:53; } }'), [
    '10.0.0.9',
    0,
  ])
})
