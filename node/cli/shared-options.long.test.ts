/**
 * Runs each command that has a shared option, such as `--yes` or `--strict`, and checks that the option takes effect.
 * The commands come from the command tree, so a new one fails here until it has an entry below.
 */
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import test, { type ExecutionContext } from 'ava'
import type { Command } from 'commander'
import { createApi } from '../api/server.ts'
import { TestNode } from '../api/testing/node.ts'
import { validateDocument } from '../config/validate.ts'
import { commandLevel } from '../state/level.ts'
import { makeCertificate } from '../traffic/certificates/testing/chain.ts'
import { isAcceptedIn } from '../changes/effects/accept-query.ts'
import { EffectsRefused } from './core/effects-refused.ts'
import { Connection } from './core/connection.ts'
import { exit, type Terminal } from './core/terminal.ts'
import { makeProgram, runCli } from './program.ts'

const effectOptions = ['--yes', '--strict', '--accept-effect']
const sharedOptions = [...effectOptions, '--dry-run']

/** For each command: its arguments, then the command lines that prepare the node for it. */
const samples: Readonly<Record<string, readonly string[]>> = {
  'site publish': ['new.test --to 127.0.0.1:9005 --no-tls --no-test'],
  'site edit': ['shop.test --add-host www.shop.test'],
  'site rule': ['shop.test /api --pool next'],
  'site remove': ['shop.test'],
  'site sticky': ['shop.test on'],
  'site health': ['shop.test /healthz'],
  'site error-page': ['shop.test $HOME/page.html'],
  'site https': ['shop.test on --certificate shop', 'certificate put shop shop.pem'],
  'site address': ['shop.test --address 127.0.0.3'],
  'site redirect': ['shop.test/old /new'],
  'site access': ['shop.test --allow 192.0.2.0/24'],
  'site adopt': ['guarded.test'],
  'site maintenance': ['shop.test on'],
  'site canary': ['shop.test next 10 --no-guard'],
  'template apply': ['redis --to 127.0.0.1:6379'],
  'server drain': ['127.0.0.11'],
  'server disable': ['127.0.0.11'],
  'server enable': ['127.0.0.11', 'server disable 127.0.0.11'],
  'member add': ['web/c 127.0.0.13:8080'],
  'member weight': ['web/a 5'],
  'member remove': ['web/a'],
  'member drain': ['web/a'],
  'member disable': ['web/a'],
  'member enable': ['web/a', 'member disable web/a'],
  'listener disable': ['front'],
  'listener enable': ['front', 'listener disable front'],
  'map set': ['names b 2', 'map load names map.txt'],
  'map remove': ['names a', 'map load names map.txt'],
  'map load': ['names map.txt --default 0 --ignore-case'],
  'map delete': ['names', 'map load names map.txt'],
  'files put': ['rules rules.conf'],
  'files rollback': ['rules', 'files put rules rules.conf', 'files put rules next.conf'],
  'config apply': ['-f next.json'],
  'config rollback': ['1', 'member weight web/a 5'],
  'config undo': ['2', 'member weight web/a 5'],
  'schedule add': ['-f next.json --at 02:00'],
  'access-list put': ['office list.txt'],
  'access-list remove': ['office', 'access-list put office list.txt'],
  'waf exclude': ['front --route shop --rule 942100'],
  'waf review': ['shop.test --block'],
  'requests log': ['front'],
  'vip add': ['192.0.2.101 --name second'],
  'expiry note': ['provider/clientSecret 2032-06-30'],
  'expiry forget': ['provider/clientSecret'],
  'node drain': ['n2'],
  'node return': ['n2', 'node drain n2'],
  'certificate put': ['shop shop.pem'],
  'certificate rollback': ['shop', 'certificate put shop shop.pem', 'certificate put shop renewed.pem'],
  'certificate remove': ['shop', 'certificate put shop shop.pem'],
  'certificate request remove': ['shop', 'certificate request create shop shop.test'],
  'sessions purge': ['--all'],
  'node remove': ['w'],
  'vip hand-over': [''],
}

/**
 * These need real machines, a signing CA or another cluster. Here they only have to accept their options, and to report
 * as JSON that there is no node.
 */
const withoutNode: Readonly<Record<string, string>> = {
  'certificate sync': 'missing',
  'certificate request complete': 'shop shop.pem',
  'bans add': '192.0.2.7',
  'drill run': 'hand-over',
  'quorum serve-alone': '',
  'quorum override': 'n2',
  'system restart': 'n2',
  'system power-off': 'n2',
  'system restore': 'n2',
  'update start': '',
  'update rollback': '',
  'upgrade finish': '',
  restore: 'missing.backup',
  activate: '',
  recover: '--i-understand-what-may-be-lost',
  'kubernetes connect': 'prod',
}

