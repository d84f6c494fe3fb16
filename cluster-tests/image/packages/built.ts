/** The packages that the shard has built, and copies of their tree. */
import { existsSync } from 'node:fs'
import { mkdir, rm } from 'node:fs/promises'
import { join } from 'node:path'
import { outputFolder } from '../../../appliance-image/build/places.ts'
import { run } from '../../../appliance-image/build/programs.ts'
import { packageVersion } from '../../../appliance-image/packaging/format.ts'
import { version } from '../../../node/operations/support/version.ts'

export const built = {
  tar: join(outputFolder, `haechi-${version}-linux-amd64.tar.gz`),
  deb: join(outputFolder, `haechi_${packageVersion(version)}_amd64.deb`),
  rpm: join(outputFolder, `haechi-${packageVersion(version)}-1.x86_64.rpm`),
}

export const whyNoPackages = (): string =>
  Object.values(built).every((file) => existsSync(file)) ? '' : 'needs npm run image -- host-packages'

export async function unpackTree(folder: string): Promise<string> {
  await rm(folder, { recursive: true, force: true })
  await mkdir(folder, { recursive: true })
  await run('dpkg-deb', ['--extract', built.deb, folder])
  return folder
}
