/** `maxIntermediates` on real workers. The expected results are those of nginx with `ssl_verify_depth`. */
import 'reflect-metadata'
import { KeyObject, webcrypto } from 'node:crypto'
import { Agent, get } from 'node:https'
import * as x509 from '@peculiar/x509'
import test from 'ava'
import { Backend, TestProxy } from '../../../traffic/proxy/testing/proxy.ts'
import { materialOf } from '../../../traffic/proxy/testing/tls.ts'

const algorithm = { name: 'ECDSA', namedCurve: 'P-256', hash: 'SHA-256' }

async function issue(name: string, isCa: boolean, issuer?) {
  const keys = await webcrypto.subtle.generateKey(algorithm, true, ['sign', 'verify'])
  const certificate = await x509.X509CertificateGenerator.create({
    subject: `CN=${name}`,
    issuer: `CN=${issuer?.name ?? name}`,
    notBefore: new Date(Date.now() - 3600_000),
    signingAlgorithm: algorithm,
    publicKey: keys.publicKey,
    signingKey: (issuer?.keys ?? keys).privateKey,
    extensions: [new x509.BasicConstraintsExtension(isCa, undefined, true)],
  })
  const pem = `${certificate.toString('pem')}\n`
  const key = KeyObject.from(keys.privateKey).export({ type: 'pkcs8', format: 'pem' })
  return { name, keys, pem, key, cert: pem + (issuer?.cert ?? '') }
}

const root = await issue('root', true)
const first = await issue('first', true, root)
const second = await issue('second', true, first)
const pinned = await issue('pinned', true)
const clients = await Promise.all([root, first, second].map((ca) => issue('client', false, ca)))
const backend = await Backend.answering('member')
test.after.always(() => backend.close())

for (const transport of ['net', 'auto'] as const) {
  test.serial(`bug: ${transport}: a client with too many intermediate CAs gets 403`, async (t) => {
    const running = await TestProxy.start(2, { transport })
    t.teardown(() => running.stop())
    const { port } = running
    const authorities = Object.entries({ roots: [root, pinned], all: [root, first, second] }).map(([name, cas]) => ({
      name,
      certificates: cas.map(({ pem }) => pem).join(''),
      revocations: '',
    }))
    await running.proxy.setTlsMaterial(await materialOf({ authorities }))
    const address = '127.0.0.1'
    const routes = [
      ['zero', 'roots', 0],
      ['one', 'roots', 1],
      ['two', 'roots', 2],
      ['any', 'roots'],
      ['stored', 'all', 1],
    ].map(([name, clientAuthority, maxIntermediates]) => ({
      name,
      hosts: [`${name}.test`],
      pool: 'web',
      access: { clientAuthority, ...(maxIntermediates !== undefined && { maxIntermediates }) },
    }))
    await running.apply({
      haechi: 1,
      pools: [{ name: 'web', healthCheck: { type: 'none' }, members: [{ name: 'a', address, port: backend.port }] }],
      listeners: [
        { name: 'tls', address, port, protocol: 'https', tls: { certificates: ['one'] }, pool: 'web', routes },
      ],
      sites: [{ name: 'site', hosts: ['site.test'], access: { clientAuthority: 'roots', maxIntermediates: 1 } }],
    })
    for (const maxVersion of ['TLSv1.2', 'TLSv1.3'] as const) {
      const statusesOf = async (name: string, pairs = clients): Promise<string> => {
        const statuses = []
        for (const { cert, key } of pairs) {
          // The agent offers the session of its first connection to the second.
          const agent = new Agent({ cert, key, maxVersion, rejectUnauthorized: false })
          const options = { agent, host: address, port, headers: { host: `${name}.test` } }
          const status = () =>
            new Promise((resolve, reject) => {
              get(options, (response) => response.resume().on('end', () => resolve(response.statusCode))).on(
                'error',
                reject,
              )
            })
          statuses.push(await status())
          t.is(await status(), statuses.at(-1))
        }
        return statuses.join()
      }
      t.is(await statusesOf('zero'), '200,403,403')
      for (const name of ['one', 'stored', 'site']) t.is(await statusesOf(name), '200,200,403', name)
      for (const name of ['two', 'any']) t.is(await statusesOf(name), '200,200,200', name)
      t.is(
        await statusesOf(
          'stored',
          clients.map((one) => ({ ...one, cert: one.pem })),
        ),
        '200,200,403',
      )
      t.is(await statusesOf('zero', [pinned]), '200')
    }
  })
}
