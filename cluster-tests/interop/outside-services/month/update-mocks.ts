/** The services from which Haechi gets lists, certificates and members. */
import 'reflect-metadata'
import { randomUUID, sign } from 'node:crypto'
import { createSocket } from 'node:dgram'
import { once } from 'node:events'
import * as x509 from '@peculiar/x509'
import { readDer, tags, writeDer } from '../../../../node/base/x509/der.ts'
import { makeCertificate } from '../../../../node/traffic/certificates/testing/chain.ts'
import { siteOf, testNetwork } from '../stage.ts'
import { change, dayMs, hourMs, minuteMs, type Mock, sendJson, serveHttp, type Setting, type Started } from './mock.ts'

const signingAlgorithm = { name: 'ECDSA', hash: 'SHA-256' }
const digitsOf = (epochMs: number): Buffer => Buffer.from(new Date(epochMs).toISOString().replace(/[-:T]|\.\d+/g, ''))
const sequence = (...parts: Uint8Array[]): Buffer => writeDer(tags.sequence, ...parts)

function httpsListener(name: string, port: number, tls: object): object {
  return { name, address: '127.0.0.1', port, protocol: 'https', tls, routes: [siteOf('secure.test')] }
}

interface Schedule {
  readonly periodMs: number
  /** How long a list is still valid when the next one is due. */
  readonly overlapMs: number
  /** Whether a list has Microsoft's extension Next CRL Publish. */
  readonly announcesNext?: true
}

/** A CA that takes three seconds to publish a list. The test starts an hour after a publication. */
function revocationLists(name: string, port: number, maxPerDay: number, schedule: Schedule): Mock {
  const { periodMs, overlapMs, announcesNext } = schedule
  const authority = `ca${port}`
  return {
    name,
    maxPerDay,
    async start(setting) {
      const ca = await makeCertificate(authority, { ca: true, fromDays: -30, days: 3650 })
      const firstEpochMs = Date.now() - hourMs
      const issuedBefore = (epochMs: number): number => epochMs - ((epochMs - firstEpochMs) % periodMs)
      let downloadedEpochMs = 0
      const lists = new Map<number, Promise<x509.X509Crl>>()
      const origin = await serveHttp(setting, async (_url, _body, response) => {
        setting.requests.count(false)
        const issuedEpochMs = issuedBefore(Date.now() - 3000)
        const next = writeDer(tags.utcTime, digitsOf(issuedEpochMs + periodMs).subarray(2))
        const list =
          lists.get(issuedEpochMs) ??
          x509.X509CrlGenerator.create({
            issuer: ca.certificate.subjectName.toJSON(),
            thisUpdate: new Date(issuedEpochMs),
            nextUpdate: new Date(issuedEpochMs + periodMs + overlapMs),
            extensions: announcesNext ? [new x509.Extension('1.3.6.1.4.1.311.21.4', false, new Uint8Array(next))] : [],
            signingAlgorithm,
            signingKey: ca.keys.privateKey,
          })
        if (!lists.has(issuedEpochMs)) downloadedEpochMs = Date.now()
        lists.set(issuedEpochMs, list)
        response.end(Buffer.from((await list).rawData))
      })
      const tls = { certificates: ['mock-server'], clientAuth: { mode: 'required', authority } }
      return {
        certificates: { [authority]: { kind: 'authority', certificates: ca.pem } },
        settings: {
          listSources: [{ authority, urls: [`${origin}/ca.crl`] }],
          listeners: [httpsListener(authority, port, tls)],
        },
        maxStepMs() {
          const sinceMs = Date.now() - issuedBefore(Date.now())
          const untilMs = (sinceMs < overlapMs ? overlapMs : periodMs) - sinceMs
          // The nodes' register shows a downloaded list two ticks later.
          if (Date.now() - downloadedEpochMs < 4000) return 2000
          const isAwaited = !lists.has(issuedBefore(Date.now())) && sinceMs < 15 * minuteMs
          return Math.max(2000, Math.min(isAwaited ? sinceMs : Infinity, Math.floor(untilMs * 0.9)))
        },
      }
    },
  }
}

export const adCs = revocationLists('AD CS: a weekly CRL, 12 hours of overlap', 8441, 60, {
  periodMs: 7 * dayMs,
  overlapMs: 12 * hourMs,
  announcesNext: true,
})
export const ejbca = revocationLists('EJBCA: a daily CRL, 10 minutes of overlap', 8442, 60, {
  periodMs: dayMs - 10 * minuteMs,
  overlapMs: 10 * minuteMs,
})
export const freeIpa = revocationLists('FreeIPA: a CRL every 4 hours, at expiry', 8443, 150, {
  periodMs: 4 * hourMs,
  overlapMs: 0,
})

