/** A wrong service password on three nodes, against an OpenLDAP server that locks an account after five. */
import { setTimeout as sleep } from 'node:timers/promises'
import type { DirectoryTestView } from '../../node/features/directory/api-schemas.ts'
import type { FindingsView } from '../../node/observe/finding-schemas.ts'
import { until } from '../e2e/dev-cluster.ts'
import { DirectoryCluster } from './directory-cluster.ts'
import { testWith } from './programs.ts'
import { baseDn, group, lockoutPolicy, passwordOf, person, readerDn, startSlapd } from './slapd.ts'

testWith('slapd')('bug: rechecks and sign-ins with a wrong bindPassword do not lock the account', async (t) => {
  t.timeout(240_000)
  const slapd = await startSlapd(t, [lockoutPolicy, person('reader'), person('kim'), group('staff', 'uid=kim')])
  const settings = (bindPassword: string, recheckInterval = '1s'): object => ({
    roles: { viewer: [`cn=staff,${baseDn}`] },
    recheckInterval,
    ldap: {
      servers: [slapd.ldapsUrl, slapd.ldapUrl],
      authority: 'directory-ca',
      bindDn: readerDn,
      bindPassword,
      baseDn,
    },
  })
  const refusals = async (): Promise<number> => {
    const { searchEntries } = await slapd.admin.search(readerDn, { scope: 'base', attributes: ['pwdFailureTime'] })
    return [searchEntries[0]!['pwdFailureTime'] ?? []].flat().length
  }
  const cluster = new DirectoryCluster('127.47.9.1', ['node1', 'node2', 'node3'], { workers: 2 })
  t.teardown(() => cluster.destroy())
  const findings = async (): Promise<number> => {
    const { body } = await cluster.api<FindingsView>('node1', 'GET', '/findings')
    return body.findings.filter(({ code }) => code === 'dependency-failing').length
  }
  await cluster.setUp(slapd.ca, settings(passwordOf('reader')))
  await cluster.session('kim')

  await cluster.configure(settings('mistyped'))
  await until('there is one finding', async () => (await findings()) === 1)
  for (const { status } of await Promise.all([1, 2, 3].map(() => cluster.signIn('kim')))) t.is(status, 503)
  await cluster.configure(settings('mistyped', '2s'))
  // Long enough for several rechecks of each node.
  await sleep(10_000)
  const count = await refusals()
  t.log(`refused binds: ${count}`)
  t.true(count >= 1 && count <= 3)

  const body = { name: 'kim', password: passwordOf('kim') }
  t.false((await cluster.api<DirectoryTestView>('node1', 'POST', '/directory/test', body)).body.ok)
  t.is(await refusals(), count + 1)

  await cluster.configure(settings(passwordOf('reader')))
  t.is((await cluster.signIn('kim')).status, 200)
  await until('the finding has ended', async () => (await findings()) === 0)
})
