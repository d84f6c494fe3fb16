/** The map commands with 100,000 entries, through the API and the replicated state. */
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import test from 'ava'
import { createApi } from '../../api/server.ts'
import { TestNode } from '../../api/testing/node.ts'
import { runCli } from '../../cli/program.ts'
import { commandLevel } from '../../state/level.ts'

const unasked = (): Promise<never> => Promise.reject(new Error('nobody should be asked'))

test('a large map is loaded, edited, looked up and deleted', async (t) => {
  t.timeout(300_000)
  const directory = mkdtempSync(join(tmpdir(), 'haechi-maps-'))
  const node = await TestNode.create(directory)
  const api = await createApi(
    node,
    { host: '127.0.0.1', port: 0, socketPath: join(directory, 'api.sock'), consoleDirectory: directory },
    () => undefined,
  )
  t.teardown(async () => {
    await api.close()
    rmSync(directory, { recursive: true, force: true })
  })
  const support = ['n1', 'n2', 'w'].map((id) => ({ id, commandLevel, version: '' }))
  await node.submit({ kind: 'raise-level', actor: { name: 'system', from: '', node: 'n1' }, to: commandLevel, support })
  const map = async (line: string): Promise<string> => {
    let text = ''
    const write = (more: string): void => void (text += more)
    await runCli(['map', ...line.split(' ')], {
      out: write,
      err: write,
      env: { HOME: directory, HAECHI_DIR: directory },
      interactive: false,
      colour: false,
      cwd: directory,
      readInput: unasked,
      askPassword: unasked,
      askText: unasked,
      askConfirm: unasked,
    })
    return text
  }
  writeFileSync(
    join(directory, 'large.csv'),
    `\ufeff${Array.from({ length: 100_000 }, (_, i) => `t${i}.example;v${i}\r\n`).join('')}`,
  )
  writeFileSync(join(directory, 'small.map'), 'a 1\nb 2\n')
  t.regex(await map('load m large.csv --key $host --default none'), /is saved/)
  t.regex(await map('set m .org eu --match suffix'), /is saved/)
  t.regex(await map('lookup m a.org'), /eu +suffix \.org/)
  t.regex(await map('show m --search t99999'), /v99999\nEntries: 1 of 1/)
  t.regex(await map('load m small.map'), /several match types/)
  t.regex(await map('load m small.map --match exact'), /is saved/)
  t.regex(await map('remove m a z'), /no entry with the key "z"/)
  t.regex(await map('remove m a'), /is saved/)
  t.regex(await map('list'), /m +1 +\$host +none/)
  t.regex(await map('delete m'), /is deleted/)
  writeFileSync(join(directory, 'networks.map'), '10.0.0.0/8 deny\n')
  t.regex(await map('load n networks.map --match network'), /is saved/)
  t.regex(await map('load n networks.map'), /Nothing to change/)
  t.regex(await map('set n 192.0.2.0/24 deny'), /is saved/)
  t.regex(await map('lookup n 192.0.2.1'), /deny +network/)
})
