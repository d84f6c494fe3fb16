/** Finds seeds on CD images, USB sticks and extra disks, which are mounted briefly and read-only. Runs as root. */
import { existsSync, lstatSync, readdirSync, readFileSync, realpathSync } from 'node:fs'
import { mkdir, rmdir } from 'node:fs/promises'
import { basename, dirname, join } from 'node:path'
import { setTimeout as sleep } from 'node:timers/promises'
import { presentCards, type Run, runProgram } from '../settings/apply.ts'
import { readText } from '../settings/cards.ts'
import { readOvfSeed } from './ovf-seed.ts'
import { networkContentPath, type Seed, type SeedPath, readSeed, readSeedMime, seedPaths } from './seed.ts'

/** More than the longest configuration document. */
const maxFileBytes = 13 * 1024 * 1024
const fileSystems: ReadonlySet<string> = new Set(['vfat', 'iso9660', 'ext4'])
/** The OVF environment on a CD. Plain ISO 9660 names have no hyphen. */
const ovfPaths = ['ovf-env.xml', 'ovf_env.xml'] as const
type VolumePath = SeedPath | (typeof ovfPaths)[number]
type VolumeFiles = Partial<Record<VolumePath, string>>

export interface FoundSeed {
  /** Such as `/dev/sr0`. */
  readonly device: string
  readonly seed: Seed
  /** The contents of all seed files, used to recognize a seed that was already applied. */
  readonly text: string
}

const attempts = 4

export interface VolumeOptions {
  /** Pause between attempts. */
  readonly pauseMs?: number
  readonly sys?: string
  readonly run?: Run
  /** Where volumes are mounted. */
  readonly mountPoint?: string
  /** `major:minor` of the file system that holds the settings: nothing on its disk is a seed. */
  readonly ownDevice?: string
}

/** The first volume with a seed, even an invalid one. A `haechi.yaml` takes precedence over a hypervisor's seed. */
export async function findSeed(options: VolumeOptions = {}): Promise<FoundSeed | undefined> {
  const { run = runProgram, pauseMs = 1000 } = options
  // Drivers are still being loaded when a machine starts, and a USB stick takes some seconds more.
  await run('udevadm', ['settle', '--timeout=50']).catch(() => undefined) // Still busy: use the volumes found.
  for (let attempt = 1; ; attempt++) {
    const found = await lookOnce(options)
    if (found !== undefined) return found
    if (attempt === attempts) return readGuestInfo(options)
    await sleep(pauseMs)
  }
}

/** The OVF environment that VMware passes through its guest tools. */
async function readGuestInfo({ run = runProgram, sys = '/sys' }: VolumeOptions): Promise<FoundSeed | undefined> {
  if (!readText(join(sys, 'class/dmi/id/sys_vendor')).startsWith('VMware')) return undefined
  // The program fails if the VM has no OVF environment, which is usual without vCenter.
  const ovf = readOvfSeed(await run('vmware-rpctool', ['info-get guestinfo.ovfEnv']).catch(() => ''))
  return ovf && { device: 'guestinfo.ovfEnv', ...ovf }
}

async function lookOnce({
  run = runProgram,
  sys = '/sys',
  mountPoint = '/run/haechi/seed',
  ...options
}: VolumeOptions): Promise<FoundSeed | undefined> {
  const found: FoundSeed[] = []
  for (const device of devices(sys, options.ownDevice ?? deviceOf('/data'))) {
    const { TYPE: type = '', LABEL: label = '' } = await probe(device, run)
    if (!fileSystems.has(type)) continue
    const files = await readVolume(device, type, mountPoint, run)
    const seed = readSeed(label, files, await presentCards(sys), await readSeedMime(label, files))
    if (seed !== undefined) found.push({ device, seed, text: JSON.stringify(files) })
    const ovf = readOvfSeed(files['ovf-env.xml'] ?? files['ovf_env.xml'] ?? '')
    if (ovf !== undefined) found.push({ device, ...ovf })
  }
  return found.find(({ seed }) => seed.file === 'haechi.yaml') ?? found[0]
}

/** Lists disks and partitions, except the system disk and virtual devices. */
function devices(sys: string, ownDevice: string | undefined): string[] {
  const directory = join(sys, 'class/block')
  const disk = (path: string): string => (existsSync(join(path, 'partition')) ? dirname(path) : path)
  const own =
    ownDevice !== undefined && existsSync(join(sys, 'dev/block', ownDevice))
      ? disk(realpathSync(join(sys, 'dev/block', ownDevice)))
      : ''
  return (existsSync(directory) ? readdirSync(directory) : [])
    .filter((name) => !/^(?:loop|ram|zram|dm-|md|nbd|fd)/.test(name))
    .map((name) => realpathSync(join(directory, name)))
    .filter((path) => disk(path) !== own && readFileSync(join(path, 'size'), 'utf8').trim() !== '0')
    .map((path) => `/dev/${basename(path)}`)
    .sort()
}

/** `major:minor` of what is mounted at `path`. */
export function deviceOf(path: string): string | undefined {
  const line = readFileSync('/proc/self/mountinfo', 'utf8')
    .split('\n')
    .find((text) => text.split(' ')[4] === path)
  return line?.split(' ')[2]
}

async function probe(device: string, run: Run): Promise<Partial<Record<string, string>>> {
  try {
    const output = await run('blkid', ['--probe', '--output', 'export', device])
    return Object.fromEntries(
      output.split('\n').map((line) => [line.slice(0, line.indexOf('=')), line.slice(line.indexOf('=') + 1)]),
    )
  } catch {
    // An unknown file system, or no medium in the drive.
    return {}
  }
}

async function readVolume(device: string, type: string, mountPoint: string, run: Run): Promise<VolumeFiles> {
  await mkdir(mountPoint, { recursive: true, mode: 0o700 })
  // ext4 would replay its journal, which writes.
  const further = type === 'ext4' ? ',noload' : ''
  try {
    await run('mount', ['-t', type, '-o', `ro,nosuid,nodev,noexec${further}`, device, mountPoint])
  } catch {
    return {}
  }
  try {
    const files: VolumeFiles = {}
    const read = (path: VolumePath): void => {
      const file = join(mountPoint, path)
      // Reject symlinks, which could point into the machine's own file system.
      const isPlain = path.split('/').every((_, index, parts) => {
        const status = lstatSync(join(mountPoint, ...parts.slice(0, index + 1)), { throwIfNoEntry: false })
        return index === parts.length - 1
          ? status?.isFile() === true && status.size <= maxFileBytes
          : status?.isDirectory() === true
      })
      if (isPlain) files[path] = readFileSync(file, 'utf8')
    }
    for (const path of [...seedPaths, ...ovfPaths]) read(path)
    const content = networkContentPath(files)
    if (content !== undefined) read(content)
    return files
  } finally {
    await run('umount', [mountPoint])
    await rmdir(mountPoint)
  }
}
