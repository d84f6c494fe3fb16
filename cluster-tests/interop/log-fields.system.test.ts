/** Further log fields and error pages, beside HAProxy and nginx on the files that they are imported from. */
import { execFileSync } from 'node:child_process'
import { createSocket } from 'node:dgram'
import { once } from 'node:events'
import { existsSync, readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import type { ExecutionContext } from 'ava'
import { importHaproxy } from '../../node/import/haproxy/haproxy.ts'
import { convert } from '../../node/import/import.ts'
import { Backend, Client } from '../../node/traffic/proxy/testing/proxy.ts'
import { freePort } from '../../testing/ports.ts'
import { until } from '../../testing/until.ts'
import { startHaechi } from '../lab/standalone.ts'
import { accepts, scratchDirectory, startProgram, testWith } from './programs.ts'

const get = (target: string, ...headers: string[]): string =>
  [`GET ${target} HTTP/1.1`, 'Host: a.test', 'Connection: close', ...headers, '\r\n'].join('\r\n')
const requests = [
  get('/?lang=ko', 'X-Tenant: acme', 'User-Agent: curl/8 (x; y)', 'X-Forwarded-For: 192.0.2.1, 192.0.2.2'),
  get('/'),
  get('/?lang=a%20b', 'X-Tenant: "a|b" {c} #d \\e'),
]

async function send(port: number, request: string): Promise<string> {
  const client = new Client(port)
  client.send(request)
  await client.ends()
  client.close()
  return client.text
}

async function startMember(t: ExecutionContext): Promise<number> {
  const backend = await Backend.answering('hello')
  t.teardown(() => backend.close())
  return backend.port
}

testWith('haproxy', 'openssl')('captures and a refused handshake reach syslog as from HAProxy', async (t) => {
  const [cwd, certificates, member] = [scratchDirectory(t), scratchDirectory(t), await startMember(t)]
  const issue = 'req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -subj /CN=a -keyout - -out -'
  const pem = join(certificates, 'site.pem')
  writeFileSync(pem, execFileSync('openssl', issue.split(' '), { stdio: 'pipe' }), { mode: 0o600 })
  const logged: string[][] = []
  for (const program of ['haproxy', 'haechi']) {
    const messages: string[] = []
    const collector = createSocket('udp4', (message) => {
      if (message.includes(' haproxy[')) messages.push(String(message))
    }).bind(0, '127.0.0.1')
    await once(collector, 'listening')
    t.teardown(() => void collector.close())
    const [port, tlsPort] = [await freePort(), await freePort()]
    const file = `global\nmaxconn 100\nlog 127.0.0.1:${collector.address().port} local0
defaults\nmode http\nlog global\noption httplog\noption dontlognull\ntimeout connect 9s\ntimeout client 9s\ntimeout server 9s
listen secure\nbind 127.0.0.1:${tlsPort} ssl crt ${pem}\nserver one 127.0.0.1:${member}
listen web\nbind 127.0.0.1:${port}\nserver one 127.0.0.1:${member}
capture request header X-Tenant len 99\ncapture request header User-Agent len 99\ncapture response header Content-Length len 9
http-request capture req.hdr(X-Forwarded-For) len 40\nhttp-request capture urlp(lang) len 9\nhttp-request capture method len 9\n`
    if (program === 'haproxy') {
      writeFileSync(join(cwd, 'haproxy.cfg'), file)
      await startProgram(t, program, ['-db', '-f', 'haproxy.cfg'], { cwd }).until('it listens', () => accepts(port))
    } else {
      const draft = importHaproxy(file, { read: (path) => [{ path, text: readFileSync(path, 'utf8') }] })
      await startHaechi(t, draft.document(), { cwd, workers: 1, arguments: ['--certificates', certificates] })
    }
    for (const request of requests) await send(port, request)
    await send(tlsPort, get('/'))
    const parts = (): string[] =>
      messages.flatMap((message) => /\{.*\}|secure\/1: SSL handshake failure/.exec(message)?.[0] ?? [])
    await until(`the lines of ${program}`, () => parts().length === requests.length + 1)
    t.regex(messages.at(-1)!, /haproxy\[\d+\]: 127\.0\.0\.1:[1-9]\d+ \[[\w/:.]{24}\] secure\/1: /)
    logged.push(parts())
  }
  t.is(logged[0]![0], '{acme|curl/8 (x; y)|192.0.2.2|ko|GET} {5}')
  t.deepEqual(logged[1], logged[0])
})

testWith('nginx')('the fields of a log_format and a JSON error page equal those of nginx', async (t) => {
  const member = await startMember(t)
  const names = 'http_x_tenant http_x_forwarded_for arg_lang host uri scheme sent_http_content_length'.split(' ')
  const results: object[] = []
  for (const program of ['nginx', 'haechi']) {
    const [cwd, port] = [scratchDirectory(t), await freePort()]
    const log = join(cwd, 'access.log')
    const file = `daemon off; master_process off; pid nginx.pid; error_log stderr; events {} http {
      ${['client_body', 'proxy', 'fastcgi', 'uwsgi', 'scgi'].map((kind) => `${kind}_temp_path ${cwd};`).join(' ')}
      log_format own escape=json '{"fields":{${names.map((name) => `"${name}":"$${name}"`).join()}}}';
      access_log ${log} own;
      server {
        listen 127.0.0.1:${port};
        error_page 502 @error;
        location / { proxy_pass http://127.0.0.1:${member}; }
        location /down { proxy_pass http://127.0.0.1:${await freePort()}; }
        location @error { default_type application/json; return 502 '{"status":$status,"id":"$request_id"}'; }
      }
    }`
    if (program === 'nginx') {
      writeFileSync(join(cwd, 'nginx.conf'), file)
      const nginx = startProgram(t, program, ['-e', 'stderr', '-p', cwd, '-c', 'nginx.conf'])
      await nginx.until('it listens', () => accepts(port))
    } else {
      const result = convert(file, 'nginx')
      if (typeof result === 'string') throw new Error(result)
      await startHaechi(t, result.document, { workers: 1, arguments: ['--access-log', log] })
    }
    for (const request of requests) await send(port, request)
    const lines = (): string[] => (existsSync(log) ? readFileSync(log, 'utf8').split('\n').slice(0, -1) : [])
    await until(`the lines of ${program}`, () => lines().length === requests.length)
    // nginx writes empty values, and Haechi leaves them out.
    const fields = lines().map((line) => JSON.parse(line, (_key, value) => (value === '' ? undefined : value)).fields)
    const response = await send(port, get('/down'))
    const page = [/^content-type: (.*)/im.exec(response)?.[1], response.split('\r\n\r\n')[1]!.replace(/\w{32}/, 'ID')]
    results.push({ fields, page })
  }
  t.like(results[0], { fields: [{ arg_lang: 'ko' }], page: ['application/json', '{"status":502,"id":"ID"}'] })
  t.deepEqual(results[1], results[0])
})
