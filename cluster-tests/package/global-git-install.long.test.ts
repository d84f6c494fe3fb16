/** `npm install --global git+…`, which needs the repair in appliance-image/npm/prepare.cjs. */
import { join } from 'node:path'
import { scratchDirectory } from '../interop/programs.ts'
import { addonLoads, assertServes, gitUrl, hasAddon, npm, withTools } from './installation.ts'

withTools('a global installation from a git URL serves', async (t) => {
  const prefix = scratchDirectory(t)
  await npm(prefix, ['install', '--global', '--prefix', prefix, await gitUrl(t)])
  t.true(hasAddon(join(prefix, 'lib')))
  await assertServes(t, prefix, join(prefix, 'bin/haechi'), addonLoads)
})
