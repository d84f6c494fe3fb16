/** The settings of HAProxy, nginx and keepalived that keep the client's address become `transparent` of listeners. */
import test from 'ava'
import type { ConfigurationDocument } from '../config/schema/document.ts'
import { noFiles } from './draft/files.ts'
import { convert } from './import.ts'

/** @returns whether the first listener is transparent, and the lines that were skipped */
function imported(format: 'haproxy' | 'nginx' | 'keepalived', text: string): [boolean, ...string[]] {
  const result = convert(text, format, noFiles)
  if (typeof result === 'string' || result.problems.length > 0) throw new Error(JSON.stringify(result))
  const skipped = result.notes.filter(({ kind }) => kind === 'skipped').map((note) => note.text)
  return [(result.document as ConfigurationDocument).listeners[0]!.transparent === true, ...skipped]
}

test('HAProxy: usesrc in a section, its defaults or every server makes the listener transparent', (t) => {
  const source = 'source 0.0.0.0 usesrc clientip'
  const listen = (lines: string, defaults = ''): ReturnType<typeof imported> =>
    imported('haproxy', `defaults\n${defaults}\nlisten f\nbind :80\n${lines}\n`)
  const [a, b] = ['server a 10.0.0.1:80', 'server b 10.0.0.2:80']
  t.deepEqual(listen(`${source}\n${a}`), [true])
  t.deepEqual(listen(a, 'source 0.0.0.0 usesrc client'), [true])
  t.deepEqual(listen(`${a} ${source}\n${b} ${source}`), [true])
  t.deepEqual(listen(`${a} ${source}\n${b}`), [false, `${a} ${source}`])
  t.deepEqual(listen(`source 10.0.0.9\n${a}`, source), [false])
  t.deepEqual(listen(`${source}\n${a} source 10.0.0.9`), [false])
  t.false(listen(`source 0.0.0.0 usesrc hdr_ip(x-forwarded-for)\n${a}`)[0])
})

test('nginx: a listener is transparent if proxy_bind applies to every proxy_pass', (t) => {
  const bind = 'proxy_bind $remote_addr transparent;'
  const pass = 'proxy_pass http://10.0.0.1;'
  const http = (outer: string, inner: string): ReturnType<typeof imported> =>
    imported('nginx', `http {\n${outer}\nserver {\nlocation / {\n${inner}\n${pass}\n}\nlocation /b { ${pass} }\n}\n}`)
  t.deepEqual(http(bind, ''), [true])
  t.like(http('', bind), { 0: false, length: 2 })
  t.like(http(bind, 'proxy_bind off;'), { 0: false, length: 2 })
  t.like(http('proxy_bind $server_addr;', ''), { 0: false, length: 2 })
  t.deepEqual(imported('nginx', `stream { server { listen 53 udp; ${bind} proxy_pass 10.0.0.1:53; } }`), [true])
})

test('keepalived: NAT keeps the client address', (t) => {
  const server = (method: string): string =>
    `virtual_server 192.0.2.10 80 {\n${method}\nreal_server 10.0.0.1 80 {\n}\n}\n`
  t.deepEqual(imported('keepalived', server('lb_kind NAT')), [true])
  t.deepEqual(imported('keepalived', server('lb_kind DR')), [false])
})
