import { mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { pathToFileURL } from 'node:url'
import test from 'ava'
import { tokensPerRequest } from './tokens.ts'

test('a token counts as often as its innermost block runs; types, comments and rare blocks do not count', (t) => {
  const root = mkdtempSync(join(tmpdir(), 'haechi-tokens-'))
  t.teardown(() => rmSync(root, { recursive: true }))
  const [loop, rare] = ['{ a += 1 }', "{ log('rare') }"]
  const source = `function f(a: number) { /* a comment */ while (a) ${loop} if (a) ${rare} }`
  writeFileSync(join(root, 'f.ts'), source)
  const range = (text, count) => ({
    startOffset: source.indexOf(text),
    endOffset: source.indexOf(text) + text.length,
    count,
  })
  const functions = [{ functionName: 'f', ranges: [range(source, 1003), range(loop, 10_000), range(rare, 400)] }]
  const scripts = [pathToFileURL(join(root, 'f.ts')).href, 'node:timers'].map((url) => ({ url, functions }))
  t.deepEqual(tokensPerRequest(scripts, 1000, root), new Map([['f.ts f', 7 + 10 * 3]]))
})
