/**
 * The units and settings of `root/` against docs/reference/appliance-security.md, against systemd itself, and against what the product
 * opens.
 */
import { execFile } from 'node:child_process'
import { globSync, mkdtempSync, readFileSync, readlinkSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { basename, join } from 'node:path'
import { fileURLToPath } from 'node:url'
import { promisify } from 'node:util'
import test from 'ava'
import { apiPort, nodePort } from './settings/rules.ts'
import { skipIf, whyNoPrograms } from '../vip/testing/prerequisites.ts'

const run = promisify(execFile)
const root = fileURLToPath(new URL('./root', import.meta.url))
const unitFolder = join(root, 'usr/lib/systemd/system')
const read = (path: string): string => readFileSync(join(root, path), 'utf8')
const docs = readFileSync(fileURLToPath(new URL('../docs/reference/appliance-security.md', import.meta.url)), 'utf8')
const units = globSync(join(unitFolder, '*.{service,socket,mount,slice}'))
const services = globSync(join(unitFolder, '*.service'))
/** Cells of the rows of a table in the docs, by its first heading. */
function rowsOf(heading: string): string[][] {
  const [, table = ''] = new RegExp(`^\\| ${heading} \\|.*\\n\\|[-|]+\\n((?:\\|.*\\n)+)`, 'm').exec(docs) ?? []
  return table
    .trim()
    .split('\n')
    .map((row) =>
      row
        .split('|')
        .slice(1, -1)
        .map((cell) => cell.trim()),
    )
}
const withSystemd = skipIf(test, whyNoPrograms('systemd-analyze'))

withSystemd('systemd-analyze verify accepts the units', async (t) => {
  // The trailing empty entry adds the default directories, which have Debian's units.
  const { stderr } = await run('systemd-analyze', ['verify', '--man=no', ...units], {
    env: { ...process.env, SYSTEMD_UNIT_PATH: `${unitFolder}:` },
  }).catch((error: { stderr: string }) => error)
  // The programs are in the image, not here.
  const faults = stderr.split('\n').filter((line) => line !== '' && !/is not executable: No such file/.test(line))
  t.deepEqual(
    faults.filter((line) => /haechi|var\.mount/.test(line)),
    [],
  )
})

withSystemd('network-facing units stay within their systemd-analyze security scores', async (t) => {
  // As `systemd-analyze security` counts: 0 is the best, 10 the worst; most of Debian's services have more than 9.
  for (const [unit, most] of [
    ['haechi', 3.2],
    ['haechi-join', 2],
    ['haechi-menu@', 2.5],
  ] as const) {
    const { stdout } = await run(
      'systemd-analyze',
      ['security', '--offline=yes', '--no-pager', join(unitFolder, `${unit}.service`)],
      { env: { ...process.env, SYSTEMD_UNIT_PATH: `${unitFolder}:` } },
    )
    const exposure = Number(/Overall exposure level for \S+: ([\d.]+)/.exec(stdout)?.[1])
    t.true(exposure <= most, `${unit}: ${exposure}\n${stdout}`)
  }
})

test('every unit runs as the docs say, and nothing as root without a reason there', (t) => {
  const told = new Map(
    rowsOf('unit').map(([unit = '', user = '', , why = '']) => [unit.replaceAll('`', ''), { user, why }]),
  )
  for (const file of services) {
    const name = basename(file, '.service')
    const user = /^User=(.*)$/m.exec(readFileSync(file, 'utf8'))?.[1] ?? 'root'
    const row = told.get(name)
    t.truthy(row, `${name} is not in docs/reference/appliance-security.md`)
    t.is(/^`?([\w-]+)/.exec(row?.user ?? '')?.[1], user, name)
    t.true((row?.why ?? '').length > 20, `${name}: why?`)
  }
  for (const name of told.keys())
    t.true(
      name === 'ssh' || services.some((file) => basename(file, '.service') === name),
      `${name} is in the docs, but there is no such unit`,
    )
})

test('the node has the capabilities that the docs list, and may call bpf', (t) => {
  const unit = read('usr/lib/systemd/system/haechi.service')
  const [, , documented = ''] = rowsOf('unit').find(([name]) => name === '`haechi`') ?? []
  for (const setting of ['AmbientCapabilities', 'CapabilityBoundingSet'])
    t.is(new RegExp(`^${setting}=(.*)$`, 'm').exec(unit)?.[1], documented.replaceAll(/[`,]/g, ''))
  t.regex(unit, /^SystemCallFilter=.* bpf$/m)
})

