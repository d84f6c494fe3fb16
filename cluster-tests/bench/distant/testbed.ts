/** What a case of the `distant` benchmark starts: the member, and one proxy after the other. */
import { join } from 'node:path'
import { accepts, scratchDirectory, startProgram, type Owner } from '../../lab/program.ts'
import { free } from '../proxy/processes.ts'
import { makeCertificate } from '../proxy/systems.ts'
import { commandOf, memberPorts, ports, type Programs, type ProxyName } from './proxies.ts'

export type ByProxy<T> = Partial<Record<ProxyName, T>>

export interface Figure {
  readonly title: string
  readonly unit: string
  readonly values: ByProxy<number>
  readonly goal?: { readonly text: string; readonly isMet: boolean } | undefined
}

interface Options extends Programs {
  /** The proxies to run, with commas between them. */
  readonly only?: string | undefined
}

/** One figure of each proxy's result. A proxy without that figure is left out. */
export function valuesOf<T>(results: ByProxy<T>, pick: (result: T) => number | undefined): ByProxy<number> {
  const entries = Object.entries(results).map(([name, result]) => [name, pick(result)] as const)
  return Object.fromEntries(entries.filter(([, value]) => value !== undefined))
}

export class Bench implements Owner {
  readonly folder: string
  readonly #options: Options
  readonly #teardowns: (() => unknown)[] = []
  #memberAddress = '127.0.0.1'

  constructor(options: Options) {
    this.#options = options
    this.folder = scratchDirectory(this)
    makeCertificate(join(this.folder, 'certificates'))
  }

  teardown(end: () => unknown): void {
    this.#teardowns.push(end)
  }

  async close(): Promise<void> {
    while (this.#teardowns.length > 0) await this.#teardowns.pop()!()
  }

  /** Starts `member.ts`, by default on loopback. */
  async startMember(address: string = this.#memberAddress, namespace?: string): Promise<void> {
    this.#memberAddress = address
    const member = startProgram(this, process.execPath, [join(import.meta.dirname, 'member.ts')], { namespace })
    await member.until('the member listens', () => accepts(memberPorts.http2, address))
  }

  /** Runs `measure` with a fresh process of each proxy. */
  async eachProxy<T>(measure: (name: ProxyName, pid: number) => Promise<T>): Promise<ByProxy<T>> {
    const { only, baseline } = this.#options
    const results: ByProxy<T> = {}
    for (const name of ['haechi', 'baseline', 'haproxy', 'nginx'] as const) {
      if (only?.split(',').includes(name) === false || (name === 'baseline' && baseline === undefined)) continue
      const [program, ...args] = commandOf(name, this.#options, this.folder, this.#memberAddress)
      const proxy = startProgram(this, program!, args)
      for (const port of Object.values(ports)) await proxy.until(`${name} listens`, () => accepts(port))
      results[name] = await measure(name, proxy.process.pid!)
      await proxy.stop('SIGKILL')
      for (const port of Object.values(ports)) await free('127.0.0.1', port)
    }
    return results
  }
}
