import test from 'ava'
import { decodePage } from './decoder.ts'

test('bug: a page is decoded as in a browser, with the syllables that CP949 adds to EUC-KR', async (t) => {
  for (const [charset, hex, text] of [
    ['euc-kr', '8c63', '똠'],
    ['MS949', '8c63', '똠'],
    ['iso-8859-1', '80', '€'],
    ['euc-kr', 'efbbbfeab080', '가'],
    ['unknown', 'eab080', '가'],
  ] as const)
    t.is(await decodePage(Buffer.from(hex, 'hex'), charset), text, charset)
})
