/** The yardstick: keepalived with HAProxy, both with their defaults. It has no witness, disk writes or alarms. */
import { rmSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { serviceEnvironment } from '../../lab/cluster.ts'
import type { Lab } from '../../lab/lab.ts'
import { must, runCommand } from '../../lab/network.ts'
import { isAlive, signal, signalTree } from '../../lab/processes.ts'
import { waitFor } from '../../lab/wait.ts'
import { keepalivedConfiguration } from '../keepalived.ts'
import { importedConfiguration, innerVip, publishedConfiguration, vip, type Site } from './sites.ts'
import type { CriticalAlarm, System } from './system.ts'

const machines: readonly string[] = ['node1', 'node2']
const services: readonly string[] = ['keepalived', 'haproxy']

/** Writes the files that HAProxy and keepalived run, and that Haechi imports, into the lab's directory. */
export async function writePeerFiles(lab: Lab, sites: readonly Site[]): Promise<void> {
  const write = (name: string, text: string): void => writeFileSync(join(lab.directory, name), text, { mode: 0o600 })
  const names = `subjectAltName=${sites.map(({ host }) => `DNS:${host}`).join(',')}`
  const request =
    'openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -days 365 -keyout - -subj /CN=sites'
  write('sites.pem', await must('certificate', [...request.split(' '), '-addext', names]))
  write('haproxy.cfg', importedConfiguration(sites, join(lab.directory, 'sites.pem')))
  write('published.cfg', publishedConfiguration(sites, join(lab.directory, 'sites.pem')))
  for (const [i, machine] of machines.entries()) {
    write(`${machine}.conf`, keepalivedConfiguration(vip, 150 - 50 * i, 1, [`${innerVip}/24`]))
    write(`${machine}.cfg`, `global\n  stats socket ${join(lab.directory, `${machine}.sock`)}\n`)
  }
}

export class Peer implements System {
  readonly #lab: Lab

  constructor(lab: Lab) {
    this.#lab = lab
  }

  async start(sites: readonly Site[]): Promise<void> {
    await writePeerFiles(this.#lab, sites)
    for (const machine of machines) this.launch(machine)
  }

  /** keepalived preempts, so the pair is at rest only when node1 holds the VIP. */
  async waitWhole(timeoutMs: number): Promise<string> {
    const check = async (): Promise<true | string> => {
      for (const machine of machines) {
        const statistics = await this.#statistics(machine)
        if (statistics === '' || statistics.includes(',DOWN')) return `HAProxy on ${machine} lacks a server`
        const { stdout } = await this.#lab.host(machine).exec(['ip', '-o', 'address', 'show', 'dev', 'eth0'])
        if (stdout.includes(` ${vip}/`) !== (machine === 'node1')) return 'node1 is not the only holder'
      }
      return true
    }
    await waitFor('a whole pair', check, { timeoutMs, everyMs: 500 })
    return 'node1'
  }

  signal(machine: string, name: 'SIGSTOP' | 'SIGCONT' | 'SIGKILL'): void {
    for (const service of services) {
      const record = this.#lab.processes.get(`${service}-${machine}`)
      if (record !== undefined) signalTree(record.pid, name)
    }
  }

  launch(machine: string): void {
    const file = (name: string): string => join(this.#lab.directory, name)
    const spawn = (argv: readonly string[]): void =>
      void this.#lab.host(machine).spawn(argv, { daemon: `${argv[0]}-${machine}`, env: serviceEnvironment() })
    const [pid, vrrpPid] = [file(`${machine}.pid`), file(`${machine}.vrrp.pid`)]
    for (const stale of [pid, vrrpPid]) rmSync(stale, { force: true })
    spawn([
      'haproxy',
      '-db',
      ...[`${machine}.cfg`, 'haproxy.cfg', 'published.cfg'].flatMap((name) => ['-f', file(name)]),
    ])
    const files = ['--use-file', file(`${machine}.conf`), '--pid', pid, '--vrrp_pid', vrrpPid]
    spawn(['keepalived', '--dont-fork', '--vrrp', '--log-console', '--no-syslog', ...files])
  }

  async restart(machine: string): Promise<void> {
    if (!machines.includes(machine)) return
    for (const service of services) {
      const record = this.#lab.processes.get(`${service}-${machine}`)
      if (record === undefined) continue
      signal(record.pid, 'SIGTERM')
      await waitFor(`end of ${service}`, () => !isAlive(record), { timeoutMs: 90_000, everyMs: 10 })
    }
    this.launch(machine)
    await waitFor('start of HAProxy', async () => (await this.#statistics(machine)) !== '', { timeoutMs: 90_000 })
  }

  delaySyncs(): void {}

  async criticalAlarms(): Promise<CriticalAlarm[]> {
    return []
  }

  async #statistics(machine: string): Promise<string> {
    const socket = `UNIX-CONNECT:${join(this.#lab.directory, `${machine}.sock`)}`
    return (await runCommand(['socat', '-', socket], { input: 'show stat\n' })).stdout
  }
}
