import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { dirname, join } from 'node:path'
import { setImmediate as nextTurn } from 'node:timers/promises'
import test from 'ava'
import { hostMessages } from '../../../messages/en/host.ts'
import { HostService } from './service.ts'
import { missingSoftware } from './software.ts'

test('software is found in the system folders, PATH and the loader cache, and old versions do not count', async (t) => {
  const root = mkdtempSync(join(tmpdir(), 'haechi-host-'))
  t.teardown(() => rmSync(root, { recursive: true }))
  const missingWith = async (files) => {
    for (const [path, text] of Object.entries(files)) {
      mkdirSync(dirname(join(root, path)), { recursive: true })
      writeFileSync(join(root, path), text)
    }
    return (await missingSoftware(root, { PATH: '/opt' })).map(({ code }) => code.replace('host.', '')).join(' ')
  }
  const all = 'nft libbpf waf bird snmpd sftp setpriv'
  t.is(await missingWith({}), all)
  t.is(await missingWith({ 'usr/bin/setpriv': '--reuid', 'etc/ld.so.cache': 'libbpf.so.0\0' }), all)
  t.is(
    await missingWith({ 'sbin/nft': '', 'usr/local/sbin/bird': '', 'usr/sbin/snmpd': '', 'opt/sftp': '' }),
    'libbpf waf setpriv',
  )
  const libraries = { 'etc/ld.so.cache': 'libmodsecurity.so.3\0', 'usr/lib64/libbpf.so.1': '' }
  t.is(await missingWith({ ...libraries, 'usr/bin/setpriv': '--pdeathsig' }), '')
})

test('each limit of the host is logged once, and reported until it ends', async (t) => {
  const lines = []
  let missing = [hostMessages.snmpd()]
  const service = new HostService({ nodeId: 'n1', log: (_, line) => lines.push(line) }, async () => missing)
  const minute = (vips) => {
    for (let second = 0; second < 60; second++) service.everySecond()
    service.useVips(vips)
    return nextTurn()
  }
  service.start()
  await nextTurn()
  t.deepEqual(lines, ['Node n1 lacks optional software: SNMP needs snmpd'])
  await minute([{ fenceGaps: ['owner', 'egress'] }])
  await minute([{ fenceGaps: ['owner', 'egress'] }])
  t.is(lines.length, 2)
  t.regex(service.report().hostLimits.fence, /Linux 5\.12.*Linux 5\.16/)
  missing = []
  await minute([])
  t.deepEqual(service.report(), {})
})
