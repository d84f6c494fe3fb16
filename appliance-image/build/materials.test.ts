import test from 'ava'
import { billOfMaterials } from './materials.ts'
import { runtimeLibraries } from './modules.ts'

const release = { version: '1.2.3', built: '2026-01-02T03:04:05.000Z', revision: 'abc' }

test('every package is in the bill of materials, with the name that scanners look for', (t) => {
  const text = billOfMaterials(
    release,
    [{ name: 'openssl', version: '3.0.17-1~deb12u2', architecture: 'amd64' }],
    [
      { name: '@fastify/static', version: '10.1.11', licence: 'MIT' },
      { name: '@fastify/static', version: '10.1.11', licence: 'MIT' },
    ],
  )
  const document = JSON.parse(text) as {
    packages: { SPDXID: string; externalRefs?: { referenceLocator: string }[] }[]
    relationships: unknown[]
    creationInfo: { created: string }
  }
  t.deepEqual(
    document.packages.flatMap(({ externalRefs }) => externalRefs?.map((one) => one.referenceLocator) ?? []),
    ['pkg:deb/debian/openssl@3.0.17-1~deb12u2?arch=amd64&distro=trixie', 'pkg:npm/%40fastify/static@10.1.11'],
  )
  t.is(document.relationships.length, 3)
  t.is(document.creationInfo.created, '2026-01-02T03:04:05Z')
})

test('the bill of materials lists OpenSSL and the other libraries inside Node.js', async (t) => {
  const text = billOfMaterials(release, [], await runtimeLibraries())
  for (const name of ['node', 'openssl', 'v8', 'zlib', 'nghttp2', 'c-ares', 'libuv'])
    t.regex(text, new RegExp(`"pkg:generic/${name}@\\d`))
  t.notRegex(text, /pkg:generic\/(napi|modules)@|@"/)
})
