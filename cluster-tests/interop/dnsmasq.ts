/** A real dnsmasq on loopback that serves the zone `internal` and forwards nothing. */
import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import type { ExecutionContext } from 'ava'
import { accepts, scratchDirectory, startProgram, type Program } from './programs.ts'
import { freePort } from '../../testing/ports.ts'

/** Addresses by name. */
export type Records = Readonly<Record<string, readonly string[]>>

export interface Dnsmasq extends Program {
  readonly port: number
  /** Replaces all address records, and waits until dnsmasq serves them. */
  setRecords(records: Records): Promise<void>
}

export interface DnsmasqOptions {
  readonly address?: string
  readonly port?: number
  readonly ttlSeconds?: number
  readonly arguments?: readonly string[]
}

export async function startDnsmasq(
  t: ExecutionContext,
  records: Records,
  options: DnsmasqOptions = {},
): Promise<Dnsmasq> {
  const { address = '127.0.0.1', port = await freePort(), ttlSeconds = 1 } = options
  const file = join(scratchDirectory(t), 'hosts')
  const write = (all: Records): void => {
    writeFileSync(
      file,
      Object.entries(all)
        .flatMap(([name, list]) => list.map((one) => `${one} ${name}\n`))
        .join(''),
    )
  }
  write(records)
  const program = startProgram(t, 'dnsmasq', [
    '--no-daemon',
    '--conf-file=/dev/null',
    '--no-resolv',
    '--no-hosts',
    '--bind-interfaces',
    '--local=/internal/',
    `--listen-address=${address}`,
    `--port=${port}`,
    `--addn-hosts=${file}`,
    `--local-ttl=${ttlSeconds}`,
    ...(options.arguments ?? []),
  ])
  const reads = (): number => program.output().split(`read ${file}`).length - 1
  await program.until('dnsmasq serves', async () => reads() > 0 && (await accepts(port, address)))
  const setRecords = async (next: Records): Promise<void> => {
    const before = reads()
    write(next)
    program.process.kill('SIGHUP')
    await program.until('dnsmasq has read the records', () => reads() > before)
  }
  return { ...program, port, setRecords }
}
