/** An import gives a document that a cluster accepts, also from a source with a redirect loop or a literal `$`. */
import test from 'ava'
import { redirectLoops } from '../changes/redirect-loops/loops.ts'
import { submissionErrors } from '../config/submission/submission.ts'
import { revisionOf } from '../config/testing/revisions.ts'
import { convert } from './import.ts'

const imported = (rule: string) =>
  convert(
    `defaults\n  mode http\nfrontend web\n  bind :80\n  ${rule}\n  default_backend app\nbackend app\n  server a 192.0.2.1:80\n`,
    'haproxy',
  )

test('a redirect that loops in the source is locked and reported', (t) => {
  const { document, notes } = imported('http-request redirect location /app/new if { path_beg /app }')
  t.deepEqual(redirectLoops(revisionOf(document)), [])
  t.regex(JSON.stringify(notes.find(({ blocks }) => blocks)), /in a loop \(http:\/\/\*\/app →/)
})

test('a dollar sign that is literal in the source stays literal', (t) => {
  const { document, yaml } = imported("http-response set-header X-Name '$host'")
  t.deepEqual(submissionErrors(revisionOf(document)), [])
  t.regex(yaml, /variables: false|\$\$host/)
})
