/** A real nginx on loopback. */
import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import type { ExecutionContext } from 'ava'
import { accepts, scratchDirectory, startProgram, type Program } from './programs.ts'
import { freePort } from '../../testing/ports.ts'

export interface Nginx extends Program {
  readonly port: number
  /** Its prefix: relative paths in the configuration start here. */
  readonly directory: string
}

/**
 * Starts nginx with one `server` block that has these directives, and waits until it accepts connections.
 * `listen`: parameters of its `listen` directive, such as `ssl http2`.
 */
export async function startNginx(t: ExecutionContext, directives: string, listen = ''): Promise<Nginx> {
  const directory = scratchDirectory(t)
  const port = await freePort()
  const temporaryPaths = ['client_body', 'proxy', 'fastcgi', 'uwsgi', 'scgi'].map(
    (name) => `${name}_temp_path ${name};`,
  )
  const file = join(directory, 'nginx.conf')
  writeFileSync(
    file,
    `daemon off;
pid nginx.pid;
events {}
http {
  access_log off;
  ${temporaryPaths.join(' ')}
  server {
    listen 127.0.0.1:${port} ${listen};
    ${directives}
  }
}
`,
  )
  const program = startProgram(t, 'nginx', ['-p', directory, '-c', file, '-e', 'stderr'])
  await program.until('nginx listens', () => accepts(port))
  return { ...program, port, directory }
}