export const spamhaus: Mock = {
  name: 'Spamhaus DROP',
  maxPerDay: 24,
  async start(setting) {
    const origin = await serveHttp(setting, (_url, _body, response) => {
      const isEarly = Date.now() - (setting.requests.all.at(-1) ?? 0) < hourMs
      setting.requests.count(false)
      if (isEarly) return response.writeHead(429, { 'retry-after': '3600' }).end()
      const timestamp = Math.floor(Date.now() / hourMs) * 3600
      const lines = [
        { cidr: `198.51.100.${timestamp % 251}/32`, sblid: 'SBL1' },
        { type: 'metadata', timestamp, records: 1 },
      ]
      return response.end(lines.map((line) => `${JSON.stringify(line)}\n`).join(''))
    })
    return {
      settings: {
        accessLists: [{ name: 'drop', prefixes: ['203.0.113.1'] }],
        listSources: [{ accessList: 'drop', urls: [`${origin}/drop_v4.json`] }],
      },
      routes: [siteOf('listed.test', { access: { denyLists: ['drop'] } })],
    }
  },
}

export const ocsp: Mock = {
  name: 'OCSP: responses for 7 days',
  maxPerDay: 4,
  async start(setting) {
    const issuer = await makeCertificate('Stapling CA', { ca: true, days: 3650 })
    const time = (epochMs: number): Buffer => writeDer(tags.generalizedTime, digitsOf(epochMs))
    const respond = (request: Uint8Array): Buffer => {
      const id = [1, 2, 3, 4].reduce((value) => readDer(value)![0]!.content, request)
      // Responders sign ahead, here once a day.
      const signedEpochMs = Date.now() - (Date.now() % dayMs)
      const good = sequence(id, writeDer(0x80), time(signedEpochMs), writeDer(0xa0, time(signedEpochMs + 7 * dayMs)))
      const responder = writeDer(0xa1, new Uint8Array(issuer.certificate.subjectName.toArrayBuffer()))
      const data = sequence(responder, time(signedEpochMs), sequence(good))
      const signature = writeDer(0x03, Buffer.of(0), sign('sha256', data, issuer.key))
      const basic = sequence(data, sequence(Buffer.from('06082a8648ce3d040302', 'hex')), signature)
      const bytes = sequence(Buffer.from('06092b0601050507300101', 'hex'), writeDer(tags.octetString, basic))
      return sequence(writeDer(tags.enumerated, Buffer.of(0)), writeDer(0xa0, bytes))
    }
    const url = await serveHttp(
      setting,
      (_url, body, response) => {
        setting.requests.count(false)
        response.end(respond(body))
      },
      testNetwork.direct,
    )
    const leaf = await makeCertificate('stapled', { issuer, names: ['secure.test'], ocsp: url, days: 200 })
    return {
      certificates: { stapled: { certificate: leaf.pem + issuer.pem, key: leaf.keyPem } },
      settings: { listeners: [httpsListener('stapled', 8444, { certificates: ['stapled'] })] },
    }
  },
}

const externalAccount = { keyId: 'haechi', hmacKey: 'A'.repeat(43) }

/** The TXT records that the DNS provider has, by name. */
const txtRecords = new Map<string, string>()

