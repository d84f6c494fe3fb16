/** `npm install git+…`. With `--global` it needs the repair in appliance-image/npm/prepare.cjs. */
import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { scratchDirectory } from '../interop/programs.ts'
import { addonLoads, assertServes, gitUrl, hasAddon, npm, withTools } from './installation.ts'
import { demand } from '../../testing/demands.ts'

demand('whole-core', 'host-network')

withTools('a global installation from a git URL serves', async (t) => {
  const prefix = scratchDirectory(t)
  await npm(prefix, ['install', '--global', '--prefix', prefix, await gitUrl(t)])
  t.true(hasAddon(join(prefix, 'lib')))
  await assertServes(t, prefix, join(prefix, 'bin/haechi'), addonLoads)
})

withTools('a local installation from a git URL serves', async (t) => {
  const project = scratchDirectory(t)
  writeFileSync(join(project, 'package.json'), '{}')
  await npm(project, ['install', await gitUrl(t)])
  t.true(hasAddon(project))
  await assertServes(t, project, join(project, 'node_modules/.bin/haechi'), addonLoads)
})
