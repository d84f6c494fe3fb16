/** The `haproxy` log format: field by field beside HAProxy on the same file, and through rsyslog into fail2ban. */
import { execFileSync } from 'node:child_process'
import { createSocket } from 'node:dgram'
import { once } from 'node:events'
import { existsSync, readFileSync, writeFileSync } from 'node:fs'
import { connect, createServer, type AddressInfo, type Socket } from 'node:net'
import { join } from 'node:path'
import { connect as connectTls } from 'node:tls'
import type { ExecutionContext } from 'ava'
import type { SyslogView } from '../../node/features/syslog/api-schemas.ts'
import { importHaproxy } from '../../node/import/haproxy/haproxy.ts'
import type { AccessEntry } from '../../node/observe/access-search/schemas.ts'
import { freePort } from '../../testing/ports.ts'
import { LoopbackCluster } from '../e2e/loopback-cluster.ts'
import { startHaechi } from '../lab/standalone.ts'
import { accepts, scratchDirectory, startProgram, testWith } from './programs.ts'
import { apply, until } from './snmp.ts'

interface Case {
  /** The lines of its `listen` section. */
  readonly lines?: string
  readonly isTls?: boolean
  readonly request?: string
  /** The client resets its connection when the member has the request. */
  readonly aborts?: boolean
  /** Another request occupies the member. */
  readonly isBusy?: boolean
  /** The documented differences: Haechi's value of a field. */
  readonly differs?: Readonly<Record<string, string>>
}

const get = (target: string): string => `GET ${target} HTTP/1.1\r\nHost: a\r\nConnection: close\r\n\r\n`
const getAs = (credentials: string, target: string): string =>
  get(target).replace('Host', `Authorization: Basic ${btoa(credentials)}\r\nHost`)
const web = 'server one 127.0.0.1:@web'
const login = `http-request auth unless { http_auth(staff) }\n${web}`
const tcp = 'mode tcp\noption tcplog\n'
const cases: Record<string, Case> = {
  success: { request: get('/a?b=1') },
  escaped: { request: get('/?q="x"') },
  slow: { request: get('/slow') },
  tls: { isTls: true },
  challenge: { lines: login },
  login: { lines: login, request: getAs('kim:wrong', '/'), differs: { TR: '-1' } },
  denied: { lines: `http-request deny\n${web}` },
  redirect: { lines: 'http-request redirect location https://b.test/new' },
  'no-server': { lines: `${web} disabled` },
  refused: { lines: 'server one 127.0.0.1:@closed' },
  'connect-timeout': { lines: 'timeout connect 500ms\nserver one 127.0.0.1:@full' },
  'server-timeout': { lines: `timeout server 500ms\n${web}`, request: get('/silent') },
  'request-timeout': { lines: `timeout http-request 500ms\n${web}`, request: 'GET / HT' },
  'bad-request': { request: 'nonsense\r\n\r\n' },
  'server-closes': { request: get('/close') },
  'cut-body': { request: get('/cut') },
  abort: { lines: `option abortonclose\n${web}`, request: get('/silent'), aborts: true, differs: { state: 'CH--' } },
  retried: { lines: 'retries 1\nserver one 127.0.0.1:@closed' },
  queued: { lines: `timeout queue 500ms\n${web} maxconn 1`, isBusy: true },
  tcp: { lines: tcp + web },
  'tcp-tls': { lines: tcp + web, isTls: true },
  'tcp-refused': { lines: `${tcp}server one 127.0.0.1:@closed` },
  'tcp-no-server': { lines: `${tcp}${web} disabled` },
  'tcp-abort': { lines: tcp + web, request: get('/silent'), aborts: true },
  'tcp-timeout': { lines: `${tcp}timeout client 500ms\n${web}`, request: get('/silent') },
}

const httpFields = 'client port date frontend backend server TR Tw Tc Tr Ta status bytes CC CS state'
const tcpFields = 'client port date frontend backend server Tw Tc Ta bytes state'
const counters = 'actconn feconn beconn srv_conn retries srv_queue backend_queue'

