/** Starts and ends the benchmark's processes. */
import { execFileSync, type ChildProcess } from 'node:child_process'
import { connect } from 'node:net'
import { onCore } from './loads.ts'
import { hosts, ports, type System } from './systems.ts'
import type { Owner } from '../../lab/program.ts'

const started = new Set<ChildProcess>()
const teardowns: (() => unknown)[] = []

/** Owns programs until `killAll`. */
export const benchmark: Owner = { teardown: (end) => void teardowns.unshift(end) }

export function killAll(): void {
  for (const end of teardowns.splice(0)) end()
  for (const child of started) child.kill('SIGKILL')
}

export function start(core: number | readonly number[], argv: readonly string[]): ChildProcess {
  const child = onCore(core, argv, 'quiet')
  started.add(child)
  return child
}

/** Moves a running process with all its threads to one core. */
export function pin(core: number, pid: number): void {
  execFileSync('taskset', ['--all-tasks', '--cpu-list', '--pid', String(core), String(pid)])
}

export async function stop(child: ChildProcess): Promise<void> {
  started.delete(child)
  if (child.exitCode !== null) return
  const ended = new Promise((resolve) => child.once('exit', resolve))
  child.kill('SIGKILL')
  await ended
}

function answers(host: string, port: number): Promise<boolean> {
  return new Promise((resolve) => {
    const socket = connect(port, host, () => {
      socket.destroy()
      resolve(true)
    })
    socket.on('error', () => resolve(false))
  })
}

/** Waits until the port is free. io_uring sockets briefly outlive their process, so the next proxy could seem ready. */
export async function free(host: string, port: number): Promise<void> {
  for (let i = 0; i < 200 && (await answers(host, port)); i++) await new Promise((resolve) => setTimeout(resolve, 20))
}

export async function ready(host: string, port: number, what: string): Promise<void> {
  for (let i = 0; i < 1200; i++) {
    if (await answers(host, port)) return
    await new Promise((resolve) => setTimeout(resolve, 50))
  }
  throw new Error(`${what} does not listen on port ${port}`)
}

/** Runs `use` with a fresh process of the proxy. */
export async function withProxy<T>({ name, argv }: System, use: (pid: number) => Promise<T>): Promise<T> {
  const proxy = start(0, argv)
  try {
    await ready(hosts[name], ports.http, name)
    return await use(proxy.pid!)
  } finally {
    await stop(proxy)
    await free(hosts[name], ports.http)
  }
}

/**
 * Keeps the proxy's core from halting, with a process of the lowest priority. A hypervisor can take milliseconds to
 * resume a halted virtual CPU, and that would count as the proxy's latency.
 */
export function keepAwake(): ChildProcess {
  return start(0, ['chrt', '--idle', '0', 'sh', '-c', 'while :; do :; done'])
}
