import test from 'ava'
import { alarmsMessages } from '../../../messages/en/alarms.ts'
import { about } from '../../../messages/en/common.ts'
import { remedyOf } from '../../../node/observe/findings/texts.ts'
import { codeSpans } from './code-spans.ts'

const codeOf = (message) => codeSpans(message.text, message).filter((_, at) => at % 2 === 1)

test('the commands and settings of a finding are code', (t) => {
  t.deepEqual(codeOf(remedyOf('guard-bypassable')), ['haechi site exposure', 'haechi site adopt'])
  const detail = alarmsMessages.certificateUnverified({ member: 'a', requests: 'all' })
  t.deepEqual(codeOf(about('shop', detail)), ['tls.authority', 'tls.serverName'])
})

test('backticks in the text of a user or a server stay text', (t) => {
  const message = about('shop', about('check', 'run `rm -r /` now'))
  t.deepEqual(codeSpans(message.text, message), [message.text])
  t.deepEqual(codeSpans('a `b`', undefined), ['a `b`'])
})
