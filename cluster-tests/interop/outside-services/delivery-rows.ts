/** The services to which Haechi sends backups, alarms, logs and spans, and the proxy on the way. */
import { once } from 'node:events'
import { renameSync, writeFileSync } from 'node:fs'
import type { RequestListener } from 'node:http'
import { join } from 'node:path'
import { createServer } from 'node:tls'
import { mailReceiver } from '../../../node/operations/alarms/testing/receivers.ts'
import { makeCertificate } from '../../../node/traffic/certificates/testing/chain.ts'
import { freePort } from '../../../testing/ports.ts'
import { fetchOnce } from '../../e2e/dev-cluster.ts'
import { nightly, startSshd, weekly } from '../backups.ts'
import { accepts, scratchDirectory, startProgram } from '../programs.ts'
import { Rsyslog } from '../rsyslog.ts'
import { jwtSite, serveKeys } from './sign-in-rows.ts'
import {
  call,
  type Fault,
  faultOf,
  front,
  occasionally,
  putAuthority,
  type Row,
  siteOf,
  type Stage,
  startHttp,
  startRelay,
  testNetwork,
} from './stage.ts'

const backupRow = (name: string) =>
  ({ name, finding: 'backup-failing', names: new RegExp(`^${name} `), sites: [] }) as const

export const sftp: Row = {
  ...backupRow(nightly.name),
  programs: ['sshd', 'sftp'],
  async start(stage) {
    const { settings } = await startSshd(stage)
    const relay = await startRelay(stage, settings.port)
    const keys = join(settings.directory, '../client.pub')
    return {
      settings: { backups: [{ ...nightly, sftp: { ...settings, password: undefined, port: relay.port } }] },
      use: occasionally(() => call(stage, 'POST', `/backups/${nightly.name}/run`)),
      revoke: faultOf(
        () => renameSync(keys, `${keys}.old`),
        () => renameSync(`${keys}.old`, keys),
      ),
      stop: relay.stop,
    }
  },
}

export const s3: Row = {
  ...backupRow(weekly.name),
  programs: [],
  async start(stage) {
    const { url: endpoint, revoke, stop } = await startHttp(stage)
    return {
      settings: { backups: [{ ...weekly, keep: undefined, s3: { ...weekly.s3, endpoint } }] },
      use: occasionally(() => call(stage, 'POST', `/backups/${weekly.name}/run`)),
      revoke,
      stop,
    }
  },
}

const destinationRow = (name: string) =>
  ({ name, finding: 'destination-failing', names: new RegExp(`^${name} `), sites: [], programs: [] }) as const

/** The other rows' alarms are what a destination fails to get. A test that passes ends its backoff. */
const testOf = (stage: Stage, destination: string) =>
  occasionally(() => call(stage, 'POST', '/alarms/test', { destination }))

export const webhook: Row = {
  ...destinationRow('chat'),
  async start(stage) {
    const { url, revoke, stop } = await startHttp(stage, undefined, testNetwork.direct)
    const webhooks = [{ name: 'chat', url: `${url}/hook`, secret: 'a long random text' }]
    return { settings: { alarms: { webhooks } }, use: testOf(stage, 'chat'), revoke, stop }
  },
}

export const mail: Row = {
  ...destinationRow('on-call'),
  async start(stage) {
    const [own, stranger] = await Promise.all(
      ['its password', 'another password'].map(async (password) => {
        const server = await mailReceiver({ keys: stage.publicKeys, login: `haechi\0${password}` })
        stage.teardown(server.close)
        return server.port
      }),
    )
    const relay = await startRelay(stage, own!, '127.0.0.1', testNetwork.direct)
    const server = { host: testNetwork.direct, port: relay.port, security: 'starttls' }
    const account = { user: 'haechi', password: 'its password', from: 'haechi@example.com', to: ['ops@example.com'] }
    return {
      settings: { alarms: { mail: [{ name: 'on-call', ...server, ...account }] } },
      use: testOf(stage, 'on-call'),
      revoke: relay.divertTo(stranger!),
      stop: relay.stop,
    }
  },
}

export const oauthMail: Row = {
  ...destinationRow('office'),
  async start(stage) {
    const [user, token] = ['haechi@example.com', 'an-access-token']
    const server = await mailReceiver({ keys: stage.publicKeys, login: `user=${user}\x01auth=Bearer ${token}\x01\x01` })
    stage.teardown(server.close)
    const body = JSON.stringify({ token_type: 'Bearer', access_token: token, expires_in: 1 })
    const serve: RequestListener = (_request, response) =>
      void response.writeHead(200, { 'content-type': 'application/json' }).end(body)
    const { url, revoke, stop } = await startHttp(stage, serve, testNetwork.direct, stage.publicKeys)
    const oauth = { tokenUrl: `${url}/token`, clientId: 'haechi', clientSecret: 'a client secret' }
    const account = { user, oauth, from: user, to: ['ops@example.com'] }
    const { port } = await startRelay(stage, server.port, '127.0.0.1', testNetwork.direct)
    const destination = { name: 'office', host: testNetwork.direct, port, security: 'starttls', ...account }
    return { settings: { alarms: { mail: [destination] } }, use: testOf(stage, 'office'), revoke, stop }
  },
}

