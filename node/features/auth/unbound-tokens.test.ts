import test from 'ava'
import { standaloneErrors, submissionErrors, warningsOf } from '../../config/submission/submission.ts'
import { validateDocument } from '../../config/validate.ts'
import { revisionOf } from '../../config/testing/revisions.ts'

const unbound = { name: 'p', jwksUrl: 'https://login.example/keys' }
const issuer = 'https://login.example'

function documentOf(...jwt: object[]) {
  const result = validateDocument({ haechi: 1, authProviders: { jwt } })
  if (!result.ok) throw new Error(JSON.stringify(result.problems))
  return result.document
}

const fieldsOf = (problems: readonly { field: string }[]): string[] =>
  problems.map(({ field }) => field.replace('/authProviders/jwt/', ''))
const refused = (providers: object[], stored: object[] = []): string[] =>
  fieldsOf(submissionErrors(revisionOf(documentOf(...providers)), revisionOf(documentOf(...stored))))

test('bug: a key set without audiences or issuer is refused, in a cluster and by haechi run', (t) => {
  t.deepEqual(refused([unbound]), ['0/audiences', '0/issuer'])
  t.deepEqual(refused([{ ...unbound, issuer, claims: [{ name: 'azp' }] }]), ['0/audiences'])
  t.deepEqual(refused([{ ...unbound, audiences: ['shop'] }]), ['0/issuer'])
  t.deepEqual(fieldsOf(standaloneErrors(revisionOf(documentOf(unbound)))), ['0/audiences', '0/issuer'])
})

test('values, claims in their place, an explicit star and the application’s own key are accepted', (t) => {
  for (const provider of [
    { ...unbound, issuer, audiences: ['shop'] },
    { ...unbound, issuer, claims: [{ name: 'client_id', values: ['shop'] }] },
    { ...unbound, issuer: '*', audiences: ['*'] },
    { name: 'p', secret: 'x'.repeat(32) },
  ])
    t.deepEqual(fieldsOf(warningsOf(revisionOf(documentOf(provider)))), [])
})

test('a stored provider only warns, also after a rename, but excuses no copy, other URL or removed value', (t) => {
  const stored = { ...unbound, issuer }
  t.deepEqual(fieldsOf(warningsOf(revisionOf(documentOf(stored)))), ['0/audiences'])
  t.deepEqual(refused([{ ...stored, clockSkew: '1s' }], [stored]), [])
  t.deepEqual(refused([{ ...stored, name: 'renamed' }], [stored]), [])
  t.deepEqual(refused([stored, { ...stored, name: 'copy' }], [stored]), ['1/audiences'])
  t.deepEqual(refused([{ ...stored, jwksUrl: 'https://other.example/keys' }], [stored]), ['0/audiences'])
  t.deepEqual(refused([unbound], [stored]), ['0/issuer'])
})
