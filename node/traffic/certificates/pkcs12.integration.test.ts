/** PKCS#12 files from openssl under each encryption scheme, with passphrases outside ASCII. */
import test from 'ava'
import { createHmac } from 'node:crypto'
import forge from 'node-forge'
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
  'legacy DES in PBES2': ['-legacy', '-certpbe', 'DES-CBC', '-keypbe', 'DES-CBC'],
  'Camellia, which only Node has': ['-keypbe', 'CAMELLIA-256-CBC'],
  'a MAC with SHA-3, which only Node has': ['-macalg', 'sha3-256'],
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
  const file = openssl.pkcs12(openssl.leaf('web.test'), 'secret', ['-legacy', '-keypbe', 'PBE-SHA1-RC4-128'])
  t.like(await read(file, 'secret'), { ok: false, faults: [{ field: '/pkcs12' }] })
})

withOpenssl('a PKCS#12 file that node-forge wrote with a Latin-1 passphrase opens', async (t) => {
  const web = new Openssl(t).leaf('web.test', { type: 'rsa' })
  const key = forge.pki.privateKeyFromPem(web.key)
  const file = forge.pkcs12.toPkcs12Asn1(key, forge.pki.certificateFromPem(web.pem), 'Grüße')
  t.like(await read(btoa(forge.asn1.toDer(file).getBytes()), 'Grüße'), { ok: true, value: { chain: web.pem } })
})

/** The file as base64, after `edit` has changed its ASN.1. */
function edited(file: string, edit): string {
  const root = forge.asn1.fromDer(atob(file), { decodeBitStrings: false })
  edit(root)
  return btoa(forge.asn1.toDer(root).getBytes())
}

for (const [scheme, options] of Object.entries({ AES: [], 'RC2 and AES': ['-legacy', '-keypbe', 'AES-256-CBC'] }))
  withOpenssl(`bug: a PKCS#12 file of OpenSSL 1.0 with a non-ASCII passphrase opens: ${scheme}`, async (t) => {
    const openssl = new Openssl(t)
    const web = openssl.leaf('web.test')
    // That version gives the UTF-8 bytes to AES, and makes a character of each byte for the MAC and the older ciphers.
    const widened = Buffer.from('비밀번호').toString('latin1')
    const safesOf = (root) => forge.asn1.fromDer(root.value[1].value[1].value[0].value)
    const aesFile = openssl.pkcs12(web, '비밀번호', ['-nomac'])
    const file = edited(openssl.pkcs12(web, widened, [...options, '-macalg', 'sha1']), (root) => {
      const [safes, aesSafes] = [safesOf(root), safesOf(forge.asn1.fromDer(atob(aesFile), { decodeBitStrings: false }))]
      safes.value = [(scheme === 'AES' ? aesSafes : safes).value[0], aesSafes.value[1]]
      const content = (root.value[1].value[1].value[0].value = forge.asn1.toDer(safes).getBytes())
      const [digest, salt, rounds] = root.value[2].value
      const count = forge.asn1.derToInteger(rounds.value)
      const key = forge.pkcs12.generateKey(widened, forge.util.createBuffer(salt.value), 3, count, 20)
      digest.value[1].value = createHmac('sha1', Buffer.from(key.getBytes(), 'binary'))
        .update(content, 'binary')
        .digest('binary')
    })
    t.like(await read(file, '비밀번호'), { ok: true, value: { chain: web.pem, key: web.key } })
    t.like(await read(file, '비밀번호é'), { ok: false, faults: [{ field: '/passphrase' }] })
  })

withOpenssl('a PKCS#12 file with two billion rounds is refused before any key is derived', async (t) => {
  const openssl = new Openssl(t)
  const file = edited(openssl.pkcs12(openssl.leaf('web.test'), 'secret'), (root) => {
    root.value[2].value[2].value = '\x7f\xff\xff\xff'
  })
  t.regex((await read(file, 'secret')).faults[0].message, /more than 10000000 rounds/)
})

withOpenssl('a PKCS#12 file with two keys is refused, instead of losing one', async (t) => {
  const openssl = new Openssl(t)
  const file = edited(openssl.pkcs12(openssl.leaf('web.test'), 'secret', ['-nomac']), (root) => {
    const content = root.value[1].value[1].value[0]
    const safes = forge.asn1.fromDer(content.value)
    safes.value.push(safes.value.at(-1))
    content.value = forge.asn1.toDer(safes).getBytes()
  })
  t.regex((await read(file, 'secret')).faults[0].message, /\b2\b.*keys/)
})

withOpenssl('a passphrase with a NUL is wrong, and is not quoted', async (t) => {
  const openssl = new Openssl(t)
  const result = await read(openssl.pkcs12(openssl.leaf('web.test'), 'secret'), 'secret\0')
  t.like(result, { ok: false, faults: [{ field: '/passphrase' }] })
  t.notRegex(JSON.stringify(result), /secret/)
})
