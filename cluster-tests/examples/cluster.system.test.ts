/**
 * The examples that need a cluster, one after the other with the same one: its certificate store, its session table,
 * its metrics.
 */
import { spawn } from 'node:child_process'
import { once } from 'node:events'
import { appendFileSync, readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { connect } from 'node:tls'
import test from 'ava'
import { parse } from 'yaml'
import type { ClusterOverview } from '../../node/api/contract/types.ts'
import { DevCluster, freeBasePort, fetchOnce, until } from '../e2e/dev-cluster.ts'
import { changed } from './example.ts'
import { skipIf, whyNoPrograms } from '../../vip/testing/prerequisites.ts'
import { sampleDocument } from '../../node/cli/dev-site.ts'

const root = join(import.meta.dirname, '../..')
const address = '127.13.9.1'
const port = 18445

let cluster: DevCluster
test.before(async (t) => {
  t.timeout(120_000)
  cluster = new DevCluster({ vip: `${address}:18415`, basePort: await freeBasePort() })
  await cluster.ready(sampleDocument)
})
test.after.always(() => cluster.destroy())

/** Runs a command that must succeed, and returns all its output. */
async function run(command: string, args: readonly string[]): Promise<string> {
  const child = spawn(command, args, {
    env: { ...process.env, HAECHI_DIR: join(cluster.directory, 'node1'), PORT: String(port), NO_COLOR: '1' },
  })
  let output = ''
  for (const stream of [child.stdout, child.stderr]) stream.on('data', (data: Buffer) => (output += data.toString()))
  const [code] = (await once(child, 'exit')) as [number]
  if (code !== 0) throw new Error(`${command} ${args.join(' ')} ended with ${code}:\n${output}`)
  return output
}
const example = (name: string): Promise<string> => run('sh', [join(root, 'docs/examples', name)])

/** SHA-256 of the certificate that the listener shows. */
function shown(): Promise<string> {
  return new Promise((resolve, reject) => {
    const socket = connect({ host: address, port, servername: 'www.example.com', rejectUnauthorized: false })
    socket.setTimeout(3000, () => socket.destroy(new Error('no handshake in time')))
    socket.once('error', reject)
    socket.once('secureConnect', () => {
      resolve(socket.getPeerX509Certificate()!.fingerprint256.replaceAll(':', '').toLowerCase())
      socket.destroy()
    })
  })
}

skipIf(test.serial, whyNoPrograms('openssl'))('signing-request.sh: a request is signed and completed', async (t) => {
  t.timeout(120_000)
  t.regex(await example('signing-request.sh'), /intranet is stored: O=Example, CN=intranet.example.com/)
  t.is((await cluster.api<unknown>('node1', 'DELETE', '/certificates/intranet')).status, 204)
})

skipIf(test.serial, whyNoPrograms('openssl'))(
  'certificate-store.sh: a certificate is uploaded, served and renewed',
  async (t) => {
    t.timeout(120_000)
    t.regex(await example('certificate-store.sh'), /shows the certificate\.[^]*shows the renewed certificate\./)
    const stored = await cluster.api<unknown>('node2', 'GET', '/certificates/www')
    t.is(stored.status, 200)
    t.true(
      JSON.stringify(stored.body)
        .toLowerCase()
        .replaceAll(':', '')
        .includes(await shown()),
      'what the listener shows is what the other node has',
    )
  },
)

skipIf(test.serial, whyNoPrograms('curl'))(
  'requests.sh: live and top requests can be read from either node',
  async (t) => {
    t.timeout(120_000)
    // One of the nodes holds the VIP, so the other one shows requests that it has not served.
    for (const node of ['node1', 'node2']) {
      const directory = join(cluster.directory, node)
      const output = await run('env', [
        `HAECHI_DIR=${directory}`,
        'sh',
        join(root, 'docs/examples', 'requests.sh'),
        node,
      ])
      t.regex(output, new RegExp(`^\\S+ \\S+ node[12] 127\\.0\\.0\\.1 \\S+ GET \\S+/${node} 200 `))
      t.regex(output, new RegExp(`^ +~\\d+ +0 +\\S+ +\\S+/${node}$`, 'm'))
      t.notRegex(output, /secret|Not included/)
    }
  },
)

test.serial('report.sh: this month is printed, and last month is saved as time without data', async (t) => {
  t.timeout(120_000)
  const file = join(cluster.directory, 'last month.csv')
  t.regex(await run('sh', [join(root, 'docs/examples', 'report.sh'), file]), /^Total .*Saved last month/ms)
  t.regex(readFileSync(file, 'utf8'), /^total,,.*,\d+,{11}\r$/m)
})

test.serial('team-grant.sh: a token drains its pool through either node, until its grant is removed', async (t) => {
  t.timeout(180_000)
  for (const node of [1, 2] as const) {
    const output = await run('sh', [join(root, 'docs/examples', 'team-grant.sh'), cluster.consoleUrl(node)])
    t.regex(output, /sample-a gets no new clients[^]*Adding a member was refused[^]*Draining was refused/)
  }
})

test.serial('haechi logs --access finds a status in the logs of both nodes', async (t) => {
  t.timeout(120_000)
  const line = (second: number, path: string, status: number): string =>
    `192.0.2.1 - - [02/Jan/2026:12:00:0${second} +0000] "GET ${path} HTTP/1.1" ${status} 10\n`
  for (const n of [1, 2])
    appendFileSync(join(cluster.directory, `node${n}`, 'access.log'), line(n, '/down', 503) + line(n, '/503', 200))
  const output = await run(process.execPath, [join(root, 'node/cli/haechi.cjs'), 'logs', '--access', '--status', '503'])
  t.regex(output, /^TIME.*\n.* node1 .* 503 +GET \/down\n.* node2 .* 503 +GET \/down\n$/)
})

skipIf(test.serial, whyNoPrograms('curl'))(
  'sessions.sh: a persistence entry is created, listed and purged',
  async (t) => {
    t.timeout(120_000)
    const output = await example('sessions.sh')
    // The ttl is an hour, and an entry lasts up to a quarter longer.
    t.regex(output, /^samples +source +127\.0\.0\.1 +sample-[ab] +4[45]\d\d s$[^]*1 entries removed/m)
    t.regex(output, /\n0 shown; 0 entries in the table\.\n$/)
  },
)

test.serial(
  "prometheus.yaml, prometheus-rules.yaml: the user may read the metrics, and every alert's metric exists",
  async (t) => {
    t.timeout(120_000)
    const read = <T>(name: string): T => parse(readFileSync(join(root, 'docs/monitoring', name), 'utf8')) as T
    const { scrape_configs: jobs, rule_files: files } = read<{
      scrape_configs: { metrics_path: string; basic_auth: { username: string } }[]
      rule_files: string[]
    }>('prometheus.yaml')
    const {
      metrics_path: path,
      basic_auth: { username },
    } = jobs[0]!
    t.deepEqual(files, ['prometheus-rules.yaml'])
    const added = await run(process.execPath, [
      join(root, 'node/cli/main.ts'),
      'user',
      'add',
      username,
      '--keep-password',
    ])
    const password = / Password: (\S+)/.exec(added)![1]!
    await fetchOnce(cluster.vipUrl)
    // Only a pool in maintenance has the metric that silences its alerts.
    const part = join(cluster.directory, 'maintenance.json')
    const members = [{ name: 'a', address: '127.0.0.1', port: cluster.basePort + 21 }]
    writeFileSync(part, JSON.stringify({ pools: [{ name: 'planned', members, maintenance: { enabled: true } }] }))
    await run(process.execPath, [join(root, 'node/cli/main.ts'), 'config', 'apply', '--part', '-f', part, '--yes'])
    const authorization = `Basic ${Buffer.from(`${username}:${password}`).toString('base64')}`
    const pages = async (): Promise<string> => {
      const answers = await Promise.all(
        ([1, 2] as const).map((node) =>
          fetchOnce(`${cluster.consoleUrl(node)}${path}`, { headers: { authorization } }),
        ),
      )
      return answers.map(({ status, body }) => (status === 200 ? body : '')).join('\n')
    }
    const { groups } = read<{ groups: { rules: { alert: string; expr: string }[] }[] }>('prometheus-rules.yaml')
    const wanted = groups.flatMap(({ rules }) =>
      rules.flatMap(({ alert, expr }) =>
        [...expr.matchAll(/(haechi_[a-z_]+)(?:\{(.*?)\})?/g)].map(([, name = '', label = '']) => ({
          alert,
          name,
          label,
        })),
      ),
    )
    t.true(wanted.length >= groups.flatMap(({ rules }) => rules).length)
    for (const { alert, name, label } of wanted) {
      // These need a router, a circuit breaker, a database or a fault; node/observe/metrics/monitoring.test.ts checks them.
      if (/^haechi_(bgp_|pool_circuit|member_slow|member_standby|alarm$)/.test(name)) continue
      await until(`${alert}: ${name}{${label}} is there`, async () =>
        (await pages())
          .split('\n')
          .some(
            (line) =>
              line.startsWith(`${name}${label === '' ? '' : '{'}`) &&
              line.includes(label.replace(/=~"([^|"]*).*/, '="$1')),
          ),
      )
    }
    t.is((await fetchOnce(`${cluster.consoleUrl(1)}${path}`)).status, 401)
  },
)

