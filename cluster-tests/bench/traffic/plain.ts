/**
 * The plain configurations: Haechi's defaults, and for the peers the options that do the same work (forwarded headers,
 * connection reuse, streaming without temporary files).
 */
import { streamsPerConnection } from '../proxy/http3-systems.ts'
import { backendPort, ports } from '../proxy/systems.ts'
import { memberHosts } from './members.ts'
import { startProcess, type Instance, type Placement, type Product } from './products.ts'

const member = `${memberHosts[0]}:${backendPort}`

export const haproxyDefaults = `defaults
  mode http
  http-reuse always
  timeout connect 5s
  timeout client 10m
  timeout server 60s`

/** Without a master, `user` has no effect. But the default of some builds names a group that Debian lacks. */
export const nginxMain = `daemon off;
user root;
master_process off;
pid nginx.pid;
error_log stderr crit;
events { worker_connections 8000; }`

export function nginxHttpDefaults(certificates: string): string {
  return `${['client_body', 'proxy', 'fastcgi', 'uwsgi', 'scgi'].map((name) => `${name}_temp_path ${name};`).join(' ')}
  ssl_protocols TLSv1.2 TLSv1.3;
  ssl_certificate ${certificates}/site.crt;
  ssl_certificate_key ${certificates}/site.key;
  keepalive_requests 100000000;
  keepalive_timeout 10m;
  client_body_buffer_size 128k;
  proxy_buffer_size 32k;
  proxy_buffers 8 32k;
  proxy_max_temp_file_size 0;
  proxy_http_version 1.1;
  proxy_set_header Connection "";
  proxy_set_header Host $host;
  proxy_set_header X-Forwarded-For $remote_addr;
  proxy_set_header X-Forwarded-Proto $scheme;`
}

function haproxy({ host, certificates }: Placement, http3: boolean, logs = false): string {
  return `global
  nbthread 1
  maxconn 4000
  ${http3 ? `limited-quic\n  tune.quic.frontend.max-streams-bidi ${streamsPerConnection}` : ''}
${haproxyDefaults}
listen web
  bind ${host}:${ports.http}
  bind ${host}:${ports.tls} ssl crt ${certificates}/site.pem alpn h2,http/1.1
  ${http3 ? `bind quic4@${host}:${ports.tls} ssl crt ${certificates}/site.pem alpn h3` : ''}
  ${logs ? 'log stdout format raw local0\n  option httplog' : ''}
  option forwardfor
  http-request set-header X-Forwarded-Proto https
  server a ${member}
listen tunnel
  mode tcp
  bind ${host}:${ports.tcp}
  server a ${member}
`
}

function nginx({ host, certificates }: Placement, http3: boolean, logs = false): string {
  return `${nginxMain}
http {
  ${nginxHttpDefaults(certificates)}
  access_log ${logs ? 'access.log combined' : 'off'};
  upstream web { server ${member}; keepalive 256; keepalive_requests 100000000; }
  server {
    listen ${host}:${ports.http};
    listen ${host}:${ports.tls} ssl http2;
    ${http3 ? `listen ${host}:${ports.tls} quic; quic_gso on; http3_max_concurrent_streams ${streamsPerConnection};` : ''}
    location / { proxy_pass http://web; }
  }
}
`
}

function haechi({ host: address }: Placement, http3: boolean, persistence?: object): string {
  const members = [{ name: 'a', address: memberHosts[0], port: backendPort }]
  const pools = ['web', 'tunnel'].map((name) => ({
    name,
    members,
    ...(name === 'web' && { persistence }),
    healthCheck: { type: 'none' },
  }))
  const quic = http3 ? { http3, http2: { maxConcurrentStreams: streamsPerConnection } } : {}
  const tls = { certificates: ['site'] }
  const listeners = [
    { name: 'plain', address, port: ports.http, pool: 'web' },
    { name: 'tunnel', address, port: ports.tcp, protocol: 'tcp', pool: 'tunnel' },
    { name: 'secure', address, port: ports.tls, protocol: 'https', tls, pool: 'web', ...quic },
  ]
  return JSON.stringify({ haechi: 1, pools, listeners })
}

/** Only for Haechi. */
export function startPersistent(product: Product, placement: Placement, persistence: object): Promise<Instance> {
  return startProcess(product, placement, haechi(placement, false, persistence))
}

/** A peer that writes its usual line for each request to `access.log`. */
export function startLoggingPeer(product: Product, placement: Placement): Promise<Instance> {
  return startProcess(product, placement, (product.kind === 'nginx' ? nginx : haproxy)(placement, false, true))
}

export function startPlain(product: Product, placement: Placement, http3 = false): Promise<Instance> {
  return startProcess(product, placement, { haechi, haproxy, nginx }[product.kind](placement, http3))
}
