/** A real MariaDB server on loopback. */
import { execFile } from 'node:child_process'
import { userInfo } from 'node:os'
import { promisify } from 'node:util'
import { freePort } from '../../testing/ports.ts'
import { type Owner, type Program, scratchDirectory, startProgram } from './programs.ts'

/** For `testWith`. */
export const mariadbPrograms = ['mariadbd', 'mariadb-install-db', 'mariadb']
const run = promisify(execFile)

interface Mariadb {
  readonly port: number
  /** Runs SQL as root, and returns its output. */
  sql(text: string): Promise<string>
  kill(): Promise<void>
  restart(): Promise<void>
}

export function startMariadb(t: Owner, ...options: string[]): Promise<Mariadb> {
  return startMariadbAs(t, userInfo().username, ...options)
}

export async function startMariadbAs(t: Owner, user: string, ...options: string[]): Promise<Mariadb> {
  const directory = scratchDirectory(t)
  await run('chown', [user, directory])
  const port = await freePort()
  const socket = `--socket=${directory}/socket`
  const common = [
    '--no-defaults',
    `--datadir=${directory}/data`,
    `--tmpdir=${directory}`,
    `--user=${user}`,
    '--innodb-log-file-size=4M',
    '--skip-name-resolve',
  ]
  await run('mariadb-install-db', [...common, '--skip-test-db', '--auth-root-authentication-method=normal'])
  const start = async (): Promise<Program> => {
    const started = startProgram(t, 'mariadbd', [
      ...common,
      socket,
      '--bind-address=127.0.0.1',
      `--port=${port}`,
      ...options,
    ])
    t.teardown(() => started.stop('SIGKILL'))
    await started.until('MariaDB is ready', () => started.output().includes('ready for connections'))
    return started
  }
  let server = await start()
  return {
    port,
    sql: async (text) => (await run('mariadb', ['--no-defaults', socket, '-uroot', '-Ne', text])).stdout.trim(),
    kill: () => server.stop('SIGKILL'),
    restart: async () => void (server = await start()),
  }
}
