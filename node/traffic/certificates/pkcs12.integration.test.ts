/** PKCS#12 files from openssl with passphrases outside ASCII, under each encryption scheme. */
import test from 'ava'
import { skipIf, whyNoPrograms } from '../../../vip/testing/prerequisites.ts'
import { readCertificate } from './read.ts'
import { Openssl } from './testing/openssl.ts'

const withOpenssl = skipIf(test, whyNoPrograms('openssl'))
const read = (pkcs12: string, passphrase: string) =>
  readCertificate({ kind: 'key-pair', pkcs12, passphrase, nowEpochMs: Date.now() })
const tripleDes = ['-certpbe', 'PBE-SHA1-3DES', '-keypbe', 'PBE-SHA1-3DES', '-macalg', 'sha1']

for (const [scheme, options] of Object.entries({
  'AES (PBES2)': [],
  'legacy RC2 and 3DES': ['-legacy'],
  'legacy 3DES': tripleDes,
  'legacy certificate with AES key': ['-certpbe', 'PBE-SHA1-3DES'],
  'AES without a MAC': ['-nomac'],
  'a MAC without encryption': ['-certpbe', 'NONE', '-keypbe', 'NONE', '-nomaciter'],
})) {
  withOpenssl(`bug: a PKCS#12 file with a non-ASCII passphrase opens: ${scheme}`, async (t) => {
    const openssl = new Openssl(t)
    const web = openssl.leaf('web.test')
    for (const passphrase of ['Grüße', '비밀번호 🔑']) {
      const file = openssl.pkcs12(web, passphrase, options)
      t.like(await read(file, passphrase), { ok: true, value: { chain: web.pem, key: web.key } }, passphrase)
      t.like(await read(file, `${passphrase}é`), { ok: false, faults: [{ field: '/passphrase' }] })
    }
  })
}

withOpenssl('bug: a legacy PKCS#12 file opens when each UTF-8 byte of its passphrase became a character', async (t) => {
  const openssl = new Openssl(t)
  const web = openssl.leaf('web.test')
  // OpenSSL before 1.1.0 encoded passphrases like this (see passphrase-encoding(7)).
  const file = openssl.pkcs12(web, Buffer.from('비밀번호').toString('latin1'), tripleDes)
  t.like(await read(file, '비밀번호'), { ok: true, value: { chain: web.pem, key: web.key } })
})

withOpenssl('a PKCS#12 file with an unsupported cipher is not reported as a wrong passphrase', async (t) => {
  const openssl = new Openssl(t)
  const file = openssl.pkcs12(openssl.leaf('web.test'), 'secret', ['-keypbe', 'CAMELLIA-256-CBC'])
  t.like(await read(file, 'secret'), { ok: false, faults: [{ field: '/pkcs12' }] })
})
