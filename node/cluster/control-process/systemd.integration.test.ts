/** The heart's systemd notifications, received on a real datagram socket. */
import { spawn } from 'node:child_process'
import { mkdtemp, readFile, rm } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { setTimeout as sleep } from 'node:timers/promises'
import { fileURLToPath } from 'node:url'
import test, { type ExecutionContext } from 'ava'
import koffi from 'koffi'
import { AF, MSG, SOCK } from '../../../libc/sockets.ts'
import { untilWith } from '../../../testing/until.ts'
import { initNode } from '../../cli/commands/cluster/init.ts'
import { environmentOfChild } from './settings.ts'
import { supervise } from './systemd.ts'

const libc = koffi.load(null)
const cSocket = libc.func('int socket(int domain, int type, int protocol)')
const cBind = libc.func('int bind(int fd, void *address, uint32_t length)')
const cReceive = libc.func('intptr_t recv(int fd, void *data, size_t length, int flags)')
const cClose = libc.func('int close(int fd)')

/** Stands in for systemd. */
class Listener {
  readonly path: string
  readonly heard: string[] = []
  readonly #fd: number

  /** A `path` that begins with `@` is an abstract socket name. */
  constructor(path: string) {
    this.path = path
    this.#fd = cSocket(AF.UNIX, SOCK.DGRAM, 0) as number
    const address = Buffer.from(`\u0001\0${path.replace(/^@/, '\0')}${path.startsWith('@') ? '' : '\0'}`)
    if ((cBind(this.#fd, address, address.length) as number) < 0) throw new Error(`bind: ${koffi.errno()}`)
  }

  listen(): readonly string[] {
    const buffer = Buffer.alloc(4096)
    for (;;) {
      const length = cReceive(this.#fd, buffer, buffer.length, MSG.DONTWAIT) as number
      if (length < 0) return this.heard
      this.heard.push(buffer.toString('utf8', 0, length))
    }
  }

  count(word: string): number {
    return this.listen().filter((one) => one === word).length
  }

  close(): void {
    cClose(this.#fd)
  }
}

const until = untilWith({ timeoutMs: 100_000, everyMs: 10 })

async function directoryFor(t: ExecutionContext): Promise<string> {
  const directory = await mkdtemp(join(tmpdir(), 'haechi-supervision-'))
  t.teardown(() => rm(directory, { recursive: true, force: true }))
  return directory
}

function listener(t: ExecutionContext, path: string): Listener {
  const made = new Listener(path)
  t.teardown(() => made.close())
  return made
}

test('READY is sent, followed by watchdog messages while the process works', async (t) => {
  const systemd = listener(t, join(await directoryFor(t), 'notify'))
  const supervision = await supervise(() => undefined, {
    NOTIFY_SOCKET: systemd.path,
    WATCHDOG_USEC: '40000',
    WATCHDOG_PID: String(process.pid),
  })
  t.deepEqual(systemd.listen(), ['EXTEND_TIMEOUT_USEC=60000000'])
  let works = true
  supervision.ready(() => works)
  t.deepEqual(systemd.listen().slice(1, 3), ['READY=1', 'WATCHDOG_USEC=40000'])
  await until('a second word', () => systemd.count('WATCHDOG=1') >= 2)
  works = false
  const before = systemd.count('WATCHDOG=1')
  await sleep(100)
  t.is(systemd.count('WATCHDOG=1'), before)
  works = true
  await until('another word', () => systemd.count('WATCHDOG=1') > before)
  supervision.restarting()
  t.true(systemd.listen().includes('WATCHDOG_USEC=300000000'))
  supervision.stopping()
  t.true(systemd.listen().includes('STOPPING=1'))
})

test('notifications reach an abstract socket', async (t) => {
  const systemd = listener(t, `@haechi-supervision-${process.pid}`)
  const supervision = await supervise(() => undefined, { NOTIFY_SOCKET: systemd.path })
  supervision.ready(() => true)
  t.deepEqual(systemd.listen().slice(1), ['READY=1'])
})

test('a watchdog that is set for another process id is ignored', async (t) => {
  const systemd = listener(t, join(await directoryFor(t), 'notify'))
  const supervision = await supervise(() => undefined, {
    NOTIFY_SOCKET: systemd.path,
    WATCHDOG_USEC: '4000',
    WATCHDOG_PID: '1',
  })
  supervision.ready(() => true)
  await sleep(50)
  t.deepEqual(systemd.listen().slice(1), ['READY=1'])
})

test('a missing notification socket is logged once and has no other effect', async (t) => {
  const lines: string[] = []
  const supervision = await supervise((_, line) => void lines.push(line), {
    NOTIFY_SOCKET: join(await directoryFor(t), 'nobody'),
  })
  supervision.ready(() => true)
  supervision.stopping()
  t.deepEqual(lines, ['systemd cannot be notified: ENOENT'])
})

test.serial('a hung control process sends no watchdog messages', async (t) => {
  const directory = await directoryFor(t)
  const systemd = listener(t, join(directory, 'notify'))
  const node = join(directory, 'node')
  await initNode({ directory: node, id: 'n1', address: '127.0.0.1:7400', apiAddress: '127.0.0.1:8443' })
  const main = fileURLToPath(new URL('../../cli/main.ts', import.meta.url))
  const heart = spawn(
    process.execPath,
    [
      main,
      'start',
      '--dir',
      node,
      '--listen',
      '127.0.0.1:0',
      '--api',
      '127.0.0.1:0',
      '--workers',
      '1',
      '--stop-on-stdin-end',
    ],
    {
      stdio: ['pipe', 'ignore', 'ignore'],
      env: { ...process.env, NOTIFY_SOCKET: systemd.path, WATCHDOG_USEC: '400000' },
    },
  )
  const ended = new Promise((resolve) => heart.once('exit', resolve))
  t.teardown(() => heart.kill('SIGKILL'))
  await until('the start', () => systemd.count('READY=1') === 1)
  await until('a word', () => systemd.count('WATCHDOG=1') > 1)
  heart.kill('SIGSTOP')
  await until('the stop', async () => /^State:\s+T/m.test(await readFile(`/proc/${heart.pid}/status`, 'utf8')))
  const before = systemd.count('WATCHDOG=1')
  await sleep(400)
  t.is(systemd.count('WATCHDOG=1'), before)
  heart.kill('SIGCONT')
  await until('a word after the pause', () => systemd.count('WATCHDOG=1') > before)
  heart.kill('SIGTERM')
  await ended
  t.is(systemd.count('STOPPING=1'), 1)
})

test('child processes do not inherit the systemd notification variables', (t) => {
  process.env['NOTIFY_SOCKET'] = '/run/systemd/notify'
  t.teardown(() => delete process.env['NOTIFY_SOCKET'])
  t.false('NOTIFY_SOCKET' in environmentOfChild())
})