test('the menu runs as its own user, so that a compromised node cannot become root through it', (t) => {
  const userOf = (file: string): string => /^User=(.*)$/m.exec(readFileSync(file, 'utf8'))?.[1] ?? 'root'
  const opensConsole = services.filter((file) =>
    /^SupplementaryGroups=.*\bhaechi-console\b/m.test(readFileSync(file, 'utf8')),
  )
  t.deepEqual(
    opensConsole.map((file) => basename(file)),
    ['haechi-menu@.service'],
  )
  const user = userOf(opensConsole[0]!)
  t.deepEqual(
    services.filter((file) => userOf(file) === user),
    opensConsole,
  )
  t.regex(read('usr/lib/sysusers.d/haechi.conf'), new RegExp(`^u ${user} \\d+ `, 'm'))
  // The menu must not use a compile cache that the node can write either.
  const [, cache] =
    /^Environment=NODE_COMPILE_CACHE=(.*)$/m.exec(read('usr/lib/systemd/system/haechi-menu@.service.d/memory.conf')) ??
    []
  t.notRegex(read('usr/lib/tmpfiles.d/haechi.conf'), new RegExp(`^R ${cache} `, 'm'))
})

test('the menu on the screen does not wait for a device unit that systemd lacks', (t) => {
  t.false(read('usr/lib/systemd/system/haechi-menu@.service').includes('.device'))
})

test('CPU priorities do not starve logind and the menu while a node starts', (t) => {
  for (const file of units) t.notRegex(readFileSync(file, 'utf8'), /^(CPU|IO)Weight=/m, file)
})

test('every enabled unit exists', (t) => {
  const links = globSync(join(unitFolder, '*.wants/*'))
  t.true(links.length > 8)
  for (const link of links) t.true(units.includes(join(unitFolder, basename(readlinkSync(link)))), link)
})

test('the health gate does not wait for a join, so that a waiting machine is marked good', (t) => {
  const before = new Map<string, string[]>()
  for (const file of units) {
    for (const [, way, names = ''] of readFileSync(file, 'utf8').matchAll(/^(After|Before)=(.*)$/gm)) {
      for (const name of names.split(' ')) {
        const [unit, earlier] = way === 'After' ? [basename(file), name] : [name, basename(file)]
        before.set(unit, [...(before.get(unit) ?? []), earlier])
      }
    }
  }
  const waitsFor = new Set(['haechi-health.service'])
  for (const unit of waitsFor) for (const earlier of before.get(unit) ?? []) waitsFor.add(earlier)
  t.true(waitsFor.has('haechi.service'))
  t.false(waitsFor.has('haechi-join.service'))
})

test('the ssh host key is created atomically, so that a power cut cannot leave an empty one', async (t) => {
  const folder = mkdtempSync(join(tmpdir(), 'haechi-ssh-'))
  t.teardown(() => rmSync(folder, { recursive: true }))
  const [, command = ''] =
    /^ExecStartPre=\/bin\/sh -ec '(.*)'$/m.exec(read('usr/lib/systemd/system/ssh.service.d/haechi.conf')) ?? []
  const start = () => run('sh', ['-ec', command.replace('/data/appliance/ssh', folder)])
  const key = join(folder, 'host_ed25519')
  writeFileSync(key, '')
  await start()
  const made = readFileSync(key, 'utf8')
  t.regex(made, /^-----BEGIN OPENSSH PRIVATE KEY-----\n/)
  await start()
  t.is(readFileSync(key, 'utf8'), made, 'it stays')
})

test('the ports in the docs are those that the product opens', (t) => {
  const ports = rowsOf('port').map(([port = '']) => port)
  t.deepEqual(ports, [String(nodePort), String(apiPort), 'those of the listeners', '7953', '179', '3784', '22'])
  // The rules match Haechi's sockets, not its ports. The ports that they name are for replies to other programs.
  const firewall = read('usr/share/haechi/firewall.nft').replaceAll(/#.*/g, '')
  t.deepEqual(
    [...firewall.matchAll(/dport ([\d{][^}\n]*?) /g)].map(([, port]) => port),
    ['68', '546'],
  )
  t.true(read('usr/lib/systemd/system/ssh.service.d/haechi.conf').includes('open-tcp { 22 }'))
})

test("the ephemeral port range excludes Haechi's own ports", (t) => {
  const [, first = '0'] = /ip_local_port_range = (\d+)/.exec(read('usr/lib/sysctl.d/60-haechi.conf')) ?? []
  t.true(Number(first) > Math.max(nodePort, apiPort))
})

test('every kernel setting has a comment with its reason', (t) => {
  let reason = ''
  for (const line of read('usr/lib/sysctl.d/60-haechi.conf').split('\n').slice(1)) {
    if (line.startsWith('#')) reason = line
    else if (line === '') reason = ''
    else t.true(reason.length > 20 && /^-?[\w.]+ = \S/.test(line), line)
  }
})
