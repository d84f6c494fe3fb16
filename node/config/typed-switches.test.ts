import test from 'ava'
import { validateInput } from './typed.ts'

test('a boolean stands for an object with `enabled`', (t) => {
  const read = (fields: object) =>
    validateInput({ haechi: 1, listeners: [{ name: 'web', address: '127.0.0.1', port: 80, ...fields }] })
  const short = read({ waf: true, cache: 'on', auth: false })
  t.true(short.ok)
  t.deepEqual(short, read({ waf: { enabled: true }, cache: { enabled: true }, auth: { enabled: false } }))
  t.false(read({ auth: true }).ok, 'authentication needs a provider')
})
