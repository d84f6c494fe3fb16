/** Runs the programs that a build is made of, and says what to install when one is missing. */
import { spawn } from 'node:child_process'

/** A build error that the user can fix. It is printed without a stack trace. */
export class BuildFailure extends Error {}

/** Debian's package for each program that a build machine may lack. */
const packageOf: Readonly<Record<string, string>> = {
  debugfs: 'e2fsprogs',
  'grub-mkimage': 'grub-common',
  mcopy: 'mtools',
  mke2fs: 'e2fsprogs',
  'mkfs.vfat': 'dosfstools',
  mksquashfs: 'squashfs-tools',
  mmdebstrap: 'mmdebstrap',
  mmd: 'mtools',
  openssl: 'openssl',
  'qemu-img': 'qemu-utils',
  'qemu-system-x86_64': 'qemu-system-x86',
  rauc: 'rauc',
  readelf: 'binutils',
  rpmbuild: 'rpm',
  sfdisk: 'fdisk',
  strip: 'binutils',
  veritysetup: 'cryptsetup-bin',
  xorriso: 'xorriso',
  zstd: 'zstd',
}

export interface RunOptions {
  readonly input?: string | undefined
  readonly cwd?: string | undefined
  readonly env?: Readonly<Record<string, string>> | undefined
  /** Exit codes that count as success. Default: 0. */
  readonly allow?: readonly number[] | undefined
}

/** Runs a program and returns its output. On failure, throws `BuildFailure` with the last lines. */
export function run(
  program: string,
  args: readonly string[],
  { input, cwd, env, allow = [0] }: RunOptions = {},
): Promise<string> {
  return new Promise((resolve, reject) => {
    const child = spawn(program, args, {
      cwd,
      stdio: ['pipe', 'pipe', 'pipe'],
      // The sbin directories may be missing from PATH. The locale is fixed because output is parsed.
      env: { ...process.env, PATH: `${process.env['PATH'] ?? ''}:/usr/sbin:/sbin`, LC_ALL: 'C.UTF-8', ...env },
    })
    const output: Buffer[] = []
    const errors: Buffer[] = []
    child.stdout.on('data', (data: Buffer) => output.push(data))
    child.stderr.on('data', (data: Buffer) => errors.push(data))
    child.stdin.on('error', () => undefined) // A program that ends without reading all has its own message.
    child.stdin.end(input)
    child.on('error', (error: NodeJS.ErrnoException) => {
      const missing = error.code === 'ENOENT'
      const remedy = packageOf[program] ? ` Install it: apt-get install ${packageOf[program]}` : ''
      reject(new BuildFailure(missing ? `${program} is missing.${remedy}` : `${program}: ${error.message}`))
    })
    child.on('close', (code, signal) => {
      const text = Buffer.concat(output).toString()
      if (code !== null && allow.includes(code)) return resolve(text)
      const last = `${text}\n${Buffer.concat(errors).toString()}`.trim().split('\n').slice(-15).join('\n')
      reject(new BuildFailure(`${program} ${args[0] ?? ''} failed (${signal ?? code}):\n${last}`))
    })
  })
}

/** Runs one build step and prints its duration. */
export async function step<T>(name: string, work: () => Promise<T>): Promise<T> {
  const began = performance.now()
  if (process.stderr.isTTY) process.stderr.write(`  …      ${name}`)
  const result = await work()
  const seconds = ((performance.now() - began) / 1000).toFixed(1).padStart(6)
  process.stderr.write(`${process.stderr.isTTY ? '\r' : ''}${seconds} s ${name}\n`)
  return result
}
