/** Signs update bundles, and verifies them as an appliance of the image would. */
import { randomBytes, X509Certificate } from 'node:crypto'
import { copyFile, link, mkdtemp, readFile, rm, writeFile } from 'node:fs/promises'
import { dirname, join } from 'node:path'
import { type Run, run as runAsAgent } from '../agent/program.ts'
import { fingerprintOf } from '../agent/signing-key.ts'
import { verifyBundle } from '../agent/verify-bundle.ts'
import { certificateFile, keyFile } from './keys.ts'
import { BuildFailure, run } from './programs.ts'
import { bundleManifest, slotImageName } from './rauc.ts'
import { epochOf, type Release } from './release.ts'

export interface Signer {
  readonly certificate: string
  readonly key: string
}

/** Writes the bundle of a slot's image to `file`. Without an image, the bundle is small and serves only for checks. */
export async function writeBundle(
  file: string,
  release: Release,
  image?: string,
  { certificate, key }: Signer = { certificate: certificateFile, key: keyFile },
): Promise<void> {
  // RAUC wants a folder with nothing else in it.
  const content = await mkdtemp(join(dirname(image ?? file), 'bundle-'))
  try {
    // A bundle must be larger than a page when it is compressed.
    if (image === undefined) await writeFile(join(content, slotImageName), randomBytes(64 * 1024))
    else await link(image, join(content, slotImageName))
    await writeFile(join(content, 'manifest.raucm'), bundleManifest(release))
    await rm(file, { force: true })
    const compression = '--mksquashfs-args=-comp zstd -Xcompression-level 15'
    await run('rauc', ['bundle', `--cert=${certificate}`, `--key=${key}`, compression, content, file], {
      env: { SOURCE_DATE_EPOCH: String(epochOf(release)) },
    })
  } finally {
    await rm(content, { recursive: true, force: true })
  }
}

/** Runs the agent's check with the RAUC, settings and keyring of the root file system `tree`. Removes a refused file. */
export async function verifyInImage(file: string, tree: string): Promise<void> {
  const inImage: Run = (command, args, options) =>
    command.endsWith('/rauc')
      ? runAsAgent('/usr/sbin/chroot', [tree, command, ...args.map((arg) => arg.replace(tree, ''))], options)
      : runAsAgent(command, args, options)
  const folder = await mkdtemp(join(tree, 'verify-'))
  try {
    const copy = join(folder, 'release.raucb')
    await copyFile(file, copy)
    const fingerprint = fingerprintOf(new X509Certificate(await readFile(join(tree, 'etc/rauc/keyring.pem'))))
    await verifyBundle(copy, { run: inImage, fingerprint, keyring: join(folder, 'keyring.pem') })
  } catch (error) {
    await rm(file, { force: true })
    throw new BuildFailure(`The image would refuse updates signed with ${certificateFile}: ${(error as Error).message}`)
  } finally {
    await rm(folder, { recursive: true, force: true })
  }
}
