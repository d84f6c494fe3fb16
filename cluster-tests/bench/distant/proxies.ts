/** The proxies of the `distant` benchmark: one worker each, with default windows and buffers. */
import { spawnSync } from 'node:child_process'
import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { haechiCommand, type System } from '../proxy/systems.ts'

export type ProxyName = System['name']

export interface Programs {
  readonly haproxy: string
  readonly nginx: string
  /** The directory of another checkout. */
  readonly baseline?: string | undefined
}

/** On all addresses. The `ToHttp2` listeners use the HTTP/2 member. `tls` also serves HTTP/3, if the proxy has it. */
export const ports = { plain: 8080, plainToHttp2: 8081, tls: 8443, tlsToHttp2: 8444 } as const
export const memberPorts = { http1: 9001, http2: 9002 } as const

/** Writes a proxy's configuration into `folder`. @param member its address */
export function commandOf(name: ProxyName, programs: Programs, folder: string, member: string): readonly string[] {
  const file = join(folder, `${name}.conf`)
  if (name === 'haproxy') {
    writeFileSync(file, haproxy(folder, member, buildOf(programs.haproxy, '-vv').includes('+QUIC')))
    return [programs.haproxy, '-db', '-f', file]
  }
  if (name === 'nginx') {
    writeFileSync(file, nginx(folder, member, buildOf(programs.nginx, '-V').includes('http_v3_module')))
    return [programs.nginx, '-e', 'stderr', '-c', file]
  }
  writeFileSync(file, haechi(member))
  return haechiCommand(name, folder, file, name === 'baseline' ? programs.baseline : undefined).argv
}

function buildOf(program: string, flag: string): string {
  const { error, stdout, stderr } = spawnSync(program, [flag], { encoding: 'utf8' })
  if (error !== undefined) throw error
  return stdout + stderr
}

function haechi(member: string): string {
  const pools = Object.entries(memberPorts).map(([name, port]) => ({
    name,
    ...(name === 'http2' && { protocol: 'http2' }),
    members: [{ name: 'a', address: member, port }],
    healthCheck: { type: 'none' },
  }))
  const listeners = Object.entries(ports).map(([name, port]) => ({
    name: name.toLowerCase(),
    address: '0.0.0.0',
    port,
    pool: name.endsWith('Http2') ? 'http2' : 'http1',
    ...(name.startsWith('tls') && { protocol: 'https', tls: { certificates: ['site'] } }),
    ...(name === 'tls' && { http3: true }),
  }))
  return JSON.stringify({ haechi: 1, pools, listeners })
}

function haproxy(folder: string, member: string, hasQuic: boolean): string {
  const tls = `ssl crt ${join(folder, 'certificates', 'site.pem')} alpn`
  return `global
  nbthread 1
  maxconn 4000
  ${hasQuic ? 'limited-quic' : ''}
defaults
  mode http
  timeout connect 5s
  timeout client 60s
  timeout server 60s
listen http1
  bind :${ports.plain}
  bind :${ports.tls} ${tls} h2,http/1.1
  ${hasQuic ? `bind quic4@:${ports.tls} ${tls} h3` : ''}
  server a ${member}:${memberPorts.http1}
listen http2
  bind :${ports.plainToHttp2}
  bind :${ports.tlsToHttp2} ${tls} h2,http/1.1
  server a ${member}:${memberPorts.http2} proto h2
`
}

function nginx(folder: string, member: string, hasQuic: boolean): string {
  const temporary = ['client_body', 'proxy', 'fastcgi', 'uwsgi', 'scgi']
  return `daemon off;
master_process off;
pid ${join(folder, 'nginx.pid')};
events { worker_connections 8000; }
http {
  access_log off;
  ${temporary.map((kind) => `${kind}_temp_path ${join(folder, kind)};`).join('\n  ')}
  ssl_certificate ${join(folder, 'certificates', 'site.crt')};
  ssl_certificate_key ${join(folder, 'certificates', 'site.key')};
  ssl_protocols TLSv1.3;
  client_max_body_size 0;
  proxy_http_version 1.1;
  proxy_request_buffering off;
  proxy_max_temp_file_size 0;
  server {
    listen ${ports.plain};
    listen ${ports.tls} ssl http2;
    ${hasQuic ? `listen ${ports.tls} quic;` : ''}
    location / { proxy_pass http://${member}:${memberPorts.http1}; }
  }
  server {
    listen ${ports.plainToHttp2};
    listen ${ports.tlsToHttp2} ssl http2;
    location / { grpc_pass ${member}:${memberPorts.http2}; }
  }
}
`
}
