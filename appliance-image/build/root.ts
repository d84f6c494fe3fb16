/** A release's root file system: Debian's part, the overlay `root/`, the product, and their integration. */
import { mkdir, rm, symlink, writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import { partition } from '../boot/layout.ts'
import type { DebianBase } from './debian.ts'
import { licenceFolder } from './licences.ts'
import { debianRelease } from './packages.ts'
import { imageFolder } from './places.ts'
import { bundlePrograms } from './bundle.ts'
import { addProduct } from './product.ts'
import { run } from './programs.ts'
import { raucConfiguration } from './rauc.ts'
import { epochOf, type Release } from './release.ts'

/** Debian's units that stay enabled; all others are disabled. Haechi's are enabled by `.wants` links in root/. */
const enabledUnits = [
  'systemd-networkd.service',
  'systemd-resolved.service',
  'systemd-timesyncd.service',
  'systemd-pstore.service',
  'open-vm-tools.service', // udev starts the agents for QEMU and Hyper-V.
]

/** Mount points and other directories that must already exist on the read-only root. */
const mountPoints = ['boot/efi', 'data', 'dev', 'mnt', 'proc', 'run', 'sys', 'tmp', 'var']

function osRelease({ version, revision }: Release): string {
  return `NAME="Haechi"
PRETTY_NAME="Haechi ${version}"
ID=haechi
ID_LIKE=debian
VERSION_ID=${version}
VERSION="${version}"
VERSION_CODENAME=${debianRelease}
IMAGE_VERSION=${version}
BUILD_ID=${revision}
`
}

export interface RootOptions {
  readonly base: DebianBase
  readonly release: Release
  /** Certificate (PEM) that updates have to be signed with. */
  readonly keyring: string
  /** Bill of materials, as text. */
  readonly materials: string
  /** The source offer, as text. */
  readonly sources: string
  /** A folder whose files are laid over all others: for tests of broken releases. */
  readonly overlay?: string | undefined
}

/** Recreates the directory `tree` and fills it with the root file system. */
export async function assembleRoot(
  tree: string,
  { base, release, keyring, materials, sources, overlay }: RootOptions,
): Promise<void> {
  await rm(tree, { recursive: true, force: true })
  await mkdir(tree, { recursive: true })
  const lay = (folder: string): Promise<string> =>
    run('cp', ['-a', '--remove-destination', '--no-preserve=ownership', `${folder}/.`, tree])
  await run('cp', ['-a', '--reflink=auto', `${base.tree}/.`, tree])

  // Packages enable their own units. Keep only those in `enabledUnits`.
  const system = join(tree, 'etc/systemd/system')
  await rm(system, { recursive: true, force: true })
  await mkdir(system, { recursive: true })
  for (const folder of mountPoints) await mkdir(join(tree, folder), { recursive: true })
  await run('systemctl', [`--root=${tree}`, 'enable', ...enabledUnits], { env: { SYSTEMCTL_SKIP_SYSV: '1' } })

  const write = (path: string, text: string): Promise<void> => writeFile(join(tree, path), text)
  await rm(join(tree, 'usr/lib/os-release'), { force: true })
  await write('usr/lib/os-release', osRelease(release))
  await write('etc/machine-id', '') // The machine's own is mounted over it (boot/initramfs/haechi).
  await write('etc/hostname', 'haechi\n')
  await write('etc/hosts', '127.0.0.1 localhost\n::1 localhost ip6-localhost ip6-loopback\n')
  await write('etc/issue', `Haechi ${release.version}\n`)
  // The initramfs mounts /data: systemd finds it there, and comes up without it when the disk is damaged.
  await write('etc/fstab', `PARTUUID=${partition('boot').uuid} /boot/efi vfat umask=0077,sync,noatime,nofail 0 0\n`)
  await symlink('/run/systemd/resolve/resolv.conf', join(tree, 'etc/resolv.conf'))
  await mkdir(join(tree, 'etc/rauc'), { recursive: true })
  await write('etc/rauc/system.conf', raucConfiguration)
  await write('etc/rauc/keyring.pem', keyring)

  await lay(join(imageFolder, 'root'))
  await rm(join(tree, 'README.md'), { force: true })
  await addProduct(tree, release)
  await write('usr/lib/haechi/sbom.spdx.json', materials)
  await write(`usr/lib/haechi/${licenceFolder}/SOURCES.txt`, sources)
  await bundlePrograms(tree)
  if (overlay) await lay(overlay)
  // systemd-sysusers records each account's creation date, so fix the date.
  await run('systemd-sysusers', [`--root=${tree}`], { env: { SOURCE_DATE_EPOCH: String(epochOf(release)) } })
  for (const backup of ['passwd-', 'group-', 'shadow-', 'gshadow-', '.pwd.lock'])
    await rm(join(tree, 'etc', backup), { force: true })
}
