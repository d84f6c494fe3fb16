import test from 'ava'
import type { ConfigurationDocument } from '../config/schema/document.ts'
import { parseYaml } from '../config/yaml/yaml.ts'
import { cutOverList, type CutOverStep, type TargetCluster } from './cut-over.ts'
import { formatOf, type Conversion } from './conversion.ts'
import { convert } from './import.ts'

const imported = (text: string): Conversion => convert(text, formatOf(text)!) as Conversion

function stepsOf(text: string, cluster?: TargetCluster): Record<string, CutOverStep> {
  const steps = cutOverList(imported(text).cutOver!, cluster)
  return Object.fromEntries(steps.map((step) => [step.textCoded!.code.replace('cutOver.', ''), step]))
}

function clusterOf(roles: readonly string[], yaml = ''): TargetCluster {
  const { document } = parseYaml(`haechi: 1\n${yaml}`) as { document: ConfigurationDocument }
  return { document, nodes: roles.map((role, at) => ({ role, address: `10.1.0.1${at}:7400`, apiAddress: '' })) }
}

const complete = ['node', 'node', 'witness']
const site = (address: string): string => `listen web\n bind ${address}:80\n server a 10.1.0.21:80\n`

test('HAProxy: logs, the admin socket, renamed servers, loopback members and certificates are listed', (t) => {
  const steps = stepsOf(`global
 log 10.1.0.9:514 local0
 log /dev/log local0
 stats socket /run/admin.sock level admin
listen shop
 mode http
 bind 10.1.0.100:443 ssl crt /etc/letsencrypt/live/shop/fullchain.pem
 log-format %ci
 stats auth admin:s3cret
 server Web_1 127.0.0.1:8080
 server web2 10.1.0.22:8080
`)
  t.deepEqual(Object.fromEntries(Object.entries(steps).map(([code, { subjects }]) => [code, subjects])), {
    addresses: ['10.1.0.100'],
    witness: [],
    loopbackMembers: ['shop/web-1'],
    certificateFiles: ['/etc/letsencrypt/live/shop/fullchain.pem'],
    adminSocket: ['haproxy:4: stats socket /run/admin.sock'],
    renamedMembers: ['shop/Web_1 → shop/web-1'],
    statistics: ['haproxy:9: stats auth'],
    logFormat: ['haproxy:8: log-format'],
    localLog: ['haproxy:3: log /dev/log'],
    remoteLog: ['haproxy:2: log 10.1.0.9:514'],
  })
  t.true(Object.values(steps).every(({ commands }) => commands.length > 0))
})

test('`log-format` without `option httplog` still logs requests', (t) => {
  t.like(imported(`${site('')} log-format %ci\n`).document, { listeners: [{ accessLog: { format: 'json' } }] })
})

test('nginx: log files, formats, sockets and certbot’s files are listed', (t) => {
  const steps = stepsOf(`http { log_format main $status; access_log /var/log/nginx/access.log main; error_log /dev/null;
    server { listen 443 ssl; ssl_certificate /le/shop/fullchain.pem; ssl_certificate_key /le/shop/privkey.pem;
      location / { proxy_pass http://127.0.0.1:3000; } } }`)
  t.deepEqual(Object.keys(steps), ['noVip', 'witness', 'loopbackMembers', 'certificateFiles', 'logFormat', 'localLog'])
  t.deepEqual(steps['certificateFiles']!.commands, [
    'haechi certificate put shop /le/shop/fullchain.pem --key /le/shop/privkey.pem',
  ])
  t.deepEqual(steps['localLog']!.subjects, ['nginx:1: access_log /var/log/nginx/access.log'])
})

test('keepalived: only the machines that the cluster lacks are listed', (t) => {
  const text = 'vrrp_instance a {\n virtual_ipaddress {\n 10.1.0.100\n }\n}\n'
  const codes = (...roles: string[]): string[] => Object.keys(stepsOf(text, clusterOf(roles)))
  t.deepEqual(codes('node'), ['secondNode', 'witness'])
  t.deepEqual(codes('node', 'node'), ['witness'])
  t.deepEqual(codes('node', 'witness'), ['secondNode'])
  t.deepEqual(codes(...complete), [])
  t.deepEqual(codes('node', 'node', 'node'), [])
})

test('addresses and names are checked against the cluster', (t) => {
  const cluster = clusterOf(complete, 'vips: [{name: main, address: 10.1.0.100}]')
  t.deepEqual(Object.keys(stepsOf(site('10.1.0.100'), cluster)), ['existingVips'])
  t.deepEqual(stepsOf(site(''), cluster), {})
  t.deepEqual(Object.keys(stepsOf(site('10.1.0.101'), cluster)), ['addresses'])
  t.deepEqual(Object.keys(stepsOf(site('10.1.0.11'), cluster)), ['nodeAddresses'])
  t.like(stepsOf(site('127.0.0.1'), clusterOf(complete, 'pools: [{name: web}]')), {
    replacedObjects: { subjects: ['pools/web'] },
  })
})

test('`stats` in the defaults adds no route to a TCP listener, and no listener for a statistics page', (t) => {
  const { document, notes } = imported(`defaults\n stats enable\n${site('')}listen stats\n mode http\n bind :8404\n`)
  const { listeners } = document as ConfigurationDocument
  t.like(listeners, [{ protocol: 'tcp', pool: 'web' }])
  t.deepEqual([listeners.length, listeners[0]!.routes?.length ?? 0, notes.filter(({ blocks }) => blocks)], [1, 0, []])
})
