import test from 'ava'
import { recoveryRoutes } from './recovery.ts'

test('the console runs only the recovery that was confirmed, as the service user, and always starts the node again', async (t) => {
  const next = { on: 'a', argv: ['recover', '--from', 'w'], confirm: ['--yes'], stop: ['a', 'b'] }
  const ran: string[] = []
  const routes = recoveryRoutes('/data', async (program, args) => {
    const output = JSON.stringify({ node: 'a', saved: 'revision 4', next })
    if (!args.includes('--inspect')) ran.push(`${program} ${args.join(' ').replace(/ --regid.* \/data/, '')}`)
    return { code: args.includes('--from') ? 1 : 0, output, errors: 'table\nerror: b is serving\n' }
  })
  t.true(routes.every((route) => route.console))
  const post = (command: string, saved: string) => routes[1]!.run({ body: { command, saved, keep: '' } } as never)
  await t.throwsAsync(post('recover --from a', 'revision 4'), { message: /has changed/ })
  await t.throwsAsync(post('recover --from w', 'revision 5'), { message: /has changed/ })
  t.deepEqual(ran, [])
  await t.throwsAsync(post('recover --from w', 'revision 4'), { message: 'b is serving' })
  t.deepEqual(ran, [
    '/usr/bin/systemctl stop haechi.service',
    '/usr/bin/setpriv --reuid=haechi recover --from w --yes',
    '/usr/bin/systemctl --no-block start haechi.service',
  ])
})