/** Its `--strict` judges a file. */
const readOnly = new Set(['config check'])

const member = (name: string, host: number): object => ({ name, address: `127.0.0.${host}`, port: 8080 })
const input = {
  vips: [{ name: 'main', address: '192.0.2.100' }],
  bgp: { localAs: 65_001, neighbors: [{ name: 'tor', address: '192.0.2.254', remoteAs: 65_000 }] },
  secretDates: [{ path: 'provider/clientSecret', expires: '2031-06-30' }],
  pools: [
    { name: 'web', members: [member('a', 11), member('b', 12)] },
    { name: 'next', members: [member('a', 21)] },
  ],
  listeners: [
    {
      name: 'front',
      vip: 'main',
      port: 80,
      routes: [
        { name: 'shop', hosts: ['shop.test'], pool: 'web', waf: { mode: 'detect' } },
        { name: 'guarded', hosts: ['guarded.test'], pool: 'next', access: { allowSources: ['192.0.2.0/24'] } },
      ],
    },
  ],
}
const checked = validateDocument(structuredClone(input))
if (!checked.ok) throw new Error(JSON.stringify(checked.problems))
const { document } = checked

async function pem(): Promise<string> {
  const { pem: certificate, keyPem } = await makeCertificate('shop.test', { names: ['shop.test'] })
  return certificate + keyPem
}
const files = {
  'page.html': '<p>Sorry</p>',
  'map.txt': 'a 1\nc 3\n',
  'list.txt': '192.0.2.0/24\n',
  'rules.conf': 'SecRule ARGS "@contains x" "id:1,phase:2,deny"\n',
  'next.conf': 'SecRule ARGS "@contains y" "id:1,phase:2,deny"\n',
  'next.json': JSON.stringify({ ...input, pools: [...input.pools, { name: 'new', members: [member('a', 31)] }] }),
  'shop.pem': await pem(),
  'renewed.pem': await pem(),
  // The node derives the key for secrets from it.
  'ca.key': (await makeCertificate('cluster', { ca: true })).keyPem,
}

/** Stands for whatever harm the node predicts: every change of the command under test has this effect alone. */
const hardEffect = { id: 'sample', kind: 'pool-empty', object: 'web', isHard: true, text: 'A sample effect.' }
/** The queries of the requests that were no read and no dry run. */
const writes: URLSearchParams[] = []
let isPreparing = false
for (const name of ['call', 'change'] as const) {
  const send = Connection.prototype[name] as (...request: unknown[]) => Promise<unknown>
  Connection.prototype[name] = async function <T>(this: Connection, method: string, path: string, options?: object) {
    const url = new URL(path, 'http://localhost')
    const query = new URLSearchParams(url.search)
    // The node would judge the real effects, which are not those of the test.
    const isUpload = /^(PUT|POST) \/certificates\//.test(`${method} ${path}`)
    if (query.has('strict') || query.has('accept') || isUpload) {
      if (!isPreparing && !isAcceptedIn(query.get('accept')?.split(',') ?? [], hardEffect.id))
        throw new EffectsRefused([hardEffect])
      url.searchParams.set('accept', 'all')
    }
    const body = await send.call(this, method, url.pathname + url.search, options)
    const isPreview = query.has('dryRun') || url.pathname === '/config/validate'
    if (method !== 'GET' && !isPreview) writes.push(query)
    return (isPreview ? { ...(body as object), effects: [hardEffect] } : body) as T
  }
}

function* commandsOf(parent: Command, path: readonly string[] = []): Generator<[name: string, command: Command]> {
  for (const command of parent.commands) {
    yield [[...path, command.name()].join(' '), command]
    yield* commandsOf(command, [...path, command.name()])
  }
}

const has = (command: Command, flag: string): boolean => command.options.some(({ long }) => long === flag)
const storesComment = (command: Command): boolean =>
  command.options.some(({ description }) => description === 'comment stored with the revision')
const commands = [...commandsOf(await makeProgram({ env: {} } as Terminal))].filter(
  ([name, command]) =>
    !readOnly.has(name) && (storesComment(command) || sharedOptions.some((flag) => has(command, flag))),
)

