/** A real nginx on loopback. */
import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { accepts, scratchDirectory, startProgram, type Owner, type Program } from '../lab/program.ts'
import { freePort } from '../../testing/ports.ts'

export interface Nginx extends Program {
  readonly port: number
  /** Its prefix: relative paths in the configuration start here. */
  readonly directory: string
}

interface NginxOptions {
  /** Default: 127.0.0.1. */
  readonly host?: string
  /** Default: a free one. */
  readonly port?: number
  /** Parameters of the `listen` directive, such as `ssl http2`. */
  readonly listen?: string
  /** Further directives of the `http` block. */
  readonly http?: string
  /** For benchmarks: it runs on this core as one process, whose CPU time can be read, and keeps connections open. */
  readonly core?: number
}

/** Starts nginx with a `server` block that has these directives, and waits until it accepts connections. */
export async function startNginx(owner: Owner, directives: string, options: NginxOptions = {}): Promise<Nginx> {
  const { host = '127.0.0.1', port = await freePort(), listen = '', http = '', core } = options
  const directory = scratchDirectory(owner)
  const temporaryPaths = ['client_body', 'proxy', 'fastcgi', 'uwsgi', 'scgi'].map(
    (name) => `${name}_temp_path ${name};`,
  )
  const file = join(directory, 'nginx.conf')
  writeFileSync(
    file,
    `daemon off;
pid nginx.pid;
master_process ${core === undefined ? 'on' : 'off'};
events { worker_connections 1000; }
http {
  access_log off;
  ${temporaryPaths.join(' ')}
  ${core === undefined ? '' : 'keepalive_requests 100000000;'}
  ${http}
  server {
    listen ${host}:${port} ${listen};
    ${directives}
  }
}
`,
  )
  const program = startProgram(owner, 'nginx', ['-p', directory, '-c', file, '-e', 'stderr'], { core })
  await program.until('nginx listens', () => accepts(port, host))
  return { ...program, port, directory }
}
