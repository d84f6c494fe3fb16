import test from 'ava'
import * as fc from 'fast-check'
import { cleaner, piecesOf, urlWithoutPath } from './cleaned.ts'

test('known secrets are removed in every encoding, and so is text that looks like a secret', (t) => {
  const clean = cleaner(['with"quote\\and', 'a b&c=d', 'short', 'part-of-it', 'part-of-it-all'])
  t.is(clean('x with"quote\\and y'), 'x [removed] y')
  t.is(clean(JSON.stringify({ detail: 'with"quote\\and' })), '{"detail":"[removed]"}')
  t.is(clean('/?q=a%20b%26c%3Dd'), '/?q=[removed]')
  t.is(clean('part-of-it-all'), '[removed]')
  t.is(clean('a short word'), 'a short word')
  t.is(clean('-----BEGIN EC PRIVATE KEY-----\nMHc\n-----END EC PRIVATE KEY-----\nnext'), '[removed]\nnext')
  t.is(
    clean('password: hunter22, api_key="k123", token=abc&x=1'),
    'password: [removed], api_key="[removed]", token=[removed]&x=1',
  )
  t.is(
    clean('https://kim:pass@example.org/ Authorization: Bearer abcdef.ghi'),
    'https://kim:[removed]@example.org/ Authorization: [removed] [removed]',
  )
  t.is(clean('listener front does not listen: EADDRINUSE'), 'listener front does not listen: EADDRINUSE')
})

test('a redacted URL keeps its host', (t) => {
  t.is(urlWithoutPath('https://hooks.example.com:8443/a/b?c=d'), 'https://hooks.example.com:8443/[removed]')
  t.is(urlWithoutPath('https://hooks.example.com/'), 'https://hooks.example.com/')
})

test('a text is split at line ends without loss, and never inside a key', async (t) => {
  const key = `-----BEGIN PRIVATE KEY-----\n${'MHc\n'.repeat(2000)}-----END PRIVATE KEY-----\n`
  await fc.assert(
    fc.property(fc.integer({ min: 0, max: 6000 }), fc.integer({ min: 0, max: 12_000 }), (before, after) => {
      const text = 'x'.repeat(60).concat('\n').repeat(before) + key + 'a line\n'.repeat(after)
      const pieces = [...piecesOf(text)]
      return (
        pieces.join('') === text &&
        pieces.some((piece) => piece.includes(key)) &&
        pieces.slice(0, -1).every((piece) => piece.endsWith('\n'))
      )
    }),
    { numRuns: 50 },
  )
  t.pass()
})
