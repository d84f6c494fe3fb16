/** `haechi waf exclude` on a listener that several sites share. */
import test from 'ava'
import { Command } from 'commander'
import { addWafCommands } from './cli.ts'

/** @returns whether the exclusion was sent */
async function exclude(hosts: string[], options: string, answer?: boolean): Promise<boolean> {
  let isSent = false
  const document = { listeners: [{ name: 'web', routes: hosts.map((host) => ({ hosts: [host] })) }] }
  const api = { call: async () => ({ revision: 1, document }), change: async () => ({ changed: (isSent = true) }) }
  const terminal = { interactive: answer !== undefined, askConfirm: async () => answer, err() {} }
  const program = new Command()
  addWafCommands(program, { terminal, connect: async () => api, print() {} } as never)
  await program.parseAsync(`waf exclude web --rule 941100 ${options}`.trim().split(' '), { from: 'user' })
  return isSent
}
const both = ['shop.test', 'blog.test']

test('bug: an exclusion for several sites needs a confirmation or the id of its effect', async (t) => {
  await t.throwsAsync(exclude(both, '--yes'), { message: /shop\.test and blog\.test.*--accept-effect every-site/ })
  await t.throwsAsync(exclude(both, '', false), { message: 'nothing was changed' })
  t.true(await exclude(both, '', true))
  t.true(await exclude(both, '--accept-effect every-site'))
})

test('an exclusion for one site needs no confirmation', async (t) => {
  t.true(await exclude(['shop.test'], ''))
  for (const options of ['--host shop.test', '--route shop']) t.true(await exclude(both, options))
})
