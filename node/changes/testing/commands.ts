/** For tests: the CLI as an administrator's script runs it, against the API of a test node. */
import { generateKeyPairSync } from 'node:crypto'
import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import type { World } from '../../api/testing/api.ts'
import { runCli } from '../../cli/program.ts'
import { commandLevel } from '../../state/level.ts'

const unattended = {
  interactive: false,
  colour: false,
  readInput: async () => '',
  askPassword: async () => undefined,
  askText: async () => undefined,
  askConfirm: async () => false,
}

/** Applies `active`, whatever its effects are. */
export async function commandsOn({ api, node, directory, token }: World, active: object) {
  const { privateKey } = generateKeyPairSync('ec', { namedCurve: 'P-256' })
  writeFileSync(join(directory, 'ca.key'), privateKey.export({ type: 'pkcs8', format: 'pem' }))
  const support = ['n1', 'n2', 'w'].map((id) => ({ id, commandLevel, version: '' }))
  await node.submit({ kind: 'raise-level', actor: { name: 'system', from: '', node: 'n1' }, to: commandLevel, support })
  const env = { HOME: directory, HAECHI_SERVER: api.url, HAECHI_TOKEN: await token('administrator') }
  const cli = async (line: string) => {
    let text = ''
    const out = (more: string) => void (text += more)
    const code = await runCli(line.split(' '), { ...unattended, out, err: out, env, cwd: directory })
    const ids = Array.from(text.matchAll(/--accept-effect (\S+)/g), ([, id]) => id!)
    return { code, text, ids, kinds: ids.map((id) => id.replace(/-\w+$/, '')) }
  }
  const apply = (document: object, options = '') => {
    writeFileSync(join(directory, 'c.json'), JSON.stringify({ haechi: 1, ...document }))
    return cli(`config apply -f c.json --yes ${options}`.trim())
  }
  const reset = async (document = active, options = ''): Promise<void> => {
    const { code, text } = await apply(document, `--accept-effect all ${options}`)
    if (code !== 0) throw new Error(text)
  }
  await reset()
  return { cli, apply, reset }
}
