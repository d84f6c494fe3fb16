/** docs/examples/geo.yaml with `haechi run --files`. */
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { connect } from 'node:net'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { text } from 'node:stream/consumers'
import { gzipSync } from 'node:zlib'
import test from 'ava'
import { asnDatabase, countryDatabase, makeDatabase } from '../../node/traffic/proxy/testing/mmdb.ts'
import { startExample, until } from './example.ts'

function from(source: string, path = '/'): Promise<string> {
  const socket = connect(8080, '127.29.6.1')
  socket.write(`PROXY TCP4 ${source} 192.0.2.9 40123 80\r\n`)
  socket.write(`GET ${path} HTTP/1.1\r\nHost: a\r\nX-Country: US\r\nConnection: close\r\n\r\n`)
  return text(socket)
}

test('clients are admitted, routed and labelled by country and ASN, and SIGHUP reads the databases again', async (t) => {
  const directory = mkdtempSync(join(tmpdir(), 'haechi-geo-'))
  t.teardown(() => rmSync(directory, { recursive: true }))
  const countries = join(directory, 'GeoLite2-Country.mmdb')
  writeFileSync(countries, countryDatabase())
  writeFileSync(join(directory, 'GeoLite2-ASN.mmdb.gz'), gzipSync(asnDatabase()))
  writeFileSync(join(directory, 'LICENSE.txt'), 'terms')
  const example = await startExample(t, 'geo', { arguments: ['--files', directory, '--metrics', '127.29.6.1:9100'] })
  await until('the member serves', async () => (await from('192.0.2.1', '/first')).startsWith('HTTP/1.1 200'))
  t.like(example.seen.find(({ target }) => target === '/first')?.headers, { 'x-country': 'KR', 'x-asn': '' })
  t.regex(await from('192.0.2.200'), /^HTTP\/1.1 403.*geo-denied/s)
  t.regex(await from('198.51.100.1'), /nordic\.example\.com/)
  t.regex(await from('203.0.113.1'), /partner$/)
  t.regex(await from('198.51.100.1', '/admin'), /^HTTP\/1.1 403/)
  t.regex(await from('10.0.0.1', '/admin'), /^HTTP\/1.1 200/)
  await until('the metrics server listens', () => example.log().includes('metrics and health on'))
  const metrics = await (await fetch('http://127.29.6.1:9100/metrics')).text()
  t.regex(metrics, /^haechi_geo_database_loaded\{database="asn",file="geolite2-asn"\} 1$/m)

  writeFileSync(countries, countryDatabase().subarray(0, 500))
  process.kill(example.pid, 'SIGHUP')
  await until('the reload is refused', () => example.log().includes('neither a complete MMDB database'))
  t.regex(await from('198.51.100.1'), /nordic\.example\.com/)
  writeFileSync(countries, makeDatabase({ '198.51.100.0/24': { country_code: 'AQ' } }))
  process.kill(example.pid, 'SIGHUP')
  await until('the new database applies', async () => (await from('198.51.100.1')).startsWith('HTTP/1.1 403'))
})
