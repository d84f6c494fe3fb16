/** `npm run release`: builds all files of a release into one folder, and signs them (see README.md). */
import { Command, Option } from 'commander'
import { formats } from '../build/formats.ts'
import { BuildFailure } from '../build/programs.ts'
import { buildRelease, type ReleaseOptions } from './build.ts'
import { chooseRuntime, pinnedRuntime } from './runtime.ts'

const options = new Command('release')
  .description('Builds the npm tarball, the tar, deb and rpm, the images and the update bundle')
  .option('--security-rebuild', "rebuild the images and the update bundle with Debian's current packages")
  .option('--newest-runtime', 'give a security rebuild the newest Node.js of the pinned major version')
  .addOption(
    new Option('--allow-outdated-runtime', 'use the pinned Node.js even if a newer one exists').conflicts(
      'newestRuntime',
    ),
  )
  .option('--check-runtime', 'build nothing, and fail if a newer Node.js exists')
  .addOption(new Option('--format <format...>', 'the image formats').choices(formats).default(formats))
  .option('--trial', 'allow uncommitted changes, an untagged commit, an outdated Node.js and the development key')
  .parse()
  .opts<ReleaseOptions & { checkRuntime?: boolean }>()

try {
  if (options.checkRuntime) console.log(`Node.js ${await chooseRuntime(await pinnedRuntime(), {})} is up to date.`)
  else console.log((await buildRelease(options)) ?? 'No Debian package has changed, so nothing was built.')
} catch (error) {
  if (!(error instanceof BuildFailure)) throw error
  console.error(error.message)
  process.exitCode = 1
}
