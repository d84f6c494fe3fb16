import test from 'ava'
import { hash } from 'node:crypto'
import type { Claim } from '../core/types.ts'
import { isValidClaim } from '../core/validate.ts'
import { decodeClaim, encodeClaim } from './wire.ts'

function claimOf(count: number, name: (index: number) => string): Claim {
  const names = Array.from({ length: count }, (_, index) => name(index))
  return { type: 'claim', from: 'a', to: 'b', term: 1, life: 1, sequence: 1, voter: 1, lease: '', voters: 'a b', names }
}

test('a request for 2,000 addresses fits a datagram, and one frame if they are consecutive', (t) => {
  const consecutive = claimOf(2000, (i) => `10.1.${i >> 8}.${i & 255}`)
  const scattered = claimOf(2000, (i) => hash('sha256', String(i)).match(/.{4}/g)!.slice(0, 8).join(':'))
  for (const [claim, maxBytes] of [
    [consecutive, 1400],
    [scattered, 65_000],
  ] as const) {
    const bytes = encodeClaim(claim)
    t.true(bytes.length < maxBytes, `${bytes.length} bytes`)
    t.deepEqual(decodeClaim(bytes, 'a', 'b'), claim)
    t.true(isValidClaim(claim, 'b'))
  }
})

test('256 names stay a plain list, which earlier releases read', (t) => {
  const claim = claimOf(256, String)
  t.like(JSON.parse(encodeClaim(claim).toString('utf8', 1)), { names: claim.names })
})

test('a malformed or overlong list is refused', (t) => {
  t.is(decodeClaim(Buffer.from(' {"type":"claim","names":"not compressed"}'), 'a', 'b'), undefined)
  t.false(isValidClaim(decodeClaim(encodeClaim(claimOf(5000, String)), 'a', 'b')!, 'b'))
})