/** These examples replace listeners that have clients, which their reader confirms on a terminal. */
const confirmed = ['--yes', '--accept-effect', 'all']

test.serial('cluster.yaml: the preferred node takes the VIP', async (t) => {
  t.timeout(120_000)
  const { directory, basePort } = cluster
  const holder = async (): Promise<string | undefined> =>
    (await cluster.api<ClusterOverview>('node1', 'GET', '/status')).body.vips[0]?.holder
  await until('somebody holds it', async () => ((await holder()) ?? '') !== '')
  const other = (await holder()) === 'node1' ? 'node2' : 'node1'
  const own = {
    '127.0.0.100': address,
    'port: 8080': 'port: 18415',
    'port: 7021': `port: ${basePort + 21}`,
    'port: 7022': `port: ${basePort + 22}`,
    'preferredNode: node1': `preferredNode: ${other}`,
    'preemptDelay: 1m': 'preemptDelay: 1s',
  }
  const file = join(directory, 'cluster.yaml')
  writeFileSync(file, changed(readFileSync(join(root, 'docs/examples/cluster.yaml'), 'utf8'), own))
  await run(process.execPath, [join(root, 'node/cli/main.ts'), 'config', 'apply', '-f', file, ...confirmed])
  await until('the preferred one holds it', async () => (await holder()) === other, 30_000)
  const answer = await until('it serves', () => fetchOnce(cluster.vipUrl))
  t.is(answer.status, 200)
})

