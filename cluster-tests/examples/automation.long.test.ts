/** The playbook of docs/examples/automation, with ansible-playbook, a real cluster and an operator's token. */
import { execFile } from 'node:child_process'
import { cpSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import test from 'ava'
import type { ConfigView } from '../../node/api/contract/types.ts'
import { DevCluster, freeBasePort } from '../e2e/dev-cluster.ts'
import { testWith } from '../interop/programs.ts'

const root = join(import.meta.dirname, '../..')
let cluster: DevCluster
let cwd: string
let env: NodeJS.ProcessEnv

/** The output of a shell command. Rejects unless it exits with `expectedCode`. */
function run(command: string, expectedCode = 0): Promise<string> {
  return new Promise((resolve, reject) => {
    execFile('sh', ['-ec', command], { cwd, env }, (error, stdout, stderr) => {
      const code = error === null ? 0 : error.code
      if (code === expectedCode) resolve(stdout + stderr)
      else reject(new Error(`${command} exited with ${code}:\n${stdout}${stderr}`))
    })
  })
}

const current = async (): Promise<ConfigView> => (await cluster.api<ConfigView>('node1', 'GET', '/config')).body

test.before(async (t) => {
  t.timeout(180_000)
  cluster = new DevCluster({ vip: '127.13.47.1:18447', basePort: await freeBasePort() })
  await cluster.ready()
  const home = cluster.directory
  cwd = join(home, 'my checkout')
  cpSync(join(root, 'docs/examples/automation'), cwd, { recursive: true })
  cpSync(join(home, 'node1/ca.pem'), join(cwd, 'ca.pem'))
  const launcher = `#!/bin/sh\nexec '${process.execPath}' '${root}/node/cli/main.ts' "$@"\n`
  writeFileSync(join(home, 'haechi'), launcher, { mode: 0o755 })
  env = { ...process.env, HOME: home, PATH: `${home}:${process.env['PATH']}`, LC_ALL: 'C.UTF-8', NO_COLOR: '1' }
  const created = await run('haechi token create ci --role operator --topic configuration --user admin --dir ../node1')
  env = { ...env, HAECHI_SERVER: cluster.consoleUrl(1), HAECHI_TOKEN: /haechi_[\w-]+/.exec(created)![0] }
})
test.after.always(() => cluster.destroy())

testWith('ansible-playbook')('Ansible: check mode changes nothing, and neither does a second run', async (t) => {
  t.timeout(400_000)
  const play = 'ansible-playbook -i inventory.ini playbook.yml'
  const before = await current()
  t.regex(await run(`${play} --check`), /changed=1/)
  t.is((await current()).revision, before.revision)

  t.regex(await run(play), /changed=1/)
  const { document } = await current()
  t.deepEqual(
    document.pools.find(({ name }) => name === 'shop')!.members.map(({ address, port }) => `${address}:${port}`),
    ['127.0.0.11:8080', '127.0.0.12:8080'],
  )
  t.deepEqual({ ...document, pools: document.pools.filter(({ name }) => name !== 'shop') }, before.document)
  t.regex(await run(play), /changed=0/)
  t.regex(await run(`${play} --check`), /changed=0/)

  writeFileSync(join(cwd, 'inventory.ini'), '[shop]\n')
  t.regex(await run(play, 2), /members.*Nothing was changed/)
  t.is((await current()).revision, before.revision + 1)
})
