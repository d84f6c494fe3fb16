/** Validation of scripts. */
import test from 'ava'
import { submissionSteps } from '../../config/submission/submission.ts'
import { validateDocument } from '../../config/validate.ts'
import { scriptRules } from './rules.ts'
import { revisionOf } from '../../config/testing/revisions.ts'

const valid = 'export function onRequest(request: ProxyRequest): void {}'

function validate(source: string, listener: object = {}): ReturnType<typeof validateDocument> {
  return validateDocument({
    haechi: 1,
    scripts: [{ name: 'main', source }],
    pools: [{ name: 'shop', members: [{ name: 'a', address: '127.0.0.1', port: 81 }] }],
    listeners: [{ name: 'web', address: '127.0.0.1', port: 80, pool: 'shop', scripts: ['main'], ...listener }],
  })
}

function syntaxError(source: string): string {
  const result = validate(source)
  if (!result.ok) throw new Error('a stored document must stay valid whatever its scripts contain')
  return scriptRules.submissionErrors!(result.document)[0]?.message ?? ''
}

test('a syntax error is refused at submission, with line and column', (t) => {
  t.regex(syntaxError(`${valid}\n\tlet 한 = ;`), /^line 2, column 10: Expression expected/)
  t.regex(syntaxError(`${valid}\nenum A {}`), /^line 2, column 1: .*enum/)
  t.regex(syntaxError(`${valid}\nlet a = /(/`), /^line 2, column 9: Invalid regular expression/)
  t.regex(syntaxError(`${valid}\nimport a from 'b'`), /^line 2, column 1: .*cannot import/)
  t.regex(syntaxError('function onRequest() {}'), /must export/)
})

test('bug: a deeply nested script does not break the parser for later scripts', (t) => {
  t.regex(syntaxError('('.repeat(30_000)), /nested too deeply/)
  t.is(syntaxError(valid), '')
})

test('a script that is unknown, listed twice or could never run is refused', (t) => {
  const fields = (listener: object): string[] => {
    const result = validate(valid, listener)
    return result.ok ? [] : result.problems.map(({ field }) => field)
  }
  t.deepEqual(fields({ scripts: ['other', 'main', 'main'] }), ['/listeners/0/scripts/0', '/listeners/0/scripts/2'])
  t.deepEqual(fields({ protocol: 'tcp' }), ['/listeners/0/scripts'])
  t.deepEqual(fields({ routes: [{ name: 'a', respond: { status: 403 }, scripts: ['main'] }] }), [
    '/listeners/0/routes/0/scripts',
  ])
})

test('a pool or map that a script names and that does not exist gets a warning', (t) => {
  const result = validate(`r.usePool('shop'); r.usePool('eu-' + a); r.fetch("gone", '/'); haechi.lookup('old', a)`)
  t.deepEqual(result.ok && scriptRules.warnings!(result.document).map(({ message }) => message), [
    'the script uses pool "gone", which does not exist',
    'the script uses map "old", which does not exist',
  ])
})

test('scripts are checked ahead, one in each step, and their errors are still reported', (t) => {
  const sources = [valid, 'let a = ;', `${valid} // other`]
  const result = validateDocument({ haechi: 1, scripts: sources.map((source, i) => ({ name: `s${i}`, source })) })
  if (!result.ok) throw new Error(result.problems[0]?.message)
  t.is([...submissionSteps(revisionOf(result.document))].length, sources.length)
  t.like(scriptRules.submissionErrors!(result.document), [{ field: '/scripts/1/source' }])
})