/** An ACME CA (RFC 8555, RFC 9773) with one order at a time. Its certificates last 30 days, so the month has a renewal. */
async function startAcme(setting: Setting, name: string, count: (hasCredential: boolean) => boolean): Promise<Started> {
  const ca = await makeCertificate('ACME CA', { ca: true, days: 3650 })
  const host = `${name}.example.test`
  const order = { id: 0, status: 'pending', chain: '', issuedEpochMs: 0 }
  const issue = async (csr: string): Promise<void> => {
    const leaf = await x509.X509CertificateGenerator.create({
      issuer: ca.certificate.subjectName.toJSON(),
      subject: `CN=${host}`,
      notBefore: new Date(Date.now() - hourMs),
      notAfter: new Date(Date.now() + 30 * dayMs),
      publicKey: new x509.Pkcs10CertificateRequest(Buffer.from(csr, 'base64url')).publicKey,
      extensions: [
        new x509.SubjectAlternativeNameExtension([{ type: 'dns', value: host }]),
        await x509.AuthorityKeyIdentifierExtension.create(ca.keys.publicKey),
      ],
      signingAlgorithm,
      signingKey: ca.keys.privateKey,
    })
    Object.assign(order, { status: 'valid', chain: `${leaf.toString('pem')}\n${ca.pem}`, issuedEpochMs: Date.now() })
  }
  const origin = await serveHttp(
    setting,
    async ({ origin: at, pathname }, body, response) => {
      const step = pathname.split('/')[1]
      response.setHeader('replay-nonce', randomUUID())
      if (!count(step === 'account')) {
        const problem = {
          type: 'urn:ietf:params:acme:error:unauthorized',
          detail: 'The external account binding is not valid',
        }
        return sendJson(response, 403, problem, { 'content-type': 'application/problem+json' })
      }
      const day = (days: number): string => new Date(order.issuedEpochMs + days * dayMs).toISOString()
      const urls = {
        newNonce: `${at}/nonce`,
        newAccount: `${at}/account`,
        newOrder: `${at}/new`,
        renewalInfo: `${at}/info`,
      }
      if (step === 'dir' || step === 'nonce') return sendJson(response, 200, urls)
      if (step === 'info')
        return sendJson(
          response,
          200,
          { suggestedWindow: { start: day(19), end: day(21) } },
          { 'retry-after': '21600' },
        )
      if (step === 'account') return sendJson(response, 201, { status: 'valid' }, { location: `${at}/kid` })
      if (step === 'chain')
        return response.writeHead(200, { 'content-type': 'application/pem-certificate-chain' }).end(order.chain)
      if (step === 'new') Object.assign(order, { id: order.id + 1, status: 'pending' })
      if (step === 'challenge' && txtRecords.has(`_acme-challenge.${host}`)) order.status = 'ready'
      if (step === 'finalize')
        await issue(JSON.parse(Buffer.from(JSON.parse(body.toString()).payload, 'base64url').toString()).csr)
      const status = order.status === 'pending' ? 'pending' : 'valid'
      const identifier = { type: 'dns', value: host }
      const challenge = { type: 'dns-01', url: `${at}/challenge`, token: 'a-token-with-at-least-128-bits', status }
      if (step === 'challenge') return sendJson(response, 200, challenge)
      if (step === 'authz') return sendJson(response, 200, { status, identifier, challenges: [challenge] })
      const links = { authorizations: [`${at}/authz`], finalize: `${at}/finalize`, certificate: `${at}/chain` }
      const view = {
        status: order.status,
        identifiers: [identifier],
        expires: new Date(Date.now() + 7 * dayMs),
        ...links,
      }
      return sendJson(response, step === 'new' ? 201 : 200, view, { location: `${at}/order/${order.id}` })
    },
    '127.0.0.1',
    setting.keys,
  )
  return {
    settings: {
      acme: {
        accounts: [{ name, directory: `${origin}/dir`, authority: 'mocks', agreeToTerms: true, externalAccount }],
        certificates: [{ name, hosts: [host], account: name, challenge: 'dns-01', dnsProvider: `${name}-zone` }],
      },
    },
    needCredential: (node) => change(node, 'POST', `/acme/certificates/${name}/renew`),
  }
}

/** A CA and a DNS provider. The requests of one of them are counted. */
function certificateMock(name: string, counted: 'ca' | 'zone'): Mock['start'] {
  return async (setting) => {
    const counter = (own: string) => (hasCredential: boolean) =>
      own !== counted || setting.requests.count(hasCredential)
    const ca = await startAcme(setting, name, counter('ca'))
    const url = await serveHttp(setting, (_url, body, response) => {
      if (!counter('zone')(true)) return response.writeHead(401).end()
      const record = JSON.parse(body.toString()) as { action: string; name: string; value: string }
      if (record.action === 'add') txtRecords.set(record.name.replace(/\.$/, ''), record.value)
      else txtRecords.delete(record.name.replace(/\.$/, ''))
      return response.end()
    })
    const { acme } = ca.settings as { acme: object }
    const dnsProviders = [{ name: `${name}-zone`, type: 'webhook', url, secret: 'a long random text' }]
    return { ...ca, settings: { acme: { ...acme, dnsProviders } } }
  }
}

export const acme: Mock = {
  name: 'ACME CA, for one certificate',
  finding: /^acme-failing .*\bshop\b/,
  maxPerDay: 30,
  isCredentialUsedOnce: true,
  start: certificateMock('shop', 'ca'),
}
export const dnsProvider: Mock = {
  name: 'DNS provider, for one certificate',
  finding: /^acme-failing .*\binner\b/,
  maxPerDay: 4,
  start: certificateMock('inner', 'zone'),
}

