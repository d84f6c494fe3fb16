/** `build` and `bundle`: from packages and sources to files that an operator can use. */
import type { X509Certificate } from 'node:crypto'
import { existsSync } from 'node:fs'
import { mkdir, rm, stat, writeFile } from 'node:fs/promises'
import { basename, join } from 'node:path'
import { fingerprintOf } from '../agent/signing-key.ts'
import { architecture } from './architecture.ts'
import { writeChecksums } from './checksums.ts'
import { debianBase } from './debian.ts'
import { makeDisk } from './disk.ts'
import { makeOva, makeQcow2, makeVhdx } from './convert.ts'
import type { BuildOptions, Format } from './formats.ts'
import { makeInstaller } from './installer.ts'
import { keyringOf, keyringWarning, signingCertificate } from './keys.ts'
import { billOfMaterials } from './materials.ts'
import { shippedModules } from './modules.ts'
import { cacheFolder, outputFolder, repository } from './places.ts'
import { BuildFailure, run, step } from './programs.ts'
import { slotImageName } from './rauc.ts'
import { currentRelease, epochOf, type Release } from './release.ts'
import { assembleRoot } from './root.ts'
import { makeSlotImage, type SlotImage } from './slot-image.ts'
import { sourceOffer } from './source-offer.ts'
import { verifyInImage, writeBundle } from './update-bundle.ts'

interface BuiltSlot extends SlotImage {
  readonly release: Release
  readonly materials: string
  readonly sources: string
}

const fileName = (release: Release, ending: string): string =>
  join(outputFolder, `haechi-${release.version}-${architecture.name}.${ending}`)

/** Runs `work` with a scratch directory, which is removed even if the build fails. */
async function withWorkFolder<T>(work: (folder: string) => Promise<T>): Promise<T> {
  const folder = join(cacheFolder, `work-${process.pid}`)
  await mkdir(folder, { recursive: true })
  try {
    return await work(folder)
  } finally {
    await rm(folder, { recursive: true, force: true })
  }
}

async function buildSlot(
  folder: string,
  signer: X509Certificate,
  { version, overlay, locked = false }: BuildOptions,
): Promise<BuiltSlot> {
  if (process.getuid?.() !== 0)
    throw new BuildFailure('An image can only be built by root: its files belong to several users.')
  if (architecture.name === 'arm64') console.log('  arm64 is untested: see appliance-image/README.md.')
  if (overlay && !existsSync(overlay)) throw new BuildFailure(`There is no folder ${overlay}.`)
  if (!existsSync(join(repository, 'webui/dist/.vite/licenses.json')))
    throw new BuildFailure('The web console is not built. Start the build with `npm run image -- build`.')
  const release = await currentRelease(version)
  const base = await debianBase(locked)
  const materials = billOfMaterials(release, base.packages, await shippedModules())
  const sources = sourceOffer(release, base.sources)
  const tree = join(folder, 'root')
  const keyring = await keyringOf(signer)
  const warning = keyringWarning(keyring, signer)
  if (warning !== undefined) console.log(`  ${warning}`)
  await step('root file system', () => assembleRoot(tree, { base, release, keyring, materials, sources, overlay }))
  const slot = await step('slot: ext4 and dm-verity', () =>
    makeSlotImage(tree, join(folder, slotImageName), release.version, epochOf(release)),
  )
  return { ...slot, release, materials, sources }
}

async function report(files: readonly string[], { rootHash }: SlotImage): Promise<void> {
  for (const file of files) console.log(`${file}  ${((await stat(file)).size / 1e6).toFixed(0)} MB`)
  console.log(`root file system: ${rootHash}`)
}

/** An image without a bundle is checked with a small one, so that no image is built that could never be updated. */
async function buildBundle({ release, file: image }: BuiltSlot, folder: string, isWanted: boolean): Promise<string[]> {
  const file = isWanted ? fileName(release, 'raucb') : join(folder, 'check.raucb')
  if (isWanted) await step('bundle', () => writeBundle(file, release, image))
  else await writeBundle(file, release)
  await step("a bundle passes the image's verification", () => verifyInImage(file, join(folder, 'root')))
  return isWanted ? [file] : []
}

/** Builds the image in the formats that are asked for, with bill of materials, source offer and signed checksums. */
export async function buildImage(wanted: readonly Format[], withBundle: boolean, options: BuildOptions): Promise<void> {
  if (!architecture.isPc && wanted.some((format) => format !== 'raw' && format !== 'qcow2'))
    throw new BuildFailure(`For ${architecture.name} there are the formats raw and qcow2 only.`)
  const signer = await signingCertificate(wanted.length > 0)
  await mkdir(outputFolder, { recursive: true })
  await withWorkFolder(async (folder) => {
    const slot = await buildSlot(folder, signer, options)
    const { release } = slot
    const files = await buildBundle(slot, folder, withBundle)
    if (wanted.length > 0) {
      const disk = join(folder, 'disk.img')
      await step('disk', () => makeDisk(disk, join(folder, 'root'), slot.file, join(folder, 'boot')))
      for (const format of wanted) {
        const file = fileName(release, format === 'raw' ? 'img' : format)
        await step(format, async () => {
          if (format === 'qcow2') await makeQcow2(disk, file)
          if (format === 'ova') await makeOva(disk, file, release.version, epochOf(release))
          if (format === 'vhdx') await makeVhdx(disk, file)
          if (format === 'raw') await run('cp', ['--sparse=always', disk, file])
          if (format === 'iso') await makeInstaller(join(folder, 'root'), disk, file, folder, epochOf(release))
        })
        files.push(file)
      }
    }
    const materials = fileName(release, 'spdx.json')
    await writeFile(materials, slot.materials)
    const sources = fileName(release, 'sources.txt')
    await writeFile(sources, slot.sources)
    await step('checksums', () => writeChecksums(outputFolder, basename(fileName(release, ''))))
    await report(files, slot)
    console.log(`versions of all packages: ${materials}\nsource code: ${sources}`)
    console.log(`signing key: ${fingerprintOf(signer)}`)
  })
}
