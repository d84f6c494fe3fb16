import { mock } from 'node:test'
import { setImmediate as nextTurn } from 'node:timers/promises'
import test, { type ExecutionContext } from 'ava'
import { Client, InvalidCredentialsError } from 'ldapts'
import { Budgets } from '../../../observe/budget/budget.ts'
import { linkedBudgets } from '../../../services/budget/testing/nodes.ts'
import type { LdapSettings } from '../schema.ts'
import { Account, ldapAccount } from './account.ts'
import type { Step } from './check.ts'
import { DirectoryContact } from './contact.ts'
import { LdapConnection } from './ldap-connection.ts'
import { LdapDirectory } from './ldap-directory.ts'

const step = (name: Step['step'], detail = ''): Step => ({ server: 'a', step: name, ok: detail === '', detail })
const bound = [step('connect'), step('tls'), step('bind')]
let nowMs: number = Date.now()
mock.method(Date, 'now', () => nowMs)

/** `pass` lets seconds pass, and returns the number of checks in them. */
function directoryOf(protocol: 'ldap' | 'radius') {
  const budgets = new Budgets()
  const contact = new DirectoryContact(protocol, budgets, 'test')
  const account = new Account(budgets, ['test'], 'secret')
  const pass = async (seconds: number, result: readonly Step[]): Promise<number> => {
    let checks = 0
    for (let passed = 0; passed < seconds; passed += 5) {
      nowMs += 5000
      contact.checkIfDue(account, () => Promise.resolve(result).finally(() => checks++))
      await nextTurn()
    }
    return checks
  }
  return { contact, account, pass }
}

test.serial('wrong passwords, and requests that fail after the user is named, do not count', async (t) => {
  const { contact, pass } = directoryOf('ldap')
  for (let i = 0; i < 5; i++) {
    contact.recorder()({ result: 'rejected', steps: [...bound, step('password', 'InvalidCredentialsError')] })
    contact.recorder()({ result: 'unavailable', steps: [...bound, step('search', 'timeout')] })
    contact.recorder()({ result: 'unavailable', steps: [step('request', 'timeout')] })
  }
  t.is(await pass(60, bound), 1)
  t.is(contact.lastFailure, undefined)
})

test.serial('a wrong password does not hide that the search for groups fails', async (t) => {
  const { contact, pass } = directoryOf('ldap')
  await pass(90, [...bound, step('groups', 'NoSuchObjectError')])
  contact.recorder()({ result: 'rejected', steps: [...bound, step('password', 'InvalidCredentialsError')] })
  t.true(contact.isFailing)
})

test.serial('RADIUS is checked once for new settings, and every 4 hours while it does not respond', async (t) => {
  const { contact, pass } = directoryOf('radius')
  t.is(await pass(7 * 3600, [step('request')]), 1)
  contact.recorder()({ result: 'unavailable', steps: [step('request', 'timeout')] })
  t.is(await pass(5 * 3600, [step('request', 'timeout')]), 2)
  t.true(contact.isFailing)
})

test.serial('a refusal from before a restart causes a finding without a new attempt', async (t) => {
  const { contact, account, pass } = directoryOf('ldap')
  account.record('refused')
  t.is(await pass(3600, bound), 0)
  t.true(contact.isFailing)
})

/** Three nodes with two providers each, on three servers that accept only the password `right`. */
function providersOf(t: ExecutionContext) {
  const refusedMs: number[] = []
  const mocks = [
    mock.method(LdapConnection.prototype, 'open', async () => {}),
    mock.method(Client.prototype, 'search', async () => ({ searchEntries: [], searchReferences: [] })),
    mock.method(Client.prototype, 'bind', async (_dn: string, password: string) => {
      await nextTurn()
      if (password === 'right') return
      refusedMs.push(nowMs)
      throw new InvalidCredentialsError()
    }),
  ]
  t.teardown(() => mocks.forEach((one) => one.mock.restore()))
  const servers = ['a', 'b', 'c'].map((host) => `ldaps://${host}.test`)
  const nodes = linkedBudgets(3)
  const withPassword = (bindPassword: string) =>
    nodes.flatMap((budgets) =>
      ['cn=reader', 'CN=Reader'].map((bindDn, index) => {
        const settings = {
          servers: servers.slice(index),
          serverTimeout: '1s',
          baseDn: 'dc=test',
          bindDn,
        } as LdapSettings
        const account = ldapAccount(budgets, settings, bindPassword)
        const directory = new LdapDirectory(settings, { account, bindPassword })
        return { account, directory, contact: new DirectoryContact('ldap', budgets, bindDn) }
      }),
    )
  return { refusedMs, withPassword }
}

test.serial('bug: checks of all nodes and providers send a refused password once in 4 hours', async (t) => {
  const { refusedMs, withPassword } = providersOf(t)
  const providers = withPassword('wrong')
  for (const endMs = nowMs + 5 * 3600_000; nowMs < endMs; nowMs += 20_000)
    for (const { contact, account, directory } of providers) {
      let probe: Promise<Step[]> | undefined
      contact.checkIfDue(account, () => (probe = directory.probe()))
      await probe
    }
  t.is(refusedMs.length, 2)
  t.true(providers.every(({ contact }) => contact.isFailing))
})

test.serial(
  'bug: bursts of logins cause at most 3 refused binds in 4 hours, and a corrected password works at once',
  async (t) => {
    const { refusedMs, withPassword } = providersOf(t)
    const providers = withPassword('wrong')
    for (const endMs = nowMs + 9 * 3600_000; nowMs < endMs; nowMs += 120_000)
      for (const { directory } of providers)
        await Promise.all([1, 2, 3, 4].map(() => directory.check('kim', 'password')))
    t.true(refusedMs.length > 3)
    t.true(refusedMs.slice(3).every((ms, index) => ms - refusedMs[index]! > 4 * 3600_000))
    const before = refusedMs.length
    await providers[0]!.directory.check('kim', 'password', 'operator')
    t.is(refusedMs.length, before + 1)
    const { steps } = await withPassword('right')[5]!.directory.check('kim', 'password')
    t.like(steps[0], { step: 'bind', ok: true })
  },
)
