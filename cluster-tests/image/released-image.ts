/** Builds the image of the previous release with that release's own build, trusting the same key as today's image. */
import { execFileSync } from 'node:child_process'
import { copyFileSync, globSync, mkdtempSync, rmSync, symlinkSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { cacheFolder, keyFolder, repository } from '../../appliance-image/build/places.ts'
import { checkOut, commitOf, previousRelease } from '../release/checkout.ts'

/** Writes the qcow2 image to `file`. Needs Debian 12 with `grub-efi-amd64-bin`, as that release's build did. */
export function buildReleasedImage(file: string): void {
  const folder = mkdtempSync(join(tmpdir(), 'haechi-released-'))
  try {
    const { directory, node } = checkOut(previousRelease, join(folder, 'source'), 'build')
    const output = join(folder, 'output')
    const env = {
      ...process.env,
      HAECHI_IMAGE_OUTPUT: output,
      HAECHI_IMAGE_KEYS: keyFolder,
      HAECHI_IMAGE_CACHE: cacheFolder,
    }
    const run = (program: string, ...argv: string[]): unknown =>
      execFileSync(program, argv, { cwd: directory, env, stdio: ['ignore', 2, 2] })
    // The build asks git for the commit and its files.
    run('git', 'clone', '--quiet', '--shared', '--no-checkout', repository, join(folder, 'clone'))
    symlinkSync(join(folder, 'clone/.git'), join(directory, '.git'))
    run('git', 'reset', '--quiet', commitOf(previousRelease))
    run(node, join(repository, 'node_modules/vite/bin/vite.js'), 'build', 'webui', '--logLevel', 'warn')
    // The mirror no longer has every version in that release's lock file.
    run(node, 'appliance-image/main.ts', 'build', '--any-packages')
    copyFileSync(globSync(join(output, '*.qcow2'))[0]!, file)
  } finally {
    rmSync(folder, { recursive: true, force: true })
  }
}
