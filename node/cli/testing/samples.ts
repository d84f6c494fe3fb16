/** For tests: a working command line for each command that changes something, and the node and files that it needs. */
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import type { ExecutionContext } from 'ava'
import type { Command } from 'commander'
import { createApi } from '../../api/server.ts'
import { TestNode } from '../../api/testing/node.ts'
import { validateDocument } from '../../config/validate.ts'
import { commandLevel } from '../../state/level.ts'
import { makeCertificate } from '../../traffic/certificates/testing/chain.ts'
import { exit, type Terminal } from '../core/terminal.ts'
import { makeProgram, runCli } from '../program.ts'

/** For each command: its arguments, then the command lines that prepare the node for it. */
export const samples: Readonly<Record<string, readonly string[]>> = {
  'site publish': ['new.test --to 127.0.0.1:9005 --no-tls --no-test'],
  'site edit': ['shop.test --add-host www.shop.test', 'site adopt shop.test --yes'],
  'site rule': ['shop.test /api --pool next', 'site adopt shop.test --yes'],
  'site remove': ['shop.test', 'site adopt shop.test --yes'],
  'site sticky': ['shop.test on'],
  'site health': ['shop.test /healthz'],
  'site error-page': ['shop.test $HOME/page.html'],
  'site https': ['shop.test on --certificate shop', 'certificate put shop shop.pem', 'site adopt shop.test --yes'],
  'site address': ['shop.test --address 127.0.0.3', 'site adopt shop.test --yes'],
  'site redirect': ['shop.test/old /new', 'site adopt shop.test --yes'],
  'site access': ['shop.test --allow 192.0.2.0/24'],
  'site adopt': ['guarded.test'],
  'site maintenance': ['shop.test on'],
  'site canary': ['shop.test next 10 --no-guard', 'site adopt shop.test --yes'],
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
  'kubernetes connect': ['prod --kubeconfig kubeconfig'],
}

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
const server = 'https://127.0.0.1:1'
const ca = await makeCertificate('cluster', { ca: true })
const files = {
  'page.html': '<p>Sorry</p>',
  'map.txt': 'a 1\nc 3\n',
  'list.txt': '192.0.2.0/24\n',
  'rules.conf': 'SecRule ARGS "@contains x" "id:1,phase:2,deny"\n',
  'next.conf': 'SecRule ARGS "@contains y" "id:1,phase:2,deny"\n',
  'next.json': JSON.stringify({ ...input, pools: [...input.pools, { name: 'new', members: [member('a', 31)] }] }),
  kubeconfig: JSON.stringify({
    'current-context': 'prod',
    contexts: ['prod', 'with-ca'].map((name) => ({ name, context: { cluster: name, user: 'haechi' } })),
    clusters: [
      { name: 'prod', cluster: { server } },
      { name: 'with-ca', cluster: { server, 'certificate-authority-data': btoa(ca.pem) } },
    ],
    users: [{ name: 'haechi', user: { token: 'abc' } }],
  }),
  'shop.pem': await pem(),
  'renewed.pem': await pem(),
  // The node derives the key for secrets from it.
  'ca.key': ca.keyPem,
}

function* commandsOf(parent: Command, path: readonly string[] = []): Generator<[name: string, command: Command]> {
  for (const command of parent.commands) {
    yield [[...path, command.name()].join(' '), command]
    yield* commandsOf(command, [...path, command.name()])
  }
}

export const allCommands = new Map(commandsOf(await makeProgram({ env: {} } as Terminal)))
export const has = (command: Command, flag: string): boolean => command.options.some(({ long }) => long === flag)

/** A directory with the files of the samples. Its terminal's user says no. */
export function workplace(t: ExecutionContext) {
  const directory = mkdtempSync(join(tmpdir(), 'haechi-samples-'))
  t.teardown(() => rmSync(directory, { recursive: true, force: true }))
  for (const [file, text] of Object.entries(files)) writeFileSync(join(directory, file), text)
  const haechi = async (line: string, { interactive = false, env = {} } = {}) => {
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
        env: { HOME: directory, HAECHI_DIR: directory, ...env },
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
  /** Starts a node, and runs these command lines. The caller closes `api`. */
  const start = async (preparation: readonly string[]) => {
    const node = await TestNode.create(directory, structuredClone(document))
    const support = ['n1', 'n2', 'w'].map((id) => ({ id, commandLevel, version: node.version }))
    const actor = { name: 'system', from: '', node: 'n1' }
    await node.submit({ kind: 'raise-level', actor, to: commandLevel, support })
    const place = { host: '127.0.0.1', port: 0, socketPath: join(directory, 'api.sock'), consoleDirectory: directory }
    const api = await createApi(node, place, () => undefined)
    for (const line of preparation) {
      const { code, label } = await haechi(line)
      if (code === exit.ok) continue
      await api.close()
      throw new Error(label)
    }
    return { node, api }
  }
  return { directory, haechi, start }
}
