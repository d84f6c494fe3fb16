import { gzipSync } from 'node:zlib'
import test from 'ava'
import { makeUcs, storePath } from './testing.ts'
import { isUcs, readUcs, ucsLimits } from './ucs.ts'

test('partitions are read; links, backup copies and paths outside the archive are not', async (t) => {
  const archive = await makeUcs({
    './config/bigip.conf': 'main\r\n',
    'config/bigip.conf.bak': 'old',
    'config/bigip_backup.conf': 'old',
    '../config/bigip.conf': 'outside',
    'config/partitions/A/bigip.conf': 'a',
    'config/partitions/B/bigip.conf': { link: '../A/bigip.conf' },
    [`${storePath}/epsec_package_d/:Common:client.iso_1_1`]: 'x'.repeat(600_000),
  })
  const { text, moreFiles } = await readUcs([archive], { ...ucsLimits, fileBytes: 100 })
  t.is(text, 'main\n')
  t.deepEqual(moreFiles, [{ name: 'config/partitions/A/bigip.conf', text: 'a' }])
})

test('the file store gives the current revision, and no key as a data group', async (t) => {
  const cache = '/config/filestore/files_d/Common_d'
  const archive = await makeUcs({
    'config/bigip.conf': `cache-path ${cache}/certificate_d/:Common:a_7_1`,
    [`${storePath}/certificate_d/:Common:a_7_1`]: 'current',
    [`${storePath}/certificate_d/:Common:a_5_2`]: 'stale',
    [`${storePath}/certificate_d/:Common:app:ca_1_1`]: 'chain',
    [`${storePath}/certificate_key_d/:Common:a_8_1`]: 'key',
    [`${storePath}/certificate_key_d/:Common:b_9_1`]: 'Proc-Type: 4,ENCRYPTED',
    [`${storePath}/ifile_d/:Common:page_4_1`]: 'a\r\n',
    [`${storePath}/data_group_d/:Common:hosts_3_1`]: '"a",',
  })
  const { store } = await readUcs([archive])
  const file = '/Common/a'
  t.like(store.upload({ file, chainFile: '/Common/app/ca' }), { certificate: 'current\nchain', key: 'key' })
  t.deepEqual(store.upload({ file, authority: true }), { kind: 'authority', certificates: 'current' })
  t.like(store.upload({ file, keyFile: 'b' }), { fault: { code: 'ucs.encryptedKey' } })
  t.like(store.upload({ file, keyFile: 'c' }), { fault: { code: 'ucs.missingKey' } })
  t.like(store.dataGroups.read(`${cache}/ifile_d/:Common:page_4_1`), [{ text: 'a\r\n' }])
  t.like(store.dataGroups.read(`${cache}/data_group_d/:Common:hosts_3_1`), [{ text: '"a",' }])
  t.regex(store.dataGroups.read(`${cache}/certificate_key_d/:Common:a_8_1`) as string, /not in the archive/)
})

test('each limit ends the unpacking with its own message', async (t) => {
  const archive = await makeUcs({ 'config/bigip.conf': 'x'.repeat(600_000), other: 'x'.repeat(600_000) })
  const messages = { entries: /entries/, unpackedBytes: /unpacked/, fileBytes: /bigip.conf/, usedBytes: /data groups/ }
  for (const [limit, message] of Object.entries(messages))
    await t.throwsAsync(readUcs([archive], { ...ucsLimits, [limit]: 1 }), { message })
})

test('damaged, foreign and encrypted archives are refused', async (t) => {
  const archive = await makeUcs({ other: 'x'.repeat(600_000) })
  await t.throwsAsync(readUcs([archive]), { message: /no config\/bigip.conf/ })
  for (const damaged of [archive.subarray(0, -200), gzipSync('x'.repeat(2000))])
    await t.throwsAsync(readUcs([damaged]), { message: /damaged/ })
  for (const head of [Buffer.from([0x8c, 13, 4, 7]), Buffer.from('-----BEGIN PGP MESSAGE-----')])
    t.throws(() => isUcs(head), { message: /is encrypted/ })
})
