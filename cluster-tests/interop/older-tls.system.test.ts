/** Older TLS versions and cipher suites, against OpenSSL's own server and client. */
import { execFileSync, spawnSync } from 'node:child_process'
import { join } from 'node:path'
import { suitesOf } from '../../node/import/draft/cipher-string.ts'
import { allCiphers } from '../../node/config/values/tls-policy.ts'
import { freePort } from '../../testing/ports.ts'
import { runHaechi, testOnTransports } from './haechi.ts'
import { accepts, scratchDirectory, startProgram, testWith, type Owner } from './programs.ts'

const address = '127.0.0.1'
const cbc = '-tls1_2 -cipher ECDHE-RSA-AES256-SHA384'
const rsa = '-tls1_2 -cipher AES256-GCM-SHA384'
const tls10 = '-tls1 -cipher DEFAULT@SECLEVEL=0'

const opensslSuites = (text: string): string[] =>
  execFileSync('openssl', ['ciphers', text], { encoding: 'utf8' }).trim().split(':')

/** A directory with the RSA certificates `a` and `b`, for `a.test` and `b.test`. */
function rsaCertificates(t: Owner): string {
  const cwd = scratchDirectory(t)
  for (const name of ['a', 'b']) {
    const command = `req -x509 -newkey rsa:2048 -nodes -subj /CN=${name} -addext subjectAltName=DNS:${name}.test -keyout ${name}.key -out ${name}.pem`
    execFileSync('openssl', command.split(' '), { cwd, stdio: 'ignore' })
  }
  return cwd
}

/** The member's options, the pool's `tls`, and the remedy if they do not fit. */
const memberCases: readonly (readonly [string, object, string?])[] = [
  [cbc, {}, 'profile: legacy'],
  [cbc, { profile: 'legacy' }],
  [cbc, { profile: 'modern' }, 'profile: compatible'],
  [cbc, { profile: 'legacy', ciphers: ['AES256-GCM-SHA384'] }, 'tls.ciphers'],
  [rsa, { ciphers: ['AES256-GCM-SHA384'] }],
  [rsa, { profile: 'legacy', verify: true }, '(tls.authority|self signed)'],
  [tls10, { profile: 'legacy' }, 'profile: insecure'],
  [tls10, { profile: 'insecure' }],
]

testOnTransports(['openssl'], 'check and traffic agree on older members, and name the remedy', async (t, transport) => {
  const directory = rsaCertificates(t)
  const ports = new Map<string, number>()
  for (const options of [cbc, rsa, tls10]) {
    const port = await freePort()
    const files = ['-cert', join(directory, 'a.pem'), '-key', join(directory, 'a.key')]
    const args = [...`s_server -quiet -www -accept ${address}:${port} ${options}`.split(' '), ...files]
    await startProgram(t, 'openssl', args).until('OpenSSL listens', () => accepts(port))
    ports.set(options, port)
  }
  const pools = memberCases.flatMap(([options, tls], index) => {
    const pool = { members: [{ name: 'm', address, port: ports.get(options) }], tls: { verify: false, ...tls } }
    return [
      { ...pool, name: `traffic${index}`, healthCheck: { type: 'none' } },
      {
        ...pool,
        name: `check${index}`,
        healthCheck: { type: 'https', verify: pool.tls.verify, fall: 1, timeout: '20s' },
      },
    ]
  })
  const routes = pools.map(({ name }) => ({ name, paths: [`/${name}`], pool: name }))
  const listener = { name: 'front', address, port: await freePort(), routes }
  const haechi = await runHaechi(t, transport, { pools, listeners: [listener] })
  const logLine = async (pattern: string): Promise<string> => {
    const line = new RegExp(`^.*${pattern}.*`, 'm')
    await haechi.until(pattern, () => line.test(haechi.output()))
    return line.exec(haechi.output())![0]
  }
  for (const [index, [, , remedy]] of memberCases.entries()) {
    const response = await fetch(`http://${address}:${listener.port}/traffic${index}`)
    await response.arrayBuffer()
    t.is(response.status, remedy === undefined ? 200 : 502, `case ${index}`)
    t.regex(await logLine(`check${index}/m is (up|down)`), new RegExp(remedy ? `${remedy}.* is down` : ' is up'))
    if (remedy !== undefined) t.regex(await logLine(`traffic${index}/m: `), new RegExp(remedy))
  }
})

testOnTransports(['openssl'], 'a listener accepts older clients only by choice', async (t, transport) => {
  // The system's OpenSSL settings may turn DHE off.
  const dhe = opensslSuites('ALL').includes('DHE-RSA-AES128-SHA') ? ['-tls1_2 -cipher DHE'] : []
  const cases: readonly (readonly [object, readonly string[]])[] = [
    [{}, []],
    [{ ciphers: ['ECDHE-RSA-AES256-SHA384'] }, [cbc]],
    [{ profile: 'legacy' }, [cbc, rsa, ...dhe]],
    [{ profile: 'insecure' }, [cbc, rsa, ...dhe, tls10]],
  ]
  const listeners = await Promise.all(
    cases.map(async ([tls], index) => ({
      name: `l${index}`,
      address,
      port: await freePort(),
      protocol: 'https',
      tls: { certificates: ['a', 'b'], ...tls },
      routes: [{ name: 'all', respond: { status: 200 } }],
    })),
  )
  const haechi = await runHaechi(t, transport, { pools: [], listeners }, ['--certificates', rsaCertificates(t)])
  const input = 'GET / HTTP/1.1\r\nHost: b.test\r\nConnection: close\r\n\r\n'
  for (const [index, { port }] of listeners.entries()) {
    const served = ['-tls1_3', cbc, rsa, ...dhe, tls10].filter((options) => {
      const args = `s_client -quiet -servername b.test -connect ${address}:${port} ${options}`.split(' ')
      return spawnSync('openssl', args, { input, timeout: 30_000 }).stdout.includes('200 OK')
    })
    t.deepEqual(served, ['-tls1_3', ...cases[index]![1]])
  }
  for (const line of [
    /listener l0.*profile: legacy/,
    /listener l2.*profile: insecure/,
    /3\/tls\/profile: allows TLS 1.0/,
  ])
    await haechi.until(String(line), () => line.test(haechi.output()))
})

testWith('openssl')('an imported cipher string selects the suites that OpenSSL selects', async (t) => {
  const strings = `HIGH:!aNULL:!MD5 EECDH+AESGCM:EDH+AESGCM:AES256+EECDH ALL:!kRSA:!SHA1 ALL:!SHA256:!SHA384 aRSA+CHACHA20
    ALL:-DH:kEDH+AES128:+RSA !ECDSA:ECDH,RSA+AES ALL:!SSLv3 ALL:!TLSv1 TLSv1.2:!CBC DEFAULT@SECLEVEL=0 AES128-SHA:other`
  const available = opensslSuites('ALL')
  for (const text of strings.split(/\s+/)) {
    const selected = opensslSuites(text)
    t.deepEqual(
      suitesOf(text).filter((suite) => available.includes(suite)),
      allCiphers.filter((suite) => selected.includes(suite)),
      text,
    )
  }
})
