/** `haechi run` as a process: configuration loading and signal handling. */
import { execFileSync, spawn, spawnSync, type ChildProcess } from 'node:child_process'
import {
  constants,
  existsSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  renameSync,
  rmSync,
  statSync,
  truncateSync,
  writeFileSync,
} from 'node:fs'
import { open, type FileHandle } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import test from 'ava'
import { readConfiguration } from './run-config.ts'
import { poolSizeFor } from '../base/disk/queue.ts'
import { Backend, Client, until } from '../traffic/proxy/testing/proxy.ts'
import { freePort } from '../../testing/ports.ts'

class Running {
  child!: ChildProcess
  output = ''
  code: number | null | undefined
  readonly #folder: string
  readonly file: string

  constructor(text: string, more: readonly string[] = [], nodeFlags: readonly string[] = []) {
    this.#folder = mkdtempSync(join(tmpdir(), 'haechi-run-test-'))
    this.file = join(this.#folder, 'haechi.yaml')
    this.write(text)
    this.#start(more, nodeFlags)
  }
  /** Stops the process, and starts another with the same file. */
  async restart(): Promise<void> {
    this.child.kill('SIGTERM')
    await this.exits()
    this.output = ''
    this.code = undefined
    this.#start([], [])
  }
  #start(more: readonly string[], nodeFlags: readonly string[]): void {
    const main = join(import.meta.dirname, 'main.ts')
    this.child = spawn(
      process.execPath,
      [
        ...nodeFlags,
        '--disable-warning=ExperimentalWarning',
        main,
        'run',
        '--config',
        this.file,
        '--workers',
        '1',
        ...more,
      ],
      { stdio: ['ignore', 'pipe', 'pipe'], env: { ...process.env, STATE_DIRECTORY: this.#folder } },
    )
    this.child.stdout!.on('data', (data: Buffer) => (this.output += data.toString()))
    this.child.stderr!.on('data', (data: Buffer) => (this.output += data.toString()))
    this.child.on('exit', (code) => (this.code = code))
  }
  write(text: string): void {
    writeFileSync(this.file, text)
  }
  async says(text: string): Promise<void> {
    await until(`it says ${text}`, () => this.output.includes(text), 20_000).catch((error: Error) => {
      throw new Error(`${error.message}: ${this.output}`)
    })
  }
  async exits(): Promise<number | null> {
    await until('it ends', () => this.code !== undefined)
    return this.code!
  }
  end(): void {
    this.child.kill('SIGKILL')
    rmSync(this.#folder, { recursive: true, force: true })
  }
}

const config = (port: number, member: number): string => `haechi: 1
pools:
  - name: web
    members:
      - {name: a, address: 127.0.0.1, port: ${member}}
    healthCheck: {type: none}
listeners:
  - {name: front, address: 127.0.0.1, port: ${port}, pool: web}
`
const get = 'GET / HTTP/1.1\r\nHost: a\r\n\r\n'

async function once(port: number): Promise<string> {
  const client = new Client(port)
  client.send('GET / HTTP/1.1\r\nHost: a\r\nConnection: close\r\n\r\n')
  await client.ends()
  client.close()
  return client.text
}

// Serial: each start takes more than a second of CPU, so simultaneous starts would time out on a busy machine.
test.serial('a kernel-forwarded listener is reported as needing a cluster', async (t) => {
  const running = new Running(`haechi: 1
vips: [{name: v, address: 192.0.2.1}]
pools: [{name: db, members: [{name: a, address: 192.0.2.2, port: 5432}], healthCheck: {type: none}}]
listeners: [{name: db, vip: v, port: 5432, protocol: tcp, pool: db, forward: nat}]
`)
  try {
    await running.says('listener db is inactive: `forward: nat` needs a cluster')
    t.is(await running.exits(), 1)
  } finally {
    running.end()
  }
})

test.serial('bug: the thread pool is larger than what a stalled disk can hold', async (t) => {
  const member = await Backend.answering('one')
  const port = await freePort()
  const running = new Running(config(port, member.port))
  t.teardown(() => {
    running.end()
    void member.close()
  })
  await until('it serves', async () => (await once(port).catch(() => '')).endsWith('one'), 20_000)
  const tasks = `/proc/${running.child.pid}/task`
  const names = readdirSync(tasks).map((id) => readFileSync(`${tasks}/${id}/comm`, 'utf8').trim())
  t.is(names.filter((name) => name === 'libuv-worker').length, poolSizeFor(1))
})

test.serial('SIGHUP reloads a changed file, and keeps the configuration if the file is invalid', async (t) => {
  const one = await Backend.answering('one')
  const two = await Backend.answering('two')
  const port = await freePort()
  const running = new Running(config(port, one.port))
  try {
    await running.says(`listener front: http on 127.0.0.1:${port}`)
    t.regex(await once(port), /one$/)
    running.write(config(port, two.port).replace('pool: web', 'pool: wbe'))
    running.child.kill('SIGHUP')
    await running.says('was not loaded')
    await running.says('haechi.yaml:8')
    t.regex(await once(port), /one$/)
    running.write(config(port, two.port))
    running.child.kill('SIGHUP')
    await until('the change is active', async () => (await once(port)).endsWith('two'))
    t.is(running.code, undefined)
  } finally {
    running.end()
    await one.close()
    await two.close()
  }
})

test.serial('SIGHUP and SIGUSR2 do not terminate a process that is still starting', async (t) => {
  const member = await Backend.answering('changed')
  const folder = mkdtempSync(join(tmpdir(), 'haechi-run-start-'))
  // The secret is read after the configuration, so a named pipe holds the start at that point.
  const secret = join(folder, 'secret')
  execFileSync('mkfifo', [secret])
  const port = await freePort()
  const running = new Running(config(port, 9), ['--secret', secret])
  t.teardown(async () => {
    running.end()
    rmSync(folder, { recursive: true })
    await member.close()
  })
  let pipe: FileHandle | undefined
  const hasReader = async (): Promise<boolean> => {
    pipe = await open(secret, constants.O_WRONLY | constants.O_NONBLOCK).catch(() => undefined)
    return pipe !== undefined
  }
  await until('it reads the secret', hasReader, 20_000)
  running.write(config(port, member.port))
  running.child.kill('SIGHUP')
  running.child.kill('SIGUSR2')
  await pipe!.writeFile('sixteen bytes and more').finally(() => pipe!.close())
  await running.says('configuration reloaded')
  t.regex(await once(port), /changed$/)
})

test.serial('SIGUSR1 does not open the debugger port, even without --disable-sigusr1', async (t) => {
  const running = new Running(config(await freePort(), 9))
  try {
    await running.says('listener front: http on')
    running.child.kill('SIGUSR1')
    running.child.kill('SIGHUP')
    await running.says('configuration reloaded')
    t.notRegex(running.output, /debugger|inspector/i)
    t.is(running.code, undefined)
  } finally {
    running.end()
  }
})

test.serial('SIGUSR1 and SIGHUP reopen the access log, also under --disable-sigusr1', async (t) => {
  const port = await freePort()
  const folder = mkdtempSync(join(tmpdir(), 'haechi-run-log-'))
  const path = join(folder, 'access.log')
  const listener = `{name: front, address: 127.0.0.1, port: ${port}, accessLog: {format: json, destination: file}}`
  const running = new Running(`haechi: 1\nlisteners: [${listener}]\n`, ['--access-log', path], ['--disable-sigusr1'])
  t.teardown(() => {
    running.end()
    rmSync(folder, { recursive: true })
  })
  await running.says('listener front: http on')
  for (const signal of ['SIGUSR1', 'SIGHUP'] as const) {
    await once(port)
    await until('the line is written', () => existsSync(path) && readFileSync(path).length > 0)
    renameSync(path, `${path}.old`)
    running.child.kill(signal)
    await until(`${signal} creates the file`, () => existsSync(path))
    t.is(readFileSync(path, 'utf8'), '')
  }
  t.notRegex(running.output, /debugger|inspector/i)
  t.is(running.code, undefined)
})

test.serial('bug: the file of --access-log is left to logrotate, so no line is deleted', async (t) => {
  const port = await freePort()
  const folder = mkdtempSync(join(tmpdir(), 'haechi-run-log-'))
  const path = join(folder, 'access.log')
  let size = 100 * 2 ** 20
  writeFileSync(path, '')
  truncateSync(path, size)
  const listener = `{name: front, address: 127.0.0.1, port: ${port}, accessLog: {}}`
  const running = new Running(`haechi: 1\nlisteners: [${listener}]\n`, ['--access-log', path])
  t.teardown(() => {
    running.end()
    rmSync(folder, { recursive: true })
  })
  await running.says('listener front: http on')
  for (let request = 0; request < 2; request++) {
    await once(port)
    await until('the line is appended', () => statSync(path).size > size)
    size = statSync(path).size
  }
  t.deepEqual(readdirSync(folder), ['access.log'])
})

test.serial('SIGTERM lets a request finish and takes no new ones; a second signal ends at once', async (t) => {
  let release = (): void => undefined
  const backend = await Backend.start((socket) => {
    release = () => socket.write('HTTP/1.1 200 OK\r\nContent-Length: 4\r\n\r\ndone')
  })
  for (const patient of [true, false]) {
    const port = await freePort()
    const running = new Running(config(port, backend.port))
    const client = new Client(await running.says(`127.0.0.1:${port}`).then(() => port))
    try {
      const before = backend.received.length
      client.send(get)
      await until(
        'the member has it',
        () => backend.received.length > before && backend.received.at(-1)!.endsWith('\r\n\r\n'),
      )
      running.child.kill('SIGTERM')
      await running.says('draining')
      await until('nothing new is taken', async () => {
        const late = new Client(port)
        await until('refused or not', () => late.error !== '' || !late.socket.connecting)
        late.close()
        return late.error === 'ECONNREFUSED'
      })
      t.is(running.code, undefined)
      if (patient) {
        release()
        await client.gets(/Connection: close\r\n[^]*done$/)
        t.is(await running.exits(), 0)
      } else {
        running.child.kill('SIGTERM')
        t.is(await running.exits(), 1)
        t.is(client.text, '')
      }
    } finally {
      running.end()
      client.close()
    }
  }
  await backend.close()
})

test.serial('an invalid file fails the start with its line and field', async (t) => {
  const running = new Running(config(8080, 80).replace('port: 80}', 'port: 70000}'))
  try {
    t.is(await running.exits(), 1)
    t.regex(running.output, /haechi\.yaml:5:\d+: \/pools\/0\/members\/0\/port: /)
  } finally {
    running.end()
  }
})

test.serial(
  '--secret: persistence cookies stay valid after a restart; a file that is too short is refused',
  async (t) => {
    const members = await Promise.all(['a', 'b', 'c'].map((name) => Backend.answering(name)))
    const port = await freePort()
    const text = config(port, members[0]!.port).replace(
      '    healthCheck',
      `${members
        .slice(1)
        .map((member, i) => `      - {name: m${i}, address: 127.0.0.1, port: ${member.port}}\n`)
        .join('')}    persistence: {type: cookie}\n    healthCheck`,
    )
    const folder = mkdtempSync(join(tmpdir(), 'haechi-secret-test-'))
    const secret = join(folder, 'secret')
    const started: Running[] = []
    const start = async (more: readonly string[]): Promise<Running> => {
      const running = new Running(text, more)
      started.push(running)
      return running
    }
    try {
      writeFileSync(secret, 'too short')
      const refused = await start(['--secret', secret])
      t.is(await refused.exits(), 1)
      await refused.says('too short for a secret')
      writeFileSync(secret, 'sixteen bytes and more')
      const ask = async (cookie: string): Promise<string> => {
        const client = new Client(port)
        client.send(
          `GET / HTTP/1.1\r\nHost: a\r\n${cookie === '' ? '' : `Cookie: ${cookie}\r\n`}Connection: close\r\n\r\n`,
        )
        await client.ends()
        client.close()
        return client.text
      }
      const first = await start(['--secret', secret])
      await first.says('listener front')
      const answer = await ask('')
      const cookie = /Set-Cookie: ([^;]+)/.exec(answer)![1]!
      const ended = first.exits()
      first.child.kill('SIGTERM')
      await ended
      const second = await start(['--secret', secret])
      await second.says('listener front')
      for (let i = 0; i < 4; i++) {
        const again = await ask(cookie)
        t.is(again.at(-1), answer.at(-1))
        t.notRegex(again, /Set-Cookie/)
      }
    } finally {
      for (const running of started) running.end()
      rmSync(folder, { recursive: true, force: true })
      for (const member of members) await member.close()
    }
  },
)

test.serial('bug: 30 visitors keep their members through restarts, also after renames', async (t) => {
  const members = await Promise.all(['1', '2', '3'].map((name) => Backend.answering(name)))
  const port = await freePort()
  const text = (pool: string, prefix: string): string =>
    JSON.stringify({
      haechi: 1,
      pools: [
        {
          name: pool,
          persistence: { type: 'cookie' },
          healthCheck: { type: 'none' },
          members: members.map((member, at) => ({ name: prefix + at, address: '127.0.0.1', port: member.port })),
        },
      ],
      listeners: [{ name: 'front', address: '127.0.0.1', port, pool }],
    })
  const running = new Running(text('web', 'a'))
  t.teardown(async () => {
    running.end()
    for (const member of members) await member.close()
  })
  const visit = async (cookie = ''): Promise<{ member: string; cookie: string | undefined }> => {
    const client = new Client(port)
    client.send(`GET / HTTP/1.1\r\nHost: a\r\nCookie: ${cookie}\r\nConnection: close\r\n\r\n`)
    await client.ends()
    client.close()
    return { member: client.text.at(-1)!, cookie: /Set-Cookie: ([^;]+)/.exec(client.text)?.[1] }
  }
  await running.says('listener front')
  const visitors = await Promise.all(Array.from({ length: 30 }, () => visit()))
  const reload = async (): Promise<void> => {
    running.child.kill('SIGHUP')
    await running.says('configuration reloaded')
  }
  for (const [pool, prefix, beforeRestart] of [
    ['shop', 'b', reload],
    ['store', 'c', undefined],
  ] as const) {
    running.write(text(pool, prefix))
    await beforeRestart?.()
    await running.restart()
    await running.says('listener front')
    t.deepEqual(
      await Promise.all(visitors.map(({ cookie }) => visit(cookie))),
      visitors.map(({ member }) => ({ member, cookie: undefined })),
    )
  }
})

test.serial('reloading a long access list does not delay health checks', async (t) => {
  const folder = mkdtempSync(join(tmpdir(), 'haechi-run-test-'))
  const file = join(folder, 'haechi.yaml')
  const prefixes = Array.from({ length: 3000 }, (_, i) => `      - 10.${i >> 8}.${i & 255}.0/24\n`).join('')
  writeFileSync(file, `haechi: 1\naccessLists:\n  - name: long\n    prefixes:\n${prefixes}`)
  let turns = 0
  const timer = setInterval(() => turns++, 1)
  const read = await readConfiguration([file])
  writeFileSync(file, `haechi: 1\naccessLists:\n  - name: long\n    prefixes:\n${prefixes}      - 10.0.0.0/33\n`)
  const faulty = await readConfiguration([file])
  clearInterval(timer)
  rmSync(folder, { recursive: true })
  t.is('revision' in read && read.revision.stored.accessLists?.[0]?.prefixes.length, 3000)
  t.regex('error' in faulty ? faulty.error : '', /haechi\.yaml:3005:9: \/accessLists\/0\/prefixes\/3000: /)
  t.true(turns > 5, `${turns} turns`)
})

test.serial('--metrics with an address that is malformed or taken ends the start and names the option', async (t) => {
  const taken = await Backend.answering('')
  t.teardown(() => taken.close())
  const cases = [
    ['9100', 'expected HOST:PORT', 2],
    [`127.0.0.1:${taken.port}`, 'cannot listen', 1],
  ] as const
  for (const [address, message, code] of cases) {
    const running = new Running(config(await freePort(), taken.port), ['--metrics', address])
    t.teardown(() => running.end())
    await running.says(`--metrics: ${message}`)
    t.is(await running.exits(), code)
  }
})

test.serial(
  'a new process starts beside the old one, also with --metrics, and serves when that has ended',
  async (t) => {
    const member = await Backend.start((socket) => socket.write('HTTP/1.1 204 No Content\r\n\r\n'))
    t.teardown(() => member.close())
    const [port, metricsPort] = [await freePort(), await freePort()]
    const start = async (): Promise<Running> => {
      const running = new Running(config(port, member.port), ['--metrics', `127.0.0.1:${metricsPort}`])
      t.teardown(() => running.end())
      await running.says('metrics and health on')
      return running
    }
    const old = await start()
    await start()
    old.child.kill('SIGTERM')
    t.is(await old.exits(), 0)
    t.is((await fetch(`http://127.0.0.1:${port}/`)).status, 204)
    t.is((await fetch(`http://127.0.0.1:${metricsPort}/health`)).status, 200)
  },
)

test.serial('SIGTERM drains a process that has only just begun to serve', async (t) => {
  // Members are logged after the listener has opened, and many of them prolong the rest of the start.
  const members = Array.from({ length: 500 }, (_, at) => `127.0.0.1:${1000 + at}`)
  const pools = [...'abcdefgh'].map((name) => ({ name, members, healthCheck: { type: 'none' } }))
  const listeners = [{ name: 'front', address: '127.0.0.1', port: await freePort(), pool: 'a' }]
  const running = new Running(JSON.stringify({ haechi: 1, pools, listeners }))
  t.teardown(() => running.end())
  running.child.stderr!.on('data', () => {
    if (!running.child.killed && running.output.includes('member a/')) running.child.kill('SIGTERM')
  })
  await until('it ends', () => running.code !== undefined, 60_000)
  t.is(running.code, 0, running.output.slice(-500))
})

test.serial('a file of sites without a VIP is served on all addresses, and reloaded', async (t) => {
  const [one, two] = [await Backend.answering('one'), await Backend.answering('two')]
  const port = await freePort()
  const file = (member: Backend): string =>
    `sites: [{name: a, hosts: [a], listen: [{httpPort: ${port}}], servers: ["127.0.0.1:${member.port}"], healthCheck: {type: none}}]`
  const running = new Running(file(one))
  t.teardown(() => {
    running.end()
    for (const member of [one, two]) void member.close()
  })
  await running.says(`listener http: http on 0.0.0.0:${port}`)
  t.regex(await once(port), /one$/)
  running.write(file(two))
  running.child.kill('SIGHUP')
  await running.says('configuration reloaded')
  t.regex(await once(port), /two$/)
})

test.serial("bug: the reload of the manual's unit fails for whatever the proxy would refuse", async (t) => {
  const port = await freePort()
  const valid = `haechi: 1\nlisteners: [{name: front, address: 127.0.0.1, port: ${port}}]\n`
  const running = new Running(valid)
  t.teardown(() => running.end())
  const certificates = `${running.file}.certificates`
  mkdirSync(certificates)
  const manual = readFileSync(join(import.meta.dirname, '../../docs/install/standalone.md'), 'utf8')
  const script = [...manual.matchAll(/^ExecReload=(.*)$/gm)]
    .map(([, line]) => line.replace('/usr/local/bin/haechi', `'${process.execPath}' '${import.meta.dirname}/main.ts'`))
    .join('\n')
  const env = {
    ...process.env,
    OPTIONS: `--config ${running.file} --certificates ${certificates}`,
    MAINPID: `${running.child.pid}`,
  }
  const reload = () => spawnSync('/bin/sh', ['-ec', script], { env, encoding: 'utf8' })
  await running.says('listener front: http on')

  for (const [text, error] of [
    [valid.replace('port:', 'prot:'), /prot/],
    [`${valid}acme: {accounts: [{name: a, agreeToTerms: true}]}\n`, /needs a cluster/],
  ]) {
    running.write(text)
    const { status, stderr } = reload()
    t.is(status, 1)
    t.regex(stderr, error)
  }
  running.write(valid)
  writeFileSync(join(certificates, 'www.pem'), 'broken')
  t.regex(reload().stderr, /www\.pem/)
  t.notRegex(running.output, /reloaded|was not loaded/)

  rmSync(join(certificates, 'www.pem'))
  t.is(reload().status, 0)
  await running.says('configuration reloaded')
})
