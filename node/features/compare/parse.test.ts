/** The reasons that are given for unread log lines. */
import test from 'ava'
import { parseLine } from './parse.ts'

test('a JSON array or indented JSON is reported with the remedy', (t) => {
  const records = ['/a', '/b'].map((uri) => ({ method: 'GET', uri }))
  const reason = 'JSON must have one complete record per line; convert it with jq -c'
  for (const indent of [0, 2])
    for (const line of JSON.stringify(records, undefined, indent).split('\n'))
      t.deepEqual(parseLine(line), { kind: 'unread', reason }, line)
  t.like(parseLine('[error] disk full'), { reason: 'not a URL or an HTTP access log line' })
})
