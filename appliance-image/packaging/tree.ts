/** The files that the tar, the deb and the rpm all install: the appliance's product, for a general-purpose Linux. */
import { chmod, cp, mkdir, readFile, rm, writeFile } from 'node:fs/promises'
import { dirname, join } from 'node:path'
import { bundlePrograms, productPath } from '../build/bundle.ts'
import { licenceFolder } from '../build/licences.ts'
import { imageFolder } from '../build/places.ts'
import { addProduct } from '../build/product.ts'
import { BuildFailure, run } from '../build/programs.ts'
import type { Release } from '../build/release.ts'
import {
  exampleSettings,
  joinDropIn,
  kernelSections,
  normalUnit,
  retryService,
  retryUnit,
  sections,
} from '../deb/contents.ts'
import { portabilityProblems } from './elf.ts'
import { addHttp3Libraries } from './http3-libraries.ts'
import { withSysroot } from './sysroot.ts'

/** Parts of the product that only an appliance runs. */
const applianceOnly = ['agent', 'health', 'menu', 'witness', 'first-boot/main.ts', 'deb', 'main.ts', 'README.md']

const units = ['haechi.service', 'haechi-join.service', 'haechi.slice'].map((name) => `usr/lib/systemd/system/${name}`)
const retryPath = `usr/lib/systemd/system/${retryService}`
const dropIns = 'usr/lib/systemd/system/haechi-join.service.d'
const sysctls = 'usr/lib/sysctl.d/60-haechi.conf'
const documents = 'usr/share/doc/haechi'

/** The files and folders below /usr that belong to Haechi alone. */
export const ownedPaths: readonly string[] = [
  productPath,
  'usr/bin/haechi',
  ...units,
  retryPath,
  dropIns,
  sysctls,
  documents,
]

const copyright = `Licence: Apache-2.0, in /usr/lib/haechi/LICENSE.
The licences of Node.js, the libraries and the console's font are in /${productPath}/${licenceFolder}.
`

export async function put(path: string, text: string, mode = 0o644): Promise<void> {
  await mkdir(dirname(path), { recursive: true })
  await writeFile(path, text)
  await chmod(path, mode)
}

/** Fills the folder `tree`. Rejects with a `BuildFailure`, also if a binary needs more than the oldest host has. */
export async function buildTree(tree: string, release: Release): Promise<void> {
  const product = join(tree, productPath)
  for (const folder of ['usr/bin', 'etc/haechi']) await mkdir(join(tree, folder), { recursive: true })
  await withSysroot((flags) => addProduct(tree, release, flags))
  for (const name of applianceOnly) await rm(join(product, 'appliance-image', name), { recursive: true, force: true })
  for (const name of ['join.ts', 'contents.ts', 'container.sh'])
    await cp(join(imageFolder, 'deb', name), join(product, 'appliance-image/deb', name))
  await addSystemFiles(tree)
  await addHttp3Libraries(product)
  const problems = await portabilityProblems(product)
  if (problems.length > 0) throw new BuildFailure(`The packages would not run on every host:\n${problems.join('\n')}`)
  await bundlePrograms(tree)
  await run('chmod', ['-R', 'u=rwX,go=rX', tree])
  // This directory holds the cluster's join secret.
  await chmod(join(tree, 'etc/haechi'), 0o700)
}

async function addSystemFiles(tree: string): Promise<void> {
  const ofAppliance = (path: string): Promise<string> => readFile(join(imageFolder, 'root', path), 'utf8')
  for (const unit of units) await put(join(tree, unit), normalUnit(await ofAppliance(unit)))
  const joinUnit = normalUnit(await ofAppliance('usr/lib/systemd/system/haechi-join.service'))
  await put(join(tree, retryPath), retryUnit(joinUnit))
  await put(join(tree, dropIns, 'settings.conf'), joinDropIn)
  await put(join(tree, sysctls), sections(await ofAppliance(sysctls), kernelSections))
  await put(join(tree, documents, 'haechi.yaml'), exampleSettings)
  await put(join(tree, documents, 'copyright'), copyright)
}
