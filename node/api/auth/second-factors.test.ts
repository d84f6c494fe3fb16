/** A second-factor code works once in the whole cluster, and only near its time. */
import { generateKeyPairSync } from 'node:crypto'
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { mock } from 'node:test'
import anyTest from 'ava'
import { TOTP } from 'otpauth'
import { applySecondFactorCommand } from '../../state/accounts/second-factors.ts'
import { sealerOf } from '../../traffic/certificates/seal.ts'
import { recoveryHashOf, SecondFactors, secretOf } from './second-factors.ts'
import { codeLimits, SignInLimit } from './sign-in-limit.ts'

const test = anyTest.serial
const nowMs = 1_800_000_000_000
const secret = secretOf(Buffer.alloc(20, 1))
const codeAt = (steps) => TOTP.generate({ secret, timestamp: nowMs + 30_000 * steps })

/** Two nodes. Each is a function that tells whether it accepts a code. */
function start(t, { hasQuorum = true } = {}) {
  const directory = mkdtempSync(join(tmpdir(), 'haechi-factor-'))
  const clock = mock.method(Date, 'now', () => nowMs)
  t.teardown(() => {
    clock.mock.restore()
    rmSync(directory, { recursive: true })
  })
  const caKey = generateKeyPairSync('ed25519').privateKey.export({ type: 'pkcs8', format: 'pem' })
  writeFileSync(join(directory, 'ca.key'), caKey)
  const sealedSecret = sealerOf(directory).seal({ secondFactor: 'anna' }, secret.bytes)
  // The nodes keep reading this version, as if they were behind.
  const factor = { sealedSecret, usedStep: 0, recoveryHashes: [recoveryHashOf(secret, 'recovery')] }
  const parts = { secondFactors: new Map([['anna', factor]]) }
  const submit = async (command) =>
    hasQuorum
      ? { ok: true, outcome: applySecondFactorCommand(parts, command) }
      : { ok: false, refusal: { code: 'no-leader', retrySafe: true, detail: '' } }
  const reply = new Proxy({ request: { headers: {} } }, { get: (own, name) => own[name] ?? (() => reply) })
  return [0, 1].map(() => {
    const factors = new SecondFactors(
      { directory, submit },
      new SignInLimit(codeLimits),
      () => 0,
      () => undefined,
    )
    return (code) => factors.takes({ name: 'anna' }, factor, code, { ip: '192.0.2.1' }, reply)
  })
}

test('a code may be one step early or late', async (t) => {
  const [accepts] = start(t)
  for (const steps of [-2, 2, -1, 0, 1]) t.is(await accepts(codeAt(steps)), Math.abs(steps) < 2)
})

test('a used code, and any older one, is refused on every node', async (t) => {
  const [first, second] = start(t)
  for (const code of [codeAt(0), 'recovery'])
    t.deepEqual([await first(code), await first(code), await second(code)], [true, false, false])
  t.false(await first(codeAt(-1)))
})

test('without a quorum, a code works once on a node, and a recovery code does not work', async (t) => {
  const [accepts] = start(t, { hasQuorum: false })
  t.deepEqual([await accepts(codeAt(0)), await accepts(codeAt(0)), await accepts('recovery')], [true, false, false])
})

test('after five wrong codes, even the right one has to wait', async (t) => {
  const [accepts] = start(t)
  for (let i = 0; i < 5; i++) t.false(await accepts('wrong'))
  t.false(await accepts(codeAt(0)))
})
