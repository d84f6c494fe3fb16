import { mock } from 'node:test'
import { setImmediate as nextTurn } from 'node:timers/promises'
import test, { type ExecutionContext } from 'ava'
import { Client, InvalidCredentialsError } from 'ldapts'
import type { Step } from './check.ts'
import { DirectoryContact } from './contact.ts'
import { LdapConnection } from './ldap-connection.ts'
import { LdapDirectory } from './ldap-directory.ts'

const step = (name: Step['step'], detail = ''): Step => ({ server: 'a', step: name, ok: detail === '', detail })
const bound = [step('connect'), step('tls'), step('bind')]
const refusedBind = [step('connect'), step('tls'), step('bind', 'InvalidCredentialsError: Code: 0x31')]

/** @returns a function that lets seconds pass, and returns the number of checks in them */
function useChecks(t: ExecutionContext, contact: DirectoryContact) {
  let nowMs = performance.now()
  const now = mock.method(performance, 'now', () => nowMs)
  t.teardown(() => now.mock.restore())
  return async (seconds: number, result: readonly Step[]): Promise<number> => {
    let checks = 0
    for (let passed = 0; passed < seconds; passed += 5) {
      nowMs += 5000
      contact.checkIfDue(async () => {
        checks++
        contact.recorder().probe(result)
      })
      await nextTurn()
    }
    return checks
  }
}

test.serial('wrong passwords, and requests that fail after the user is named, do not count', async (t) => {
  const contact = new DirectoryContact('ldap')
  const pass = useChecks(t, contact)
  for (let i = 0; i < 5; i++) {
    contact.recorder().signIn({ result: 'rejected', steps: [...bound, step('password', 'InvalidCredentialsError')] })
    contact.recorder().signIn({ result: 'unavailable', steps: [...bound, step('search', 'timeout')] })
    contact.recorder().signIn({ result: 'unavailable', steps: [step('request', 'timeout')] })
  }
  t.is(await pass(60, bound), 1)
  t.is(contact.lastFailure, undefined)
})

test.serial('a wrong password does not hide that the search for groups fails', async (t) => {
  const contact = new DirectoryContact('ldap')
  await useChecks(t, contact)(90, [...bound, step('groups', 'NoSuchObjectError')])
  contact.recorder().signIn({ result: 'rejected', steps: [...bound, step('password', 'InvalidCredentialsError')] })
  t.true(contact.isFailing)
})

test.serial('checks do not repeat a refused bind, which could lock the service account', async (t) => {
  const contact = new DirectoryContact('ldap')
  const pass = useChecks(t, contact)
  t.is(await pass(3 * 3600, refusedBind), 1)
  t.true(contact.isFailing)
  contact.settingsChanged()
  t.is(await pass(5, bound), 1)
  t.false(contact.isFailing)
})

test.serial('bug: a check sends a refused password to one server only', async (t) => {
  mock.method(LdapConnection.prototype, 'open', async () => {})
  const bind = mock.method(Client.prototype, 'bind', () => Promise.reject(new InvalidCredentialsError()))
  t.teardown(() => mock.restoreAll())
  const servers = ['a', 'b', 'c'].map((host) => `ldaps://${host}.test`)
  const settings = { servers, serverTimeout: '1s', baseDn: 'dc=test', bindDn: 'cn=reader' }
  await new LdapDirectory(settings, { bindPassword: 'old' }).probe()
  t.is(bind.mock.callCount(), 1)
})
