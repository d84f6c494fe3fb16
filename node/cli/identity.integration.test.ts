/** Tokens and the second factor from the command line, against a node's API on its socket and over HTTP. */
import { generateKeyPairSync } from 'node:crypto'
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import anyTest, { type TestFn } from 'ava'
import { Secret, TOTP } from 'otpauth'
import { type Api, createApi } from '../api/server.ts'
import { passwords, TestNode } from '../api/testing/node.ts'
import type { SecondFactorOffer, SessionInfo } from '../api/contract/types.ts'
import { joinSecretBegins } from '../cluster/membership/join-secret.ts'
import { commandLevel } from '../state/level.ts'
import { runCli } from './program.ts'
import type { Terminal } from './core/terminal.ts'

interface World {
  readonly directory: string
  readonly node: TestNode
  readonly api: Api
  haechi(
    line: string,
    more?: Partial<Terminal>,
  ): Promise<{ readonly code: number; readonly out: string; readonly err: string }>
}
const test = (anyTest as TestFn<World>).serial

test.beforeEach(async (t) => {
  const directory = mkdtempSync(join(tmpdir(), 'haechi-cli-'))
  writeFileSync(
    join(directory, 'ca.key'),
    generateKeyPairSync('ec', { namedCurve: 'P-256' }).privateKey.export({ type: 'pkcs8', format: 'pem' }),
  )
  const node = await TestNode.create(directory)
  const support = ['n1', 'n2', 'w'].map((id) => ({ id, commandLevel, version: '' }))
  await node.submit({ kind: 'raise-level', actor: { name: 'system', from: '', node: 'n1' }, to: commandLevel, support })
  const api = await createApi(
    node,
    { host: '127.0.0.1', port: 0, socketPath: join(directory, 'api.sock'), consoleDirectory: directory },
    () => undefined,
  )
  const haechi: World['haechi'] = async (line, more = {}) => {
    let [out, err] = ['', '']
    const unasked = async () => {
      throw new Error('unexpected prompt')
    }
    const terminal: Terminal = {
      out: (text) => (out += text),
      err: (text) => (err += text),
      env: { HOME: directory, HAECHI_DIR: directory },
      interactive: false,
      colour: false,
      cwd: directory,
      readInput: unasked,
      askPassword: unasked,
      askText: unasked,
      askConfirm: unasked,
      ...more,
    }
    const code = await runCli(line.split(' '), terminal)
    return { code, out, err }
  }
  t.context = { directory, node, api, haechi }
})
test.afterEach.always(async (t) => {
  await t.context.api.close()
  rmSync(t.context.directory, { recursive: true, force: true })
})

test('node secret shows when the join secret expires, and --end revokes it', async (t) => {
  const { haechi, node } = t.context
  t.regex((await haechi('node secret')).out, /No join secret is active/)
  await node.submit({
    kind: 'audit',
    actor: { name: 'system', from: '', node: 'n1' },
    action: joinSecretBegins,
    detail: '',
  })
  t.regex((await haechi('node secret')).out, /may join until .*node secret --end/)
  t.regex((await haechi('node secret --end')).out, /No join secret is active/)
})

test('token create, list and revoke; the token works as HAECHI_TOKEN', async (t) => {
  const { haechi, api, directory } = t.context
  t.regex((await haechi('token list')).out, /There are no tokens\. Create one: haechi token create/)
  const whose = await haechi('token create ci')
  t.is(whose.code, 1)
  t.regex(whose.err, /Specify the user who will own the token/)
  const made = await haechi('token create ci --user olga --read-only --topic cluster metrics --days 30')
  t.is(made.code, 0, made.err)
  const token = made.out.split('\n')[0]!
  t.regex(made.out, /token olga\/ci \(operator; reads only; cluster, metrics\), valid until \d{4}-/)
  const env = { HOME: directory, HAECHI_SERVER: api.url, HAECHI_TOKEN: token }
  t.is((await haechi('status', { env })).code, 0)
  t.regex((await haechi('vip hand-over', { env })).err, /may only read/)
  t.regex(
    (await haechi('token list')).out,
    /^olga +ci +operator; reads only; cluster, metrics +in 30 d +\d+ s ago +[0-9a-f]{12}$/m,
  )
  t.is((await haechi('token create ci --user vera --no-expiry')).code, 0)
  t.is((await haechi('token create other --user vera --no-expiry --days 3')).code, 2)
  t.is((await haechi('token create other --user vera --days 999')).code, 2)
  t.regex((await haechi('token revoke ci')).err, /several users have a token ci: olga, vera/)
  t.is((await haechi(`token revoke ${token}`)).code, 0, 'the whole token, as it was found somewhere')
  t.regex((await haechi('status', { env })).err, /expired or was revoked/)
  t.is((await haechi('token revoke vera/ci --json')).out, '{\n  "revoked": "vera/ci"\n}\n')
  t.is((await haechi('token revoke vera/ci')).code, 1)
})

test('login asks for the code of a second factor, and an administrator can reset it', async (t) => {
  const { haechi, api, directory } = t.context
  const post = async (method: string, path: string, body: object, token = '') =>
    (await (
      await fetch(`${api.url}/api/v1${path}`, {
        method,
        body: JSON.stringify(body),
        headers: { 'content-type': 'application/json', ...(token === '' ? {} : { authorization: `Bearer ${token}` }) },
      })
    ).json()) as unknown
  const { token } = (await post('POST', '/session', { name: 'olga', password: passwords.operator })) as SessionInfo
  const { secret, offer } = (await post(
    'POST',
    '/session/second-factor',
    { password: passwords.operator },
    token,
  )) as SecondFactorOffer
  const app = new TOTP({ secret: Secret.fromBase32(secret) })
  const { recoveryCodes } = (await post('PUT', '/session/second-factor', { offer, code: app.generate() }, token)) as {
    recoveryCodes: string[]
  }
  const env = { HOME: directory }
  const line = `login --server ${api.url} --user olga --password-stdin`
  const more = { env, readInput: async () => `${passwords.operator}\n` }
  const alone = await haechi(line, more)
  t.is(alone.code, 1)
  t.regex(alone.err, /Add --code CODE/)
  t.is((await haechi(`${line} --code ${recoveryCodes[0]!}`, more)).code, 0)
  const asked = await haechi(line, {
    ...more,
    interactive: true,
    askText: async () => app.generate({ timestamp: Date.now() + 30_000 }),
  })
  t.is(asked.code, 0, asked.err)
  t.regex((await haechi('user list')).out, /^olga +operator +second factor$/m)
  t.regex((await haechi('user sessions')).out, /^olga +\d{4}-\S+ \S+ +127\.0\.0\.1 .* n1 +[0-9a-f-]{36}$/m)
  t.is((await haechi('user sign-out olga')).code, 0)
  t.notRegex((await haechi('user sessions')).out, /olga/)
  t.is((await haechi('user reset-second-factor olga')).code, 0)
  t.is((await haechi(line, more)).code, 0)
})
