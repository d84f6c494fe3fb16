/** `haechi bans add` on a cluster that has no `ban` setting. */
import test from 'ava'
import { Command } from 'commander'
import { Failure } from '../../cli/core/terminal.ts'
import { addBan } from './cli-add.ts'

test('bug: bans add neither waits for a disabled listener nor warns about it', async (t) => {
  const listeners = [
    { name: 'old', isEnabled: false },
    { name: 'web', isEnabled: true },
  ]
  const responses: Record<string, object> = {
    '/listener-summaries': { revision: 1, listeners },
    '/bans/status': { nodes: [{ listeners: [{ name: 'web' }] }] },
    '/bans': { listeners: ['web'] },
  }
  let revision = 1
  const api = {
    change: async () => ({ revision: ++revision, changed: true }),
    async call(_method: string, path: string) {
      if (path === '/bans' && revision === 1)
        throw Object.assign(new Failure('no listener has ban'), { fields: [{ field: '/body/listener' }] })
      return responses[path]
    },
  }
  const lines: string[] = []
  const terminal = { err: (line: string) => lines.push(line) }
  await addBan({ api, command: new Command(), terminal } as never, {
    client: '192.0.2.7',
    duration: '1h',
    listener: undefined,
  })
  t.deepEqual(lines, ['Turned on manual bans for web (revision 2).\n'])
})

test('bug: bans add names the topic that its token needs to turn manual bans on', async (t) => {
  const api = {
    async call(_method: string, path: string) {
      if (path === '/listener-summaries')
        throw new Failure('This request needs the topic configuration.', 1, '', 'forbidden')
      throw Object.assign(new Failure('no listener has ban'), { fields: [{ field: '/body/listener' }] })
    },
  }
  const ban = { client: '192.0.2.7', duration: '1h', listener: undefined }
  await t.throwsAsync(addBan({ api } as never, ban), { message: /no listener has ban.*needs the topic configuration/s })
})
