/** A real Redis server on loopback, with a password, and redis-cli. */
import { execFile } from 'node:child_process'
import { promisify } from 'node:util'
import { freePort } from '../../testing/ports.ts'
import { accepts, type Owner, scratchDirectory, startProgram } from './programs.ts'

export const password = 'redis-password'
export const login = (port: number): string[] => ['-p', String(port), '-a', password, '--no-auth-warning']

export async function redis(port: number, ...command: string[]): Promise<string> {
  return (await promisify(execFile)('redis-cli', [...login(port), ...command])).stdout.trim()
}

export async function startRedis(t: Owner, ...args: string[]): Promise<number> {
  const port = await freePort()
  const server = startProgram(t, 'redis-server', [
    '--bind',
    '127.0.0.1',
    '--port',
    String(port),
    '--dir',
    scratchDirectory(t),
    '--save',
    '',
    '--requirepass',
    password,
    '--masterauth',
    password,
    '--repl-diskless-sync-delay',
    '0',
    ...args,
  ])
  t.teardown(() => server.stop('SIGKILL'))
  await server.until('Redis listens', () => accepts(port))
  return port
}