test.serial('vip-groups.yaml: each node has its group, takes the other one over, and gives it back', async (t) => {
  t.timeout(180_000)
  const { directory, basePort } = cluster
  const holders = async (via: string): Promise<string> =>
    (await cluster.api<ClusterOverview>(via, 'GET', '/status')).body.vips
      .map(({ name, holder }) => `${name}: ${holder}`)
      .join(', ')
  const own = {
    '127.0.0.101': '127.13.9.2',
    '127.0.0.102': '127.13.9.3',
    'port: 7021': `port: ${basePort + 21}`,
    'port: 7022': `port: ${basePort + 22}`,
    'preemptDelay: 1m': 'preemptDelay: 1s',
  }
  const file = join(directory, 'vip-groups.yaml')
  writeFileSync(file, changed(readFileSync(join(root, 'docs/examples/vip-groups.yaml'), 'utf8'), own))
  const haechi = (...args: string[]): Promise<string> =>
    run(process.execPath, [join(root, 'node/cli/main.ts'), ...args])
  await haechi('config', 'apply', '-f', file, ...confirmed)
  const home = 'shop: node1, office: node2'
  await until('each node has its group', async () => (await holders('node1')) === home, 30_000)
  for (const address of ['127.13.9.2', '127.13.9.3'])
    t.is((await until(`${address} serves`, () => fetchOnce(`http://${address}:8080/`))).status, 200)

  t.regex(await haechi('vip', 'hand-over', '--group', 'office', '--to', 'node1'), /office: node1/)
  t.is(await holders('node1'), 'shop: node1, office: node1')
  await haechi('vip', 'hand-over', '--group', 'office', '--to', 'node2')
  t.is(await holders('node1'), home)

  process.kill(cluster.pid('node2'), 'SIGKILL')
  await until('node1 has both', async () => (await holders('node1')) === 'shop: node1, office: node1')
  await until('node2 has its own again', async () => (await holders('node1')) === home, 60_000)
})
