/** Files, and a member that reports what it received, for nginx or HAProxy to serve. */
import { once } from 'node:events'
import { chmodSync, mkdirSync, writeFileSync } from 'node:fs'
import { createServer, request, type RequestOptions } from 'node:http'
import type { AddressInfo } from 'node:net'
import { join } from 'node:path'
import type { ExecutionContext } from 'ava'
import { scratchDirectory } from '../programs.ts'

export type Probe = RequestOptions & { readonly body?: string }

export interface Site {
  readonly directory: string
  /** Fills in `PORT`, `MEMBER` and `DIR`, and writes the file. */
  write(configuration: string, port: number): { readonly file: string; readonly text: string }
}

export async function startSite(t: ExecutionContext): Promise<Site> {
  const directory = scratchDirectory(t)
  chmodSync(directory, 0o755)
  mkdirSync(join(directory, 'files'))
  writeFileSync(join(directory, 'files/a.html'), '<p>from a user</p>')
  const member = createServer((incoming, response) => {
    const names = Object.keys(incoming.headers).filter((name) => name !== 'connection')
    const seen = `${incoming.method} ${incoming.url} ${names.sort().join()}`
    incoming.resume().on('end', () => response.setHeader('x-seen', seen).end())
  }).listen(0, '127.0.0.1')
  await once(member, 'listening')
  t.teardown(() => void member.close().closeAllConnections())
  const values: Record<string, string> = {
    DIR: directory,
    MEMBER: `127.0.0.1:${(member.address() as AddressInfo).port}`,
  }
  return {
    directory,
    write(configuration, port) {
      const file = join(directory, `${port}.conf`)
      const text = configuration.replaceAll(/PORT|MEMBER|DIR/g, (name) => values[name] ?? String(port))
      writeFileSync(file, text)
      return { file, text }
    },
  }
}

/** The status, the content type, and what the member received. */
export function send(port: number, { body, ...probe }: Probe): Promise<string> {
  return new Promise((resolve) => {
    request({ host: '127.0.0.1', port, agent: false, ...probe }, (response) => {
      const { statusCode, headers } = response.resume()
      resolve(`${statusCode} ${headers['content-type'] ?? '-'} ${String(headers['x-seen'] ?? '-')}`)
    })
      .on('error', () => resolve('closed'))
      .end(body)
  })
}