const poolOf = (name: string, more: object): object => ({ name, members: [], healthCheck: { type: 'none' }, ...more })

export const dns: Mock = {
  name: 'DNS, for one name with a TTL of 5 minutes',
  maxPerDay: 6000,
  async start(setting) {
    const socket = createSocket('udp4', (query, { port, address }) => {
      setting.requests.count(false)
      const labels: string[] = []
      let at = 12
      for (; query[at] !== 0; at += query[at]! + 1) labels.push(query.toString('latin1', at + 1, at + 1 + query[at]!))
      const [type, text] = [query.readUInt16BE(at + 1), txtRecords.get(labels.join('.'))]
      const data =
        type === 1 ? Buffer.of(127, 0, 0, 21) : type === 16 && text && Buffer.from([text.length, ...Buffer.from(text)])
      const answer = data ? [Buffer.of(0xc0, 12, 0, type, 0, 1, 0, 0, 1, 44, 0, data.length), data] : []
      const head = Buffer.of(query[0]!, query[1]!, 0x85, 0x80, 0, 1, 0, data ? 1 : 0, 0, 0, 0, 0)
      socket.send(Buffer.concat([head, query.subarray(12, at + 5), ...answer]), port, address)
    })
    await once(socket.bind(0, '127.0.0.1'), 'listening')
    setting.teardown(() => void socket.close())
    const pools = [poolOf('named', { members: [{ name: 'app', address: 'app.example.test', port: 80 }] })]
    return { settings: { dns: { resolvers: [{ address: '127.0.0.1', port: socket.address().port }] }, pools } }
  },
}

/** Discovery tries a refused token once a minute, and at first more often: it locks nothing, and a long pause would leave pools with old members. */
const maxRefusals = 320

export const consul: Mock = {
  name: 'Consul, for one service',
  finding: /^discovery-failing .*consul/,
  maxPerDay: 1800,
  maxRefusals,
  async start(setting) {
    const instances = [
      { Node: { Node: 'one', Address: '127.0.0.23' }, Service: { ID: 'web', Service: 'web', Port: 80 }, Checks: [] },
    ]
    const url = await serveHttp(setting, ({ searchParams }, _body, response) => {
      if (!setting.requests.count()) return response.writeHead(403).end('ACL not found')
      const send = (): void => sendJson(response, 200, instances, { 'x-consul-index': '7' })
      return searchParams.get('index') === '7' ? setTimeout(send, parseInt(searchParams.get('wait')!) * 1000) : send()
    })
    const pools = [
      poolOf('consul', { discover: [{ name: 'app', type: 'consul', connection: 'catalog', service: 'web' }] }),
    ]
    return { settings: { discovery: { consul: [{ name: 'catalog', url, token: 'a-token' }] }, pools } }
  },
}

export const kubernetes: Mock = {
  name: 'Kubernetes, for one namespace',
  finding: /^discovery-failing .*kube/,
  maxPerDay: 2200,
  maxRefusals,
  async start(setting) {
    const slice = {
      metadata: {
        name: 'web',
        namespace: 'default',
        resourceVersion: '7',
        labels: { 'kubernetes.io/service-name': 'web' },
      },
      addressType: 'IPv4',
      ports: [{ name: 'http', port: 80 }],
      endpoints: [{ addresses: [testNetwork.direct] }],
    }
    const url = await serveHttp(
      setting,
      ({ searchParams }, _body, response) => {
        if (!setting.requests.count())
          return sendJson(response, 401, { kind: 'Status', code: 401, message: 'Unauthorized' })
        if (!searchParams.has('watch'))
          return sendJson(response, 200, { metadata: { resourceVersion: '7' }, items: [slice] })
        response.writeHead(200, { 'content-type': 'application/json' }).flushHeaders()
        return setTimeout(() => response.end(), Number(searchParams.get('timeoutSeconds')) * 1000)
      },
      '127.0.0.1',
      setting.keys,
    )
    const source = { name: 'app', type: 'kubernetes', connection: 'prod', namespace: 'default', service: 'web' }
    const connection = { name: 'prod', url, token: 'a-token', authority: 'mocks' }
    return { settings: { discovery: { kubernetes: [connection] }, pools: [poolOf('kube', { discover: [source] })] } }
  },
}