/** Runs a command on a terminal whose user says no, against a new node if the command has a sample. */
async function run(t: ExecutionContext, name: string, flags: string) {
  const directory = mkdtempSync(join(tmpdir(), 'haechi-options-'))
  t.teardown(() => rmSync(directory, { recursive: true, force: true }))
  for (const [file, text] of Object.entries(files)) writeFileSync(join(directory, file), text)
  const haechi = async (line: string, interactive: boolean) => {
    const seen = { out: '', err: '', questions: 0 }
    const ask = async (): Promise<string> => String(seen.questions++)
    const code = await runCli(
      line
        .split(' ')
        .filter(Boolean)
        .map((word) => word.replace('$HOME', directory)),
      {
        out: (text) => (seen.out += text),
        err: (text) => (seen.err += text),
        env: { HOME: directory, HAECHI_DIR: directory },
        interactive,
        colour: false,
        cwd: directory,
        readInput: ask,
        askPassword: ask,
        askText: ask,
        askConfirm: async () => (await ask()) === 'yes',
      },
    )
    return { ...seen, code, label: `${line}: ${seen.err}` }
  }
  const [words, ...preparation] = samples[name] ?? []
  if (words === undefined) return { ...(await haechi(`${name} ${withoutNode[name]} ${flags}`, false)), committed: [] }
  const node = await TestNode.create(directory, structuredClone(document))
  const support = ['n1', 'n2', 'w'].map((id) => ({ id, commandLevel, version: node.version }))
  await node.submit({ kind: 'raise-level', actor: { name: 'system', from: '', node: 'n1' }, to: commandLevel, support })
  const place = { host: '127.0.0.1', port: 0, socketPath: join(directory, 'api.sock'), consoleDirectory: directory }
  const api = await createApi(node, place, () => undefined)
  try {
    isPreparing = true
    for (const line of preparation) {
      const { code, label } = await haechi(line, false)
      t.is(code, exit.ok, label)
    }
    isPreparing = false
    const before = node.commands.length
    writes.length = 0
    const result = await haechi(`${name} ${words} ${flags}`, true)
    return { ...result, committed: node.commands.slice(before) }
  } finally {
    await api.close()
  }
}

test('each command with a shared option has a sample, and each sample has a command', (t) => {
  t.deepEqual(commands.map(([name]) => name).sort(), Object.keys({ ...samples, ...withoutNode }).sort())
})

test('a command that creates a revision has all options for hard effects', (t) => {
  // A restore replaces the whole cluster state, and the node predicts no effects for it.
  const creating = commands.filter(
    ([name, command]) => name !== 'restore' && (storesComment(command) || has(command, '--strict')),
  )
  const lacking = creating.filter(([, command]) => !effectOptions.every((flag) => has(command, flag)))
  t.deepEqual(
    lacking.map(([name]) => name),
    [],
  )
})

for (const [name, command] of commands) {
  const flagsOf = (...flags: string[]): string => flags.filter((flag) => has(command, flag.split('=')[0]!)).join(' ')

  if (name in withoutNode)
    test.serial(`${name} accepts its shared options`, async (t) => {
      const { code, out, label } = await run(t, name, `${flagsOf('--yes', '--dry-run')} --json`)
      t.not(code, exit.usage, label)
      t.notThrows(() => JSON.parse(out), label)
    })

  if (name in samples)
    test.serial(`${name} obeys its shared options`, async (t) => {
      t.timeout(60_000)
      const confirmed = await run(t, name, flagsOf('--yes', '--accept-effect=all', '--comment=why'))
      t.like(confirmed, { code: exit.ok, questions: 0 }, confirmed.label)
      if (storesComment(command)) t.regex(JSON.stringify(confirmed.committed), /"comment":"[^"]*why"/, confirmed.label)

      if (has(command, '--yes')) {
        const { code, questions, committed, label } = await run(t, name, '')
        t.deepEqual([code, questions, committed], [exit.error, 1, []], label)
      }

      const scripted = await run(t, name, `${flagsOf('--yes', '--accept-effect=sample')} --json`)
      t.like(scripted, { code: exit.ok, questions: 0 }, scripted.label)
      t.notThrows(() => JSON.parse(scripted.out), scripted.label)
      if (has(command, '--accept-effect')) t.deepEqual(writes.at(-1)?.getAll('accept'), ['sample'], scripted.label)

      if (has(command, '--accept-effect')) {
        const { code, err, committed, label } = await run(t, name, flagsOf('--yes', '--strict'))
        t.deepEqual([code, err.includes('--accept-effect sample'), committed], [exit.error, true, []], label)
      }
      if (has(command, '--dry-run')) {
        const dry = await run(t, name, `${flagsOf('--yes', '--accept-effect=sample')} --dry-run --json`)
        t.deepEqual([dry.code, dry.committed], [exit.ok, []], dry.label)
        t.notThrows(() => JSON.parse(dry.out), dry.label)
      }
      if (has(command, '--dry-run') && has(command, '--accept-effect')) {
        const { code, err, label } = await run(t, name, '--dry-run')
        t.deepEqual([code, err.includes('--accept-effect sample')], [exit.error, true], label)
      }
    })
}
