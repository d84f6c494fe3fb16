/** `haechi template`, without a cluster and against a real node. */
import { join } from 'node:path'
import test from 'ava'
import type { ConfigView } from '../../../node/api/contract/types.ts'
import { processTerminal } from '../../../node/cli/core/process-terminal.ts'
import { runCli } from '../../../node/cli/program.ts'
import { parseYaml } from '../../../node/config/yaml/yaml.ts'
import { freePort } from '../../../testing/ports.ts'
import { untilWith } from '../../../testing/until.ts'
import { LoopbackCluster } from '../../e2e/loopback-cluster.ts'
import { testWith } from '../programs.ts'
import { password, redis, startRedis } from '../redis.ts'

const until = untilWith({ everyMs: 100, retriesErrors: true })

/** Standard input has the password, as a Windows editor saves it. */
async function template(line: string, env = {}): Promise<{ code: number; output: string }> {
  let output = ''
  const write = (text: string): void => void (output += text)
  const streams = { out: write, err: write, readInput: async () => `\ufeff${password}\r\n` }
  const code = await runCli(['template', ...line.split(' ')], {
    ...processTerminal(),
    ...streams,
    env,
    interactive: false,
    colour: false,
  })
  return { code, output }
}

test('list shows the ports, and marks the templates that ran only against mocks', async (t) => {
  const { output } = await template('list')
  t.regex(output, /^ftp .* 21\/tcp 21000-22000\/tcp +vsftpd/m)
  t.deepEqual(output.match(/^\w+(?= .*mock only)/gm), ['kubernetes', 'exchange'])
})

test('render prints a valid document as YAML or JSON', async (t) => {
  for (const format of ['', ' --json']) {
    const { output } = await template(
      `render radius --address 127.0.0.2 --to Auth.Internal,::1 [fd00::2]:1812 --check-secret-stdin${format}`,
    )
    const members = ['auth.internal', '::1', 'fd00::2'].map((address) => ({ address, port: 1812 }))
    const document = {
      pools: [{ members, healthCheck: { secret: password } }],
      listeners: [{ port: 1812, portEnd: 1813 }],
    }
    t.like(parseYaml(output), { document }, output)
  }
})

for (const [line, expected] of Object.entries({
  'mariadb --to a': /requires --check-user/,
  'radius --to a': /requires --check-secret-stdin/,
  'dovecot --to a': /requires --certificate/,
  'imap --to a --certificate mail': /does not use --certificate/,
  'smtp --to a --check-password-stdin': /does not use --check-password-stdin/,
  'dns --to a --health-path /': /does not use --health-path/,
  'radius --to a b:1645 --check-secret-stdin': /need the same port/,
  's3 --to a:443': /clients expect TLS/,
  's3 --to https://a': /is not a server/,
  'ftp --to a:0': /is not a server/,
  'ftp --to ,': /requires a server/,
  'oracle --to a': /postgresql/,
})) {
  test(`render ${line} is a usage error`, async (t) => {
    const { code, output } = await template(`render ${line} --address 127.0.0.1`)
    t.is(code, 2)
    t.regex(output, expected)
  })
}

testWith('redis-server', 'redis-cli')(
  'apply adds a working service, hides its password, and replaces nothing',
  async (t) => {
    const cluster = new LoopbackCluster('127.27.1.2', ['node1'])
    t.teardown(() => cluster.destroy())
    await cluster.create()
    const config = async (): Promise<ConfigView> =>
      (await cluster.api<ConfigView>('node1', 'GET', '/config?consistency=linearizable')).body
    await until('the node is ready', async () => (await config()).document)
    const [server, port] = [await startRedis(t), await freePort()]
    const apply = (options: string) =>
      template(`apply redis --to 127.0.0.1:${server} --port ${port} --check-password-stdin ${options}`, {
        HAECHI_DIR: join(cluster.directory, 'node1'),
      })
    t.regex((await apply('--yes')).output, /add --vip or --address/)
    t.regex((await apply('--address 127.0.0.1 --dry-run')).output, /single-active/)
    t.deepEqual((await config()).document.pools, [])

    const { code, output } = await apply('--address 127.0.0.1 --yes')
    t.is(code, 0, output)
    t.false((output + JSON.stringify(await config())).includes(password))
    await until('the service works', async () => (await redis(port, 'SET', 'key', 'value')) === 'OK')
    t.is(await redis(server, 'GET', 'key'), 'value')

    t.regex((await apply('--address 127.0.0.1 --yes')).output, /the pool redis exists already/)
    t.regex((await apply('--address 127.0.0.1 --name other --yes')).output, /port[^]*Nothing was changed/)
    await cluster.api(
      'node1',
      'PUT',
      '/vips/main',
      { name: 'main', address: '127.27.1.3' },
      { 'if-match': `"${(await config()).revision}"` },
    )
    t.like(await apply('--name other --yes'), { code: 0 })
    t.like((await config()).document.listeners, [{ name: 'redis' }, { name: 'other', vip: 'main' }])
  },
)
