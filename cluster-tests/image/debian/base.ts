/** A minimal Debian, and a Vagrant box made of it. Both come from this machine's apt sources, and are cached. */
import { existsSync } from 'node:fs'
import { mkdtempDisposable, readFile } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { type Suite, writeSources } from '../../../appliance-image/build/apt-sources.ts'
import { digest, keep } from '../../../appliance-image/build/debian.ts'
import { debianRelease } from '../../../appliance-image/build/packages.ts'
import { cacheFolder } from '../../../appliance-image/build/places.ts'
import { run } from '../../../appliance-image/build/programs.ts'

/** A folder of the image cache, which `build` creates on first use. */
export async function cached(name: string, build: (folder: string) => Promise<unknown>): Promise<string> {
  const folder = join(cacheFolder, name)
  if (!existsSync(folder)) await keep(folder, build)
  return folder
}

/** A root file system with the packages of Debian's container images, and `more`. Callers must not change it. */
export function minimalRoot(suite: Suite = debianRelease, more: readonly string[] = []): Promise<string> {
  return cached([suite, 'minbase', ...more].join('-'), async (root) => {
    const folder = await mkdtempDisposable(join(tmpdir(), 'haechi-sources-'))
    const options = ['--mode=root', '--variant=minbase', '--format=directory', '--dpkgopt=force-unsafe-io']
    const included = more.map((name) => `--include=${name}`)
    const sources = await writeSources(suite, folder.path)
    await run('mmdebstrap', [...options, ...included, suite, root, ...sources]).finally(folder.remove)
  })
}

/** The folder that `build-box.sh` fills. */
export async function vagrantBox(): Promise<string> {
  const script = join(import.meta.dirname, 'build-box.sh')
  return cached(`${debianRelease}-box-${digest([await readFile(script)])}`, async (folder) =>
    run('unshare', ['--mount', 'sh', script, await minimalRoot(), folder]),
  )
}
