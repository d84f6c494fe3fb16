/** Runs the menu in a pseudo-terminal against a fake node and a fake agent. */
import test, { type ExecutionContext } from 'ava'
import { type ChildProcess, spawn } from 'node:child_process'
import { mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { createServer, type IncomingMessage, type ServerResponse } from 'node:http'
import { createServer as createSecureServer } from 'node:https'
import type { AddressInfo } from 'node:net'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { fileURLToPath } from 'node:url'
import { initCluster } from '../../consensus/identity/identity.ts'
import { readSettings } from '../settings/read.ts'
import { readCards } from '../agent/card-facts.ts'
import { nodeGone, upNode } from './facts.fixture.ts'
import { openMachine } from './machine.ts'
import { openMemory } from './memory.ts'
import { seenTerminal } from './terminal.fixture.ts'
import { skipIf, whyNoPrograms } from '../../vip/testing/prerequisites.ts'
import { demand } from '../../testing/demands.ts'
import { until } from '../../testing/until.ts'

demand('host-network')

const read = readSettings({ hostname: 'node1' })
const defaults = read.ok ? read.settings : undefined
const main = fileURLToPath(new URL('main.ts', import.meta.url))

const ownAddress =
  readCards(new Set())
    .flatMap(({ addresses }) => addresses)[0]
    ?.split('/')[0] ?? '10.0.0.11'

const onTerminal = skipIf(test, whyNoPrograms('script', 'stty'))

interface Lab {
  /** What the agent was asked to do. */
  readonly asked: string[]
  /** How often the menu has polled the machine. */
  looks: number
  readonly settings: { current: unknown }
  user: { name: string; mustChangePassword: boolean }
  /** The server-sent events that the node sends. */
  events: readonly (readonly [type: string, data: unknown])[]
  start(terminalType?: string): Screen
}

interface Screen {
  press(keys: string): void
  /** Waits until the screen shows it, and returns all of the screen. */
  until(what: RegExp): Promise<string>
  /** Everything that has been sent. */
  sent(): string
}

/** `address`: the node's advertised address. */
async function lab(t: ExecutionContext, address = ownAddress): Promise<Lab> {
  const directory = mkdtempSync(join(tmpdir(), 'haechi-menu-'))
  const children: ChildProcess[] = []
  const servers = [
    createServer(answerAsNode),
    createServer((request, response) => void answerAsAgent(request, response)),
  ] as const
  t.teardown(() => {
    for (const child of children) child.kill('SIGTERM')
    for (const server of servers) {
      server.closeAllConnections()
      server.close()
    }
    rmSync(directory, { recursive: true, force: true })
  })
  mkdirSync(join(directory, 'node'))
  writeFileSync(
    join(directory, 'node/identity.json'),
    JSON.stringify({ id: 'node1', role: 'node', address: `${address}:7400`, apiAddress: `${address}:8443` }),
  )
  writeFileSync(join(directory, 'node/first-password.json'), JSON.stringify({ user: 'admin', password: 'k4t9-m2xw' }))
  await Promise.all(
    [
      [servers[0], 'node/api.sock'],
      [servers[1], 'agent.sock'],
    ].map(
      ([server, name]) =>
        new Promise<void>((resolve) =>
          (server as (typeof servers)[0]).listen(join(directory, name as string), resolve),
        ),
    ),
  )

  const self: Lab = {
    asked: [],
    looks: 0,
    settings: { current: defaults },
    user: { name: 'admin', mustChangePassword: true },
    events: [
      ...upNode.members.map((member) => ['node', member] as const),
      ...upNode.vips.map((vip) => ['vip', vip] as const),
      ['alarm', nodeGone],
    ],
    start(terminalType = 'vt220') {
      // util-linux gives the menu a terminal of its own.
      const child = spawn(
        'script',
        [
          '-qefc',
          `stty cols 80 rows 24; exec '${process.execPath}' --disable-warning=ExperimentalWarning '${main}'`,
          '/dev/null',
        ],
        {
          env: {
            ...process.env,
            TERM: terminalType,
            HAECHI_DIR: join(directory, 'node'),
            HAECHI_AGENT: join(directory, 'agent.sock'),
            STATE_DIRECTORY: join(directory, 'memory'),
          },
        },
      )
      children.push(child)
      const terminal = seenTerminal()
      let sent = ''
      child.stdout.setEncoding('utf8').on('data', (text: string) => {
        sent += text
        terminal.write(text)
      })
      return {
        press: (keys) => void child.stdin.write(keys),
        sent: () => sent,
        async until(what) {
          await until(
            `${what} appears`,
            () => what.test(terminal.text()),
            () => terminal.text(),
          )
          t.deepEqual(terminal.unknown, [])
          return terminal.text()
        },
      }
    },
  }
  return self

  function answerAsNode({ url = '' }: IncomingMessage, response: ServerResponse): void {
    if (url.startsWith('/api/v1/events')) {
      response.setHeader('content-type', 'text/event-stream')
      response.write(self.events.map(([type, data]) => `event: ${type}\ndata: ${JSON.stringify(data)}\n\n`).join(''))
      response.write('event: ready\ndata: {"revision":1}\n\n')
    } else answer(response, 200, [self.user])
  }

  async function answerAsAgent(request: IncomingMessage, response: ServerResponse): Promise<void> {
    const { method, url } = request
    const text = (await request.toArray()).join('')
    if (method !== 'GET') self.asked.push(`${method} ${url}${text === '' || method === 'PUT' ? '' : ` ${text}`}`)
    if (url === '/status') {
      self.looks++
      answer(response, 200, {
        slot: 'A',
        otherVersion: '',
        refusal: '',
        installation: { state: 'none', version: '', percent: 0, text: '' },
        update: null,
      })
    } else if (url === '/password-reset') answer(response, 200, { user: 'admin', password: 'new-one' })
    else if (url === '/settings/seed')
      answer(response, 200, {
        from: 'haechi.yaml on /dev/sdb1',
        settings: { ...defaults, time: { servers: ['10.0.0.2'] } },
        changes: [{ field: 'time.servers', removed: [], added: ['10.0.0.2'] }],
        notices: [],
      })
    else if (url === '/support-bundle')
      answer(response, 507, { code: 'disk-full', message: 'The data partition is full.' })
    else if (url === '/settings' && method === 'GET')
      answer(response, 200, { settings: self.settings.current, problems: [], trialRemainingMs: null })
    else if (url === '/settings') {
      self.settings.current = JSON.parse(text)
      answer(response, 200, { settings: self.settings.current, problems: [], trialRemainingMs: 60_000 })
    } else answer(response, 200, url === '/settings/confirm' ? { problems: [] } : {})
  }

  function answer(response: ServerResponse, status: number, body: unknown): void {
    response.writeHead(status, { 'content-type': 'application/json' }).end(JSON.stringify(body))
  }
}

/** A person's pace: a confirmation that comes with other text does not count. */
const pause = (): Promise<void> => new Promise((resolve) => setTimeout(resolve, 250))

onTerminal('the menu shows the node and its alarms, and the initial password until it is changed', async (t) => {
  const machine = await lab(t)
  const screen = machine.start()
  await screen.until(
    /in service, holds 1 VIP[\s\S]*one-time password k4t9-m2xw[\s\S]*Warning: Node node2 is unreachable[\s\S]*4 Support bundle/,
  )
  machine.user = { name: 'admin', mustChangePassword: false }
  machine.events = machine.events.filter(([type]) => type !== 'alarm')
  screen.press('\r')
  t.notRegex(await screen.until(/No problems\./), /one-time password/)
})

onTerminal('network settings can be changed and confirmed with keys that every terminal has', async (t) => {
  const machine = await lab(t)
  const screen = machine.start()
  await screen.until(/1 Network/)
  screen.press('1')
  const page = await screen.until(/Which card|Address from/)
  if (page.includes('Which card')) screen.press('1')
  await screen.until(/> Address from {2}DHCP/)
  screen.press(' \r10.0.0.12/24\r10.0.0.1\r10.0.0.2 10.0.0.3\r')
  await screen.until(/Addresses {5}10\.0\.0\.12\/24[\s\S]*> \[ Try these settings \]/)
  await pause()
  screen.press('\r')
  await screen.until(/Keep them\?/)
  await pause()
  screen.press('y')
  await screen.until(/The new settings are kept/)
  t.like(machine.settings.current, {
    network: {
      dns: ['10.0.0.2', '10.0.0.3'],
      cards: [{ card: 1, dhcp: false, addresses: ['10.0.0.12/24'], gateway: '10.0.0.1' }],
    },
  })
  t.deepEqual(machine.asked, ['PUT /settings', 'POST /settings/confirm'])
})

onTerminal('the changes of a corrected seed are previewed, sent to the agent and confirmed', async (t) => {
  const machine = await lab(t)
  const screen = machine.start()
  await screen.until(/s Settings file/)
  screen.press('s')
  await screen.until(/haechi\.yaml on \/dev\/sdb1 would change this:\s+time\.servers\s+\+ 10\.0\.0\.2[^]*Apply it\?/)
  await pause()
  screen.press('y')
  await screen.until(/Keep them\?/)
  await pause()
  screen.press('y')
  await screen.until(/The new settings are kept/)
  t.like(machine.settings.current, { time: { servers: ['10.0.0.2'] } })
  t.deepEqual(machine.asked, ['POST /settings/seed', 'PUT /settings', 'POST /settings/confirm'])
})

onTerminal('an unconfigured machine bootstraps again at its new address; a configured one shows advice', async (t) => {
  const machine = await lab(t, '203.0.113.9')
  const screen = machine.start()
  await screen.until(/The node's advertised address is 203\.0\.113\.9/)
  machine.events = [['node', upNode.members[0]]]
  screen.press('1')
  if ((await screen.until(/Which card|Address from/)).includes('Which card')) screen.press('1')
  await screen.until(/> Address from/)
  screen.press(' \r10.0.0.12/24\r\r\r')
  await screen.until(/> \[ Try these settings \]/)
  await pause()
  screen.press('\r')
  await screen.until(/Keep them\?/)
  await pause()
  screen.press('y')
  await screen.until(/starts over at its new address/)
  t.deepEqual(machine.asked, ['PUT /settings', 'POST /settings/confirm', 'POST /join {}'])
})

onTerminal('a member that loses its address is asked for the new one', async (t) => {
  const machine = await lab(t, '203.0.113.9')
  const screen = machine.start()
  await screen.until(/n Node address/)
  screen.press('s')
  await screen.until(/Apply it\?/)
  await pause()
  screen.press('y')
  await screen.until(/Keep them\?/)
  await pause()
  screen.press('y')
  await screen.until(/> Node address/)
  screen.press('\rnode2=10.0.1.12\r')
  await screen.until(/> \[ Change and restart \]/)
  await pause()
  screen.press('\r\n')
  await screen.until(/n Node address/)
  t.regex(machine.asked.at(-1)!, /^POST \/node-address {"address":"[\da-f.:]+","peers":"node2=10\.0\.1\.12"}$/)
})

test('an agent that is slow at boot is polled again without a key press', async (t) => {
  const directory = mkdtempSync(join(tmpdir(), 'haechi-menu-'))
  t.teardown(() => rmSync(directory, { recursive: true, force: true }))
  const agentSocket = join(directory, 'agent.sock')
  const machine = openMachine(
    { directory, agentSocket, releaseFile: '', terminal: 'ttyS0' },
    openMemory(undefined, 'ttyS0'),
  )
  t.like(await machine.look(false), { machine: null, machineFault: '' }, 'one failure is none')
  await machine.look(false)
  t.like(await machine.look(false), { machineFault: 'it is not running' })
  const status = {
    slot: 'A',
    otherVersion: '',
    refusal: '',
    installation: { state: 'none', version: '', percent: 0, text: '' },
    update: null,
  }
  const agent = createServer(
    ({ url }, response) =>
      void response
        .setHeader('content-type', 'application/json')
        .end(JSON.stringify(url === '/status' ? status : { settings: defaults, trialRemainingMs: null })),
  )
  await new Promise<void>((resolve) => agent.listen(agentSocket, resolve))
  t.teardown(() => agent.close())
  t.like(await machine.look(false), { machine: { isShellEnabled: false }, machineFault: '' })
})

test('a sign-in on a witness is checked by the nodes', async (t) => {
  const directory = mkdtempSync(join(tmpdir(), 'haechi-menu-'))
  const asked: string[] = []
  const host = ownAddress.includes(':') ? `[${ownAddress}]` : ownAddress
  const { address, apiAddress } = { address: `${host}:7400`, apiAddress: `${host}:8443` }
  await initCluster({ directory, id: 'node1', role: 'node', address, apiAddress, firstEntries: [] })
  const api = createSecureServer(
    { cert: readFileSync(join(directory, 'node.pem')), key: readFileSync(join(directory, 'node.key')) },
    (incoming, response) =>
      void (async () => {
        const { name, password } = JSON.parse((await incoming.toArray()).join('') || '{}') as {
          name?: string
          password?: string
        }
        asked.push(`${incoming.method} ${incoming.url} ${incoming.headers.authorization ?? name}`)
        const isRight = password === 'right'
        response
          .writeHead(isRight ? 200 : 401, { 'content-type': 'application/json' })
          .end(
            JSON.stringify(
              isRight
                ? { user: { role: name === 'kim' ? 'viewer' : 'administrator' }, token: 'a.b.c' }
                : { detail: 'The user name or the password is wrong.' },
            ),
          )
      })(),
  )
  await new Promise<void>((resolve) => api.listen(0, ownAddress, resolve))
  t.teardown(() => {
    api.close()
    rmSync(directory, { recursive: true, force: true })
  })
  const machine = openMachine(
    { directory, agentSocket: join(directory, 'agent.sock'), releaseFile: '', terminal: 'ttyS0' },
    openMemory(undefined, 'ttyS0'),
  )
  const signIn = (user: string, password: string) => machine.carryOut({ kind: 'sign-in', user, password, code: '' })
  const gone = { id: 'node2', role: 'node', address: '127.0.0.1:1', apiAddress: '127.0.0.1:1' }
  const member = { id: 'node1', role: 'node', address, apiAddress: `${host}:${(api.address() as AddressInfo).port}` }
  const become = (voters: readonly object[]): void => {
    writeFileSync(
      join(directory, 'identity.json'),
      JSON.stringify({ id: 'w', role: 'witness', address, apiAddress: '' }),
    )
    writeFileSync(join(directory, 'members.json'), JSON.stringify({ voters, learners: [] }))
  }
  become([{ id: 'w', role: 'witness', address, apiAddress: '' }, gone, member])
  t.deepEqual(await signIn('admin', 'right'), { kind: 'signed-in' })
  t.deepEqual(
    asked,
    ['POST /api/v1/session admin', 'DELETE /api/v1/session Bearer a.b.c'],
    'the session is ended again',
  )
  t.deepEqual(await signIn('admin', 'wrong'), { kind: 'failed', text: 'The user name or the password is wrong.' })
  t.deepEqual(await signIn('kim', 'right'), { kind: 'failed', text: 'kim is no administrator.' })
  become([gone])
  t.like(await signIn('admin', 'right'), {
    kind: 'failed',
    text: 'No node of the cluster responds, so signing in is not possible (connect ECONNREFUSED 127.0.0.1:1).',
  })
  rmSync(join(directory, 'identity.json'))
  t.regex(((await signIn('admin', 'right')) as { text: string }).text, /belongs to no cluster yet/)
})

onTerminal('a password reset needs no sign-in, and a failed action shows its cause', async (t) => {
  const machine = await lab(t)
  const screen = machine.start()
  await screen.until(/2 Admin password/)
  screen.press('2')
  await screen.until(/Create a new password\?/)
  await pause()
  screen.press('y')
  await screen.until(/one-time password[\s\S]* {4}new-one/)
  screen.press('\r')
  await screen.until(/4 Support bundle/)
  screen.press('4')
  await screen.until(/Create it now\?/)
  await pause()
  screen.press('y')
  await screen.until(/That did not work[\s\S]*The data partition is full\./)
})

onTerminal(
  'the language is chosen on a serial line and remembered; the screen of the machine has no Hangul',
  async (t) => {
    const machine = await lab(t)
    const serial = machine.start()
    await serial.until(/8 Korean/)
    serial.press('8')
    await serial.until(/8 English/)
    t.notRegex(await machine.start('linux').until(/7 Factory reset/), /Korean/)
  },
)

onTerminal('output of another machine on the line restarts nothing', async (t) => {
  const machine = await lab(t)
  const screen = machine.start()
  await screen.until(/5 Restart/)
  screen.press('\u001b[1;1H5 Restart  5y  y: yes  n: no  y')
  // The "n" has opened a form, and line ends have reached its button.
  screen.press('\r\n\r\n\r\n\r\n')
  await screen.until(/> \[ Change and restart \]/)
  screen.press('\u000385')
  await screen.until(/Restart this machine\?/)
  t.deepEqual(machine.asked, [])
})

onTerminal('the first screen takes at most 1.5 s at 9600 baud, and afterwards only changes are sent', async (t) => {
  const menu = await lab(t)
  const screen = menu.start()
  await screen.until(/5 Restart[\s\S]*Press a number/)
  screen.press('x')
  // When a poll begins, the result of the previous one has been drawn.
  await looksAfter(2)
  const first = screen.sent()
  t.true(Buffer.byteLength(first) < 1440, `${Buffer.byteLength(first)} bytes`)
  const news = await sentMeanwhile()
  // The clock in the first line changes once a minute, so never in two consecutive polls.
  t.is(news.includes(' UTC') ? await sentMeanwhile() : news, '')

  async function sentMeanwhile(): Promise<string> {
    const { length } = screen.sent()
    await looksAfter(2)
    return screen.sent().slice(length)
  }

  async function looksAfter(count: number): Promise<void> {
    const wanted = menu.looks + count
    await until('the menu polls again', () => menu.looks >= wanted)
  }
})
