/** `npm run release`: builds all files of a release into one folder, and signs them (see README.md). */
import { Command, Option } from 'commander'
import { formats } from '../build/formats.ts'
import { BuildFailure } from '../build/programs.ts'
import { buildRelease, type ReleaseOptions } from './build.ts'

const options = new Command('release')
  .description('Builds the npm tarball, the tar, deb and rpm, the images and the update bundle')
  .option('--security-rebuild', "rebuild the images and the update bundle with Debian's current packages")
  .addOption(new Option('--format <format...>', 'the image formats').choices(formats).default(formats))
  .option('--trial', 'allow uncommitted changes, an untagged commit and the development key')
  .parse()
  .opts<ReleaseOptions>()

try {
  console.log((await buildRelease(options)) ?? 'No Debian package has changed, so nothing was built.')
} catch (error) {
  if (!(error instanceof BuildFailure)) throw error
  console.error(error.message)
  process.exitCode = 1
}
