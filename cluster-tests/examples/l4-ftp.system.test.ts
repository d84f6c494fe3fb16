/** l4-ftp.yaml in a real kernel: host `a` forwards between curl and vsftpd or tftpd on host `b`. Needs root. */
import { chmodSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import test, { type ExecutionContext } from 'ava'
import { validateDocument } from '../../node/config/validate.ts'
import { servicesOf } from '../../node/traffic/forward/nat/plan.ts'
import { rulesetOf, transaction } from '../../node/traffic/forward/nat/ruleset.ts'
import { parse } from 'yaml'
import type { ConfigurationDocument } from '../../node/config/schema/document.ts'
import { Hosts, run, until, whyNoHosts } from '../../vip/testing/hosts.ts'
import { skipIf } from '../../vip/testing/prerequisites.ts'
import { inside, spawnInside } from '../../testing/namespaces.ts'

const onHosts = skipIf(test.serial, await whyNoHosts('nft', 'ss', 'curl', 'vsftpd', 'in.tftpd'))
const example = readFileSync(join(import.meta.dirname, '../../docs/examples', 'l4-ftp.yaml'), 'utf8')
const nat = new URL('../../node/traffic/forward/nat/', import.meta.url).href
const content = 'firmware\n'.repeat(2000)
const vip = '10.77.0.100'

function documentOf(text: string): ConfigurationDocument {
  const checked = validateDocument(parse(text))
  if (!checked.ok) throw new Error(JSON.stringify(checked.problems))
  return checked.document
}

/** Applies each document in turn on host `a`. @returns the listeners' errors */
const apply = (hosts: Hosts, ...texts: string[]): Promise<string> =>
  hosts.script(
    'a',
    `
    import { Forwarding } from '${nat}forwarding.ts'
    const forwarding = new Forwarding({ log() {}, gossip() {}, changed() {}, healthOf: () => 'checking' })
    for (const document of ${JSON.stringify(texts.map(documentOf))}) {
      await forwarding.apply(document)
      for (const { error } of forwarding.listeners()) if (error) console.log(error)
    }
    process.exit(0)`,
  )

async function setUp(t: ExecutionContext): Promise<Hosts> {
  // It fails harmlessly where the helpers are built into the kernel.
  await run(['modprobe', '-a', 'nf_nat_ftp', 'nf_nat_tftp'])
  const hosts = await Hosts.make()
  const root = mkdtempSync(join(tmpdir(), 'haechi-ftp-'))
  t.teardown(() => hosts.remove())
  t.teardown(() => rmSync(root, { recursive: true }))
  chmodSync(root, 0o755)
  writeFileSync(join(root, 'file'), content)
  const vsftpd = (port: number): string[] => {
    const settings = `listen=NO listen_ipv6=YES listen_port=${port} anonymous_enable=YES ftp_username=daemon anon_root=${root}
      secure_chroot_dir=${root} seccomp_sandbox=NO isolate=NO connect_from_port_20=YES pasv_min_port=${port + 2000} pasv_max_port=${port + 2100}`
    writeFileSync(join(root, `${port}.conf`), `${settings.replaceAll(/\s+/g, '\n')}\n`)
    return ['vsftpd', join(root, `${port}.conf`)]
  }
  for (const argv of [vsftpd(21), vsftpd(63_000), ['in.tftpd', '--foreground', '--secure', root]]) {
    const server = spawnInside(hosts.namespace('b'), argv)
    t.teardown(() => void server.kill())
  }
  await hosts.in('a', 'ip', 'address', 'add', `${vip}/32`, 'dev', 'eth0')
  await hosts.in('a', 'ip', 'address', 'add', 'fd77::100/128', 'dev', 'eth0', 'nodad')
  await until('the servers listen', async () => {
    const { output } = await hosts.in('b', 'ss', '-lntu')
    return [21, 69, 63_000].every((port) => output.includes(`:${port} `))
  })
  return hosts
}

async function download(hosts: Hosts, ...args: string[]): Promise<string> {
  const { output } = await hosts.in('client', 'curl', '-sS', '--noproxy', '*', '--max-time', '5', ...args)
  return output === content ? 'complete' : output.slice(0, 200)
}

const variants = {
  SNAT: example,
  transparent: example.replaceAll('forward: nat', 'forward: nat, transparent: true'),
  IPv6: example.replaceAll('10.77.0.', 'fd77::'),
}

for (const [name, text] of Object.entries(variants)) {
  onHosts(`${name}: active FTP, passive FTP, TFTP and a large range transfer a file`, async (t) => {
    const hosts = await setUp(t)
    if (name === 'transparent') await hosts.in('b', 'ip', 'route', 'add', '10.77.0.3', 'via', vip)
    t.is(await apply(hosts, text), '')
    const host = name === 'IPv6' ? '[fd77::100]' : vip
    for (const options of [['-P-'], ['-P-', '--disable-eprt'], []])
      t.is(await download(hosts, ...options, `ftp://${host}/file`), 'complete', options.join(' '))
    t.is(await download(hosts, `tftp://${host}/file`), 'complete')
    t.is(await download(hosts, `ftp://${host}:63000/file`), 'complete')
  })
}

onHosts('after the helper is removed, active FTP fails', async (t) => {
  const hosts = await setUp(t)
  t.is(
    await apply(
      hosts,
      example,
      example.replace('name: ftp', 'name: renamed'),
      example.replaceAll(/, natHelper: \w+/g, ''),
    ),
    '',
  )
  t.regex(await download(hosts, '-P-', `ftp://${vip}/file`), /^curl: \(30\)/, 'the PORT command fails')
})

onHosts('a node that does not know a control connection resets it, so that the client reconnects', async (t) => {
  const hosts = await setUp(t)
  await apply(hosts, example)
  const forget = `
    import { Conntrack } from '${nat}conntrack.ts'
    const conntrack = new Conntrack()
    await conntrack.all(({ key }) => conntrack.remove([key]))`
  const argv = ['netns', 'exec', hosts.namespace('a'), process.execPath, '--input-type=module', '-e', forget]
  const client = `
    import { execFileSync } from 'node:child_process'
    import { connect } from 'node:net'
    const socket = connect(21, '${vip}').on('error', ({ code }) => console.log(code)).once('data', () => {
      execFileSync('ip', ${JSON.stringify(argv)}, { stdio: 'ignore' })
      socket.write('QUIT\\r\\n')
    })`
  t.is(await hosts.script('client', client), 'ECONNRESET\n')
})

onHosts('with several gateways, only the packets to the client use the routing table of the VIP', async (t) => {
  const hosts = await setUp(t)
  const rules = rulesetOf(
    servicesOf(documentOf(example), () => 'up'),
    { closed: [4], full: new Set(), routeMarks: { [vip]: 7 } },
  )
  const script = `nft -f - && sysctl -qw net.ipv4.ip_forward=1 && ip rule add fwmark 7 to 10.77.0.2 prohibit &&
    ip rule add iif eth0 fwmark 0/7 from 10.77.0.2 to 10.77.0.3 prohibit`
  t.deepEqual(await run(inside(hosts.namespace('a'), ['sh', '-c', script]), transaction(undefined, rules)), {
    code: 0,
    output: '',
  })
  for (const args of [['-P-', `ftp://${vip}/file`], [`ftp://${vip}/file`], [`tftp://${vip}/file`]])
    t.is(await download(hosts, ...args), 'complete')
})