function fieldsOf(message: string): Record<string, string> {
  const [, header = '', line = '', request] = /^(.*?\]: )([^"]*?)(?: "(.*)")?\n?$/.exec(message)!
  const values = line.replace(':', ' ').match(/\[.*?\]|[^ /]+/g)!
  const names = `${request === undefined ? tcpFields : httpFields} ${counters}`.split(' ')
  if (values.length !== names.length) throw new Error(`not a default line: ${message}`)
  return { header, request: request ?? '', ...Object.fromEntries(names.map((name, at) => [name, values[at]!])) }
}

/** Replaces the values that differ between any two runs. */
function comparable(fields: Record<string, string>): Record<string, string> {
  const result = { ...fields }
  for (const name of ['TR', 'Tw', 'Tc', 'Tr', 'Ta', 'port', 'bytes', 'actconn'])
    if (name in fields) result[name] = fields[name]!.replace(/^\d+$/, 'number')
  result['date'] = fields['date']!.replace(/^\[\d\d\/[A-Z][a-z]{2}\/\d{4}(:\d\d){3}\.\d{3}\]$/, 'date')
  result['header'] = fields['header']!.replace(/[A-Z][a-z]{2} [ \d]\d \d\d:\d\d:\d\d (\w+)\[\d+\]/, 'time $1')
  return result
}

/** `seen` resolves when the next request arrives. */
async function startMember(t: ExecutionContext): Promise<{ port: number; seen: () => Promise<unknown> }> {
  const response = 'HTTP/1.1 200 OK\r\nContent-Length: 2\r\nConnection: close\r\n\r\nok'
  const server = createServer((socket) => {
    t.teardown(() => void socket.destroy())
    socket.on('error', () => undefined)
    socket.once('data', (data) => {
      server.emit('seen')
      const [, path] = String(data).split(' ')
      if (path === '/slow') setTimeout(() => socket.end(response), 300)
      else if (path === '/close') socket.end()
      else if (path === '/cut') socket.write(response.slice(0, -1), () => setTimeout(() => socket.end(), 300))
      else if (path !== '/silent') socket.end(response)
    })
  }).listen(0, '127.0.0.1')
  await once(server, 'listening')
  t.teardown(() => void server.close())
  return { port: (server.address() as AddressInfo).port, seen: () => once(server, 'seen') }
}

/** A port whose accept queue is full, so that connections time out. */
async function startFullPort(t: ExecutionContext): Promise<number> {
  const port = await freePort()
  const script = `net.createServer().listen(${port}, '127.0.0.1', 1, () => {
    fs.writeSync(1, 'ready')
    Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0)
  })`
  const program = startProgram(t, process.execPath, ['-e', script])
  await program.until('it listens', () => program.output().includes('ready'))
  for (let i = 0; i < 2; i++) {
    const socket = connect(port, '127.0.0.1').on('error', () => undefined)
    t.teardown(() => void socket.destroy())
    await once(socket, 'connect')
  }
  return port
}

/** @returns the number of bytes that the client received */
async function send(socket: Socket, request: string, abortsAt?: Promise<unknown>): Promise<number> {
  let bytes = 0
  socket.on('error', () => undefined)
  socket.on('data', (data) => (bytes += data.length)).write(request)
  void abortsAt?.then(() => socket.resetAndDestroy())
  await new Promise((resolve) => socket.on('close', resolve))
  return bytes
}

async function startSide(t: ExecutionContext, pem: string, members: Record<string, number>) {
  const messages: string[] = []
  const collector = createSocket('udp4', (message) => messages.push(String(message))).bind(0, '127.0.0.1')
  await once(collector, 'listening')
  t.teardown(() => void collector.close())
  let file = `global\nmaxconn 100\nlog 127.0.0.1:${collector.address().port} local0
userlist staff\nuser kim insecure-password secret
defaults\nmode http\nlog global\noption httplog\nretries 0\ntimeout connect 60s\ntimeout client 60s\ntimeout server 60s\n`
  const ports: Record<string, number> = {}
  for (const [name, { lines = web, isTls }] of Object.entries(cases)) {
    const bind = `bind 127.0.0.1:${(ports[name] = await freePort())}${isTls ? ` ssl crt ${pem}` : ''}`
    file += `listen ${name}\n${bind}\n${lines.replace(/@(\w+)/, (_, member: string) => `${members[member]}`)}\n`
  }
  return { file, ports, messages }
}

for (const transport of ['net', 'auto'])
  testWith('haproxy')(`each field equals HAProxy's or differs as documented (${transport})`, async (t) => {
    t.timeout(300_000)
    const [cwd, certificates] = [scratchDirectory(t), scratchDirectory(t)]
    const issue = 'req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -subj /CN=a -keyout - -out -'
    const pem = join(certificates, 'site.pem')
    writeFileSync(pem, execFileSync('openssl', issue.split(' '), { stdio: 'pipe' }), { mode: 0o600 })
    const member = await startMember(t)
    const members = { web: member.port, closed: await freePort(), full: await startFullPort(t) }
    const sides = [await startSide(t, pem, members), await startSide(t, pem, members)] as const
    writeFileSync(join(cwd, 'haproxy.cfg'), sides[0].file)
    const haproxy = startProgram(t, 'haproxy', ['-db', '-f', 'haproxy.cfg'], { cwd })
    const draft = importHaproxy(sides[1].file, { read: (path) => [{ path, text: readFileSync(path, 'utf8') }] })
    const options = ['--certificates', certificates, '--transport', transport]
    await startHaechi(t, draft.document(), { cwd, arguments: options })
    await haproxy.until('HAProxy listens', () => accepts(sides[0].ports['tcp-timeout']!))

    for (const [name, { isTls, request = get('/'), aborts, isBusy, differs }] of Object.entries(cases)) {
      const logged: Record<string, string>[] = []
      for (const { ports, messages } of sides) {
        const target = { host: '127.0.0.1', port: ports[name]! }
        if (isBusy) {
          void send(connect(target), get('/silent'))
          await member.seen()
        }
        // A socket that is reset before Node reports the connection never learns its port.
        const port = await freePort()
        const raw = connect({ ...target, localAddress: '127.0.0.1', localPort: port })
        const socket = isTls ? connectTls({ socket: raw, rejectUnauthorized: false }) : raw
        const startMs = Date.now()
        const bytes = await send(socket, request, aborts ? member.seen() : undefined)
        const find = () => messages.find((one) => one.includes(`: 127.0.0.1:${port} [`) && one.includes(`] ${name}`))
        await until(
          `${name} is logged`,
          () => find() !== undefined,
          () => messages.join('\n'),
        )
        const fields = fieldsOf(find()!)
        logged.push(comparable(fields))
        // HAProxy counts the headers of a response in its internal form.
        if (!aborts && ports === sides[1].ports) t.is(Number(fields['bytes']), bytes, name)
        if (name !== 'slow') continue
        t.true(Number(fields['Tr']) >= 290 && Number(fields['Ta']) >= Number(fields['Tr']))
        const atMs = Date.parse(fields['date']!.slice(1, -1).replace(':', ' '))
        t.true(atMs > startMs - 100 && atMs + Number(fields['Ta']) < Date.now() + 100)
      }
      t.deepEqual(logged[1], { ...logged[0], ...differs }, name)
    }
  })

testWith('rsyslogd', 'fail2ban-regex')(
  'fail2ban finds the failed logins of a cluster, and no challenge or forged one',
  async (t) => {
    t.timeout(300_000)
    const [host, cwd] = ['127.63.6.1', scratchDirectory(t)]
    const log = join(cwd, 'haproxy.log')
    writeFileSync(
      join(cwd, 'rsyslog.conf'),
      `module(load="imtcp")\ninput(type="imtcp" address="${host}" port="5514")
    if $programname == "haproxy" then action(type="omfile" file="${log}")\n`,
    )
    startProgram(t, 'rsyslogd', ['-n', '-iNONE', '-f', join(cwd, 'rsyslog.conf')])
    const cluster = new LoopbackCluster(host, undefined, { workers: 2 })
    t.teardown(() => cluster.destroy())
    await cluster.create()
    const file = `userlist staff\nuser kim insecure-password secret
listen shop\nmode http\nbind ${host}:8080\nlog tcp@${host}:5514 local0\noption httplog
http-request auth if { path_beg /admin } !{ http_auth(staff) }\nserver one 127.0.0.1:${(await startMember(t)).port}\n`
    await apply(cluster, 'node1', importHaproxy(file, { read: () => [] }).document())
    await until('both nodes are connected to rsyslog', async () => {
      const { collectors } = (await cluster.api<SyslogView>('node1', 'GET', '/syslog')).body
      return collectors.filter(({ state }) => state === 'sending').length === 2
    })
    await cluster.until('node1', 'all nodes have applied it', ({ nodes, revision }) =>
      nodes.every(({ report }) => report === null || report.revisionInForce === revision),
    )

    const forged = '<NOSRV> -1/-1/-1/-1/0 401'
    const requests = [
      get('/admin'),
      getAs('kim:wrong', '/admin'),
      // git sends this after the challenge if its URL has a user name.
      getAs('kim:', '/admin'),
      getAs('kim:secret', '/admin'),
      get(`/ ${forged}`),
      get(`/${encodeURI(`\n192.0.2.1:1 ${forged}`)}`),
      get('/').replace('Host', `User-Agent: ${forged}\r\nHost`),
    ]
    for (const [at, request] of requests.entries())
      await send(connect({ host, port: 8080, localAddress: `127.63.6.${10 + at}` }), request)
    const count = (): number => (existsSync(log) ? readFileSync(log, 'utf8').split('\n').length - 1 : 0)
    await until('every request has a line', () => count() === requests.length)
    const found = execFileSync('fail2ban-regex', ['--out', 'ip', log, 'haproxy-http-auth'], { encoding: 'utf8' })
    t.deepEqual(found.trim().split('\n').sort(), ['127.63.6.11'])

    await until('a search finds the refusals', async () => {
      const path = '/logs/access?status=401&listener=shop&path=/admin'
      return (await cluster.api<{ entries: AccessEntry[] }>('node1', 'GET', path)).body.entries.length === 3
    })
  },
)
