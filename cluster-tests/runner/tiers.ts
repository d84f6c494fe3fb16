/** What each test tier runs. docs/testing.md says what belongs where. */
import * as commands from './commands.ts'
import { fastTier, randomizedTests } from './fast-tier.ts'
import { schedule } from './schedule.ts'
import { inOrder, type Group } from './steps.ts'
import { filesOfTier, type Tier } from './test-files.ts'

export function stepOfTier(tier: Tier, env: NodeJS.ProcessEnv): Group {
  if (tier === 'fast') return fastTier(env)
  const others =
    tier === 'system'
      ? [commands.imageBoot(), commands.fixedSeeds]
      : [
          commands.imageCluster(),
          commands.imageBonds(),
          commands.imageRestore(),
          commands.imageUpdate(),
          commands.imageRollback(),
          randomizedTests(env),
          commands.freshSeeds,
          commands.mutants,
          commands.nativeMutants(),
          commands.sanitizers(),
        ]
  const builds = [commands.imageBuild(), commands.debianPackage()]
  return { ...inOrder(...builds, schedule(filesOfTier(tier), env), ...others), name: `${tier} tier` }
}