function startRsyslog(stage: Stage, host: string): { readonly rsyslog: Rsyslog; readonly stop: Fault } {
  const rsyslog = new Rsyslog(host)
  rsyslog.start()
  stage.teardown(() => rsyslog.destroy())
  const stop = faultOf(
    () => rsyslog.stop('SIGKILL'),
    () => rsyslog.start(),
  )
  return { rsyslog, stop }
}

export const alarmSyslog: Row = {
  ...destinationRow('archive'),
  programs: ['rsyslogd'],
  async start(stage) {
    const host = testNetwork.direct
    const { stop } = startRsyslog(stage, host)
    return {
      settings: { alarms: { syslog: [{ name: 'archive', host, port: 5514, transport: 'tcp' }] } },
      use: testOf(stage, 'archive'),
      revoke: 'alarms go to syslog without a credential',
      stop,
    }
  },
}

export const syslog: Row = {
  name: 'siem',
  finding: 'syslog-failing',
  names: /^node1\/siem /,
  sites: [],
  programs: ['rsyslogd'],
  async start(stage) {
    const host = '127.13.71.7'
    const { rsyslog } = startRsyslog(stage, host)
    const { ca, certificate, key } = rsyslog.pem
    await putAuthority(stage, 'siem-ca', ca)
    await call(stage, 'PUT', '/certificates/siem-client', { certificate, key })
    const trusted = (await makeCertificate('Another CA', { ca: true })).pem
    const stranger = createServer({ cert: certificate, key, ca: trusted, requestCert: true })
    const port = await freePort()
    await once(stranger.listen(port, '127.0.0.1'), 'listening')
    stage.teardown(() => void stranger.close())
    const relay = await startRelay(stage, 6514, host, host)
    const tls = { transport: 'tls', authority: 'siem-ca', certificate: 'siem-client' }
    return {
      settings: { syslog: { collectors: [{ name: 'siem', host, port: relay.port, ...tls }] } },
      revoke: relay.divertTo(port),
      stop: relay.stop,
    }
  },
}

export const tracing: Row = {
  name: 'collector',
  finding: 'dependency-failing',
  names: /^tracing\/collector /,
  sites: ['traced.test'],
  programs: [],
  async start(stage) {
    const { url: endpoint, revoke, stop } = await startHttp(stage)
    const listener = { name: 'traced', address: front, port: 8081, trace: { sample: 100 } }
    return {
      settings: {
        tracing: { endpoint, headers: [{ name: 'Authorization', secret: 'Bearer a-token' }] },
        listeners: [{ ...listener, routes: [siteOf('traced.test')] }],
      },
      use: () => fetchOnce(`http://${front}:8081/`, { headers: { host: 'traced.test' }, timeoutMs: 30_000 }),
      revoke,
      stop,
    }
  },
}

export const outboundProxy: Row = {
  name: /^127\.0\.0\.1:/,
  finding: 'dependency-failing',
  names: /^outbound-proxy\//,
  sites: ['remote.test'],
  isExclusive: true,
  programs: ['tinyproxy'],
  async start(stage) {
    const startProxy = async (password: string): Promise<number> => {
      const port = await freePort()
      const config = join(scratchDirectory(stage), 'tinyproxy.conf')
      writeFileSync(config, `Port ${port}\nListen 127.0.0.1\nLogLevel Error\nBasicAuth haechi ${password}\n`)
      await startProgram(stage, 'tinyproxy', ['-d', '-c', config]).until('tinyproxy listens', () => accepts(port))
      return port
    }
    const relay = await startRelay(stage, await startProxy('right'))
    const issuer = await makeCertificate('Remote CA', { ca: true })
    const leaf = await makeCertificate('remote', { issuer, names: [testNetwork.proxied] })
    await putAuthority(stage, 'remote-ca', issuer.pem)
    const { url } = await startHttp(stage, serveKeys, testNetwork.proxied, { cert: leaf.pem, key: leaf.keyPem })
    const site = jwtSite('remote', url, 'remote-ca')
    const proxy = { url: `http://127.0.0.1:${relay.port}`, user: 'haechi', password: 'right' }
    return {
      ...site,
      settings: { ...site.settings, outboundProxy: proxy },
      revoke: relay.divertTo(await startProxy('other')),
      stop: relay.stop,
    }
  },
}
