/** Haechi and HAProxy for the HTTP/3 benchmark: the plain configurations of the HTTP/2 cases, over QUIC. */
import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { backendPort, haechiCommand, hosts, makeCertificate, ports, type System } from './systems.ts'

/** `gtlsclient` opens as many streams as the server allows, so the proxies set the number. */
export const streamsPerConnection = 32

/** @param haproxyProgram the command that starts HAProxy */
export function http3Systems(folder: string, haproxyProgram: string): { haproxy: System; haechi: System } {
  makeCertificate(join(folder, 'certificates'))
  return { haproxy: haproxy(folder, haproxyProgram), haechi: haechi(folder) }
}

function haproxy(folder: string, program: string): System {
  const file = join(folder, 'haproxy.cfg')
  writeFileSync(
    file,
    `global
  nbthread 1
  maxconn 4000
  limited-quic
  tune.quic.frontend.max-streams-bidi ${streamsPerConnection}
defaults
  mode http
  option forwardfor
  http-reuse always
  timeout connect 5s
  timeout client 60s
  timeout server 60s
listen web
  bind ${hosts.haproxy}:${ports.http}
  bind quic4@${hosts.haproxy}:${ports.tls} ssl crt ${join(folder, 'certificates', 'site.pem')} alpn h3
  http-request set-header X-Forwarded-Proto https
  server a 127.0.0.1:${backendPort}
`,
  )
  return { name: 'haproxy', argv: [program, '-db', '-f', file] }
}

function haechi(folder: string): System {
  const file = join(folder, 'haechi.json')
  const address = hosts.haechi
  const members = [{ name: 'a', address: '127.0.0.1', port: backendPort }]
  const listeners = [
    {
      name: 'web',
      address,
      port: ports.tls,
      protocol: 'https',
      tls: { certificates: ['site'] },
      http2: { maxConcurrentStreams: streamsPerConnection },
      http3: true,
      pool: 'web',
    },
    { name: 'plain', address, port: ports.http, pool: 'web' },
  ]
  const pools = [{ name: 'web', members, healthCheck: { type: 'none' } }]
  writeFileSync(file, JSON.stringify({ haechi: 1, pools, listeners }))
  return haechiCommand('haechi', folder, file)
}
