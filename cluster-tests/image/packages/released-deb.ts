/** The Debian package of a released commit, built by that commit's own code and cached. */
import { globSync } from 'node:fs'
import { mkdir, mkdtempDisposable, writeFile } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { repository } from '../../../appliance-image/build/places.ts'
import { run } from '../../../appliance-image/build/programs.ts'
import { checkOut, commitOf } from '../../release/checkout.ts'
import { cached } from '../../../appliance-image/build/minimal-root.ts'

/** To save minutes, the package has no console and is not compressed. */
export async function releasedDeb(release: string): Promise<string> {
  const commit = commitOf(release)
  const folder = await cached(`deb-${commit}`, async (output) => {
    const source = await mkdtempDisposable(join(tmpdir(), 'haechi-release-'))
    await build(commit, source.path, output).finally(source.remove)
  })
  return globSync(join(folder, '*.deb'))[0]!
}

async function build(commit: string, cwd: string, output: string): Promise<void> {
  await run('git', ['clone', '--quiet', '--shared', '--no-checkout', repository, cwd])
  const { node } = checkOut(commit, cwd, 'build')
  await run('git', ['reset', '--quiet', commit], { cwd })
  await mkdir(join(cwd, 'webui/dist'))
  await writeFile(join(cwd, 'webui/dist/index.html'), '')
  await run('sed', ['-i', "s/'-Zxz', '-z3'/'-Znone'/", 'appliance-image/deb/build.ts'], { cwd })
  await run(node, ['appliance-image/main.ts', 'deb'], { cwd, env: { HAECHI_IMAGE_OUTPUT: output } })
}
