/** Address sets compared with a naive model, and address parsing compared with that of the configuration. */
import test from 'ava'
import * as fc from 'fast-check'
import { readAddress } from '../../../config/values/address.ts'
import { parseAddress } from './address.ts'
import { buildAddressSet, inAddressSet } from './address-set.ts'
import { inputCount } from '../../../../testing/input-count.ts'

const words = new Uint32Array(4)

function bigintOf(text: string): { family: 4 | 6; value: bigint } {
  const family = parseAddress(text, words)
  if (family === 0) throw new Error(`no address: ${text}`)
  if (family === 4) return { family, value: BigInt(words[0]!) }
  return {
    family,
    value: (BigInt(words[0]!) << 96n) | (BigInt(words[1]!) << 64n) | (BigInt(words[2]!) << 32n) | BigInt(words[3]!),
  }
}

/** A linear search of the prefixes. */
function naive(prefixes: readonly string[], address: string): boolean {
  const { family, value } = bigintOf(address)
  return prefixes.some((prefix) => {
    const [base = '', length] = prefix.split('/')
    const of = bigintOf(base)
    if (of.family !== family) return false
    const bits = family === 4 ? 32 : 128
    const shift = BigInt(bits - Number(length ?? bits))
    return value >> shift === of.value >> shift
  })
}

// Few distinct bits, so that prefixes contain each other, touch, and hit.
const octet = fc.constantFrom(0, 1, 2, 127, 128, 254, 255)
const v4 = fc.tuple(octet, octet, octet, octet).map((octets) => octets.join('.'))
const group = fc.constantFrom('0', '1', '7fff', '8000', 'ffff')
const v6 = fc
  .array(group, { minLength: 8, maxLength: 8 })
  .map((groups) => groups.join(':'))
  .filter((text) => !text.startsWith('0:0:0:0:0:ffff'))
const prefix = fc.oneof(
  fc
    .tuple(v4, fc.option(fc.integer({ min: 0, max: 32 })))
    .map(([address, length]) => (length === null ? address : `${address}/${length}`)),
  fc
    .tuple(v6, fc.option(fc.integer({ min: 0, max: 128 })))
    .map(([address, length]) => (length === null ? address : `${address}/${length}`)),
)

test('a set has exactly the addresses of its prefixes', async (t) => {
  await fc.assert(
    fc.property(
      fc.array(prefix, { maxLength: 40, size: 'max' }),
      fc.array(fc.oneof(v4, v6), { minLength: 1, maxLength: 40 }),
      (prefixes, addresses) => {
        const set = buildAddressSet(prefixes)
        for (const address of addresses) {
          const family = parseAddress(address, words)
          if (family === 0) throw new Error(address)
          if (inAddressSet(set, family, words) !== naive(prefixes, address))
            throw new Error(`${address} in ${prefixes.join(' ')}`)
        }
      },
    ),
    { numRuns: inputCount(3000) },
  )
  t.pass()
})

test('ranges that touch or lie inside each other become one', (t) => {
  t.is(buildAddressSet(['10.0.0.0/9', '10.128.0.0/9', '10.3.0.0/16']).v4.length, 2)
  t.is(buildAddressSet(['2001:db8::/32', '2001:db8:1::/48', '2001:db8::1']).v6.length, 8)
  t.is(buildAddressSet([]).v4.length, 0)
  t.deepEqual([...buildAddressSet(['0.0.0.0/0']).v4], [0, 0xffffffff])
})

test('an invalid prefix throws, because validation should have rejected it', (t) => {
  for (const text of ['', '10.0.0.0/33', '::/129', '10.0.0', 'a', '10.0.0.0/x']) t.throws(() => buildAddressSet([text]))
})

test('addresses are parsed as in the configuration', async (t) => {
  const text = fc.oneof(
    v4,
    v6,
    fc.ipV4(),
    fc.ipV6(),
    fc.stringMatching(/^[0-9a-f:.]{0,20}$/),
    fc.constantFrom(
      '::',
      '::1',
      '1::',
      '::1.2.3.4',
      '1:2:3:4:5:6:7::',
      ':1',
      '1:',
      ':::',
      '1::2::3',
      '01.2.3.4',
      '1.2.3',
      '1.2.3.4.5',
      '256.1.1.1',
      '1:2:3:4:5:6:7:8:9',
      '12345::',
      '::1.2.3',
    ),
  )
  await fc.assert(
    fc.property(text, (address) => {
      const read = readAddress(address)
      const family = parseAddress(address, words)
      // The configuration refuses valid IPv6 spellings with dots, but the kernel uses one of them.
      if (!read.ok && address.includes(':') && address.includes('.')) return true
      return family === (read.ok ? read.family : 0)
    }),
    { numRuns: inputCount(5000) },
  )
  t.is(parseAddress('::ffff:192.0.2.7', words), 4)
  t.is(words[0], 0xc0000207)
})
