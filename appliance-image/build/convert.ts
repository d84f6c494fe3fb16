/** Converts a raw disk to the formats of hypervisors. */
import { rename, rm, stat, writeFile } from 'node:fs/promises'
import { basename, dirname, join, resolve } from 'node:path'
import { ovfDescriptor } from './ovf.ts'
import { run } from './programs.ts'

/** For KVM, Proxmox and whatever else has QEMU 5.1 or newer. */
export async function makeQcow2(disk: string, file: string): Promise<void> {
  await run('qemu-img', ['convert', '-f', 'raw', '-O', 'qcow2', '-c', '-o', 'compression_type=zstd', disk, file])
}

/** A node's disk size in docs/install/appliance.md. */
const diskBytes = 8 * 2 ** 30

/** Converts the disk and enlarges it to a node's size. qemu-img cannot resize these formats afterwards. */
async function convertEnlarged(disk: string, file: string, format: string, options: string): Promise<void> {
  const overlay = `${disk}.qcow2`
  await run('qemu-img', ['create', '-f', 'qcow2', '-b', resolve(disk), '-F', 'raw', overlay, String(diskBytes)])
  await run('qemu-img', ['convert', '-f', 'qcow2', '-O', format, '-o', options, overlay, file])
  await rm(overlay)
}

/** For Hyper-V. Small blocks keep a dynamic disk small, because ext4 spreads its writes. */
export async function makeVhdx(disk: string, file: string): Promise<void> {
  await convertEnlarged(disk, file, 'vhdx', 'subformat=dynamic,block_size=1M')
}

/**
 * For VMware: one file with the machine's description and its disk. It has no manifest, which OVF makes optional:
 * qemu-img pads the disk after its end-of-stream marker, and VMware's tools are reported to compute another digest for
 * such a disk and to reject it. The signed SHA256SUMS covers the whole file.
 */
export async function makeOva(disk: string, file: string, version: string, epoch: number): Promise<void> {
  const folder = dirname(file)
  const name = basename(file, '.ova')
  const [vmdk, ovf] = [`${name}-disk1.vmdk`, `${name}.ovf`]
  try {
    await convertEnlarged(disk, join(folder, vmdk), 'vmdk', 'subformat=streamOptimized,adapter_type=lsilogic')
    await writeFile(
      join(folder, ovf),
      ovfDescriptor({ version, disk: vmdk, diskFileBytes: (await stat(join(folder, vmdk))).size, diskBytes }),
    )
    const unfinished = `${file}.new`
    // The OVF descriptor must be the first file in the archive.
    await run('tar', [
      '--format=ustar',
      '--owner=0',
      '--group=0',
      `--mtime=@${epoch}`,
      '-C',
      folder,
      '-cf',
      unfinished,
      ovf,
      vmdk,
    ])
    await rename(unfinished, file)
  } finally {
    for (const one of [vmdk, ovf]) await rm(join(folder, one), { force: true })
  }
}
