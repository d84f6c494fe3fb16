/** Basic diagnostics of the node's machine, for the support bundle. */
import { arch, loadavg, release, uptime, version } from 'node:os'
import { join } from 'node:path'
import { text } from 'node:stream/consumers'
import { askForStream, hasAgent } from '../updates/agent.ts'
import { disk } from '../../base/disk/disk.ts'

const limitMs = 3000
const maxOutputBytes = 2 * 1024 * 1024
const maxEntries = 5000

/** The output of a program, or the reason why it failed. */
async function outputOf(command: string, args: readonly string[]): Promise<string> {
  const env = { PATH: '/usr/sbin:/sbin:/usr/bin:/bin', LANG: 'C' }
  const { execFile } = await disk.prepareProgram(command, env)
  return new Promise((resolve) => {
    execFile(
      command,
      args,
      { env, timeout: limitMs, maxBuffer: maxOutputBytes, encoding: 'utf8' },
      (error, output, errors) =>
        resolve(
          `# ${[command, ...args].join(' ')}\n${output}${error === null ? '' : `${errors || error.message}\n`}\n`,
        ),
    )
  })
}

async function all(commands: readonly (readonly string[])[]): Promise<string> {
  const outputs: string[] = []
  for (const [command = '', ...args] of commands) outputs.push(await outputOf(command, args))
  return outputs.join('')
}

/** An appliance's agent reads these as root. Elsewhere the node reads what it may, and only its own unit's journal. */
export async function systemLog(name: 'journal' | 'kernel'): Promise<string> {
  if (await hasAgent()) return text(await askForStream('GET', `/logs/${name}`, { timeoutMs: 50_000 }))
  const source = name === 'kernel' ? '--dmesg' : '--unit=haechi.service'
  return outputOf('journalctl', ['--no-pager', '--output=short-iso-precise', '--lines=3000', source])
}

/** Addresses, routes and neighbours. */
export const networkFacts = (): Promise<string> =>
  all([
    ['ip', '-details', 'address'],
    ['ip', '-statistics', 'link'],
    ['ip', 'rule'],
    ['ip', 'route', 'show', 'table', 'all'],
    ['ip', '-6', 'route', 'show', 'table', 'all'],
    ['ip', 'neighbour'],
  ])

/** Lists only Haechi's nftables tables. Other firewall rules stay private. */
export async function fenceFacts(): Promise<string> {
  const tables = [...(await outputOf('nft', ['list', 'tables'])).matchAll(/^table (\w+) (haechi[\w-]*)$/gm)]
  return tables.length === 0
    ? all([
        ['nft', '--version'],
        ['nft', 'list', 'table', 'inet', 'haechi'],
      ])
    : all(tables.map(([, family = '', name = '']) => ['nft', 'list', 'table', family, name]))
}

/** Kernel, load, memory, sockets. */
export async function kernelFacts(): Promise<string> {
  const head = `kernel ${release()} ${arch()}\n${version()}\nnode ${process.version}\nup ${Math.round(uptime())} s, load ${loadavg()
    .map((load) => load.toFixed(2))
    .join(' ')}\n\n`
  const files = [
    '/etc/os-release',
    '/proc/meminfo',
    '/proc/pressure/cpu',
    '/proc/pressure/io',
    '/proc/pressure/memory',
    '/proc/net/sockstat',
    '/proc/net/sockstat6',
    '/proc/net/snmp',
    '/proc/net/netstat',
    '/proc/self/status',
    '/proc/self/limits',
  ]
  const texts = await Promise.all(
    files.map(
      async (file) => `# ${file}\n${await disk.readFile(file, 'utf8').catch((error: Error) => `${error.message}\n`)}\n`,
    ),
  )
  return head + texts.join('')
}

/** The names and sizes of a directory's files, and the free space. */
export async function diskFacts(directory: string): Promise<string> {
  const { bsize, blocks, bavail, files, ffree } = await disk.statfs(directory)
  const lines = [`${bavail * bsize} of ${blocks * bsize} bytes free, ${ffree} of ${files} inodes free`, '']
  // Skip the compile cache and the disk cache, which have hundreds of irrelevant files.
  const names = (await disk.readdir(directory, { recursive: true })).filter(
    (name) => !/^(compile-cache|cache\/)/.test(name),
  )
  for (const name of names.toSorted().slice(0, maxEntries)) {
    const found = await disk.stat(join(directory, name)).catch(() => undefined)
    if (found?.isFile() === true)
      lines.push(`${String(found.size).padStart(12)}  ${found.mtime.toISOString()}  ${name}`)
  }
  if (names.length > maxEntries) lines.push(`… and ${names.length - maxEntries} more`)
  return `${lines.join('\n')}\n`
}
