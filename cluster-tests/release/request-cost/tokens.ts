/**
 * Turns V8's block counts into the source tokens that one request executes. Unlike CPU time, allocations or machine
 * instructions, this depends neither on the machine's load nor on what V8 has optimized.
 */
import { readFileSync } from 'node:fs'
import type { Profiler } from 'node:inspector'
import { stripTypeScriptTypes } from 'node:module'
import { relative } from 'node:path'
import { fileURLToPath } from 'node:url'

/** A comment, or else a token: a string, a name or number, or an operator. Brackets and separators do no work. */
const commentOrToken = /\/\/.*|\/\*[^]*?\*\/|('(?:\\.|[^'\\\n])*'|[\w$#]+|[-+*%<>=!&|^~?]+|[/[])/g

/**
 * A block's count per request is rounded. That drops the work of timers, of which a busy machine does more per request.
 * @param root the checkout; scripts outside it, such as those of Node.js, do not count
 * @returns the tokens of each function that has any, by `FILE FUNCTION`
 */
export function tokensPerRequest(
  scripts: readonly Profiler.ScriptCoverage[],
  requests: number,
  root: string,
): Map<string, number> {
  const tokens = new Map<string, number>()
  for (const { url, functions } of scripts) {
    if (!url.startsWith('file:')) continue
    const path = fileURLToPath(url)
    const blocks = functions
      .flatMap(({ functionName, ranges }) =>
        ranges.map((range) => ({ ...range, functionName, runs: Math.round(range.count / requests) })),
      )
      .toSorted((a, b) => a.endOffset - a.startOffset - (b.endOffset - b.startOffset))
    if (!path.startsWith(root) || blocks.every(({ runs }) => runs === 0)) continue
    const source = readFileSync(path, 'utf8')
    // Types become spaces, so the offsets stay valid.
    const code = path.endsWith('.ts') ? stripTypeScriptTypes(source) : source
    for (const { 1: token, index } of code.matchAll(commentOrToken)) {
      if (token === undefined) continue
      const innermost = blocks.find(({ startOffset, endOffset }) => startOffset <= index && index < endOffset)
      if (innermost === undefined || innermost.runs === 0) continue
      const name = `${relative(root, path)} ${innermost.functionName}`
      tokens.set(name, (tokens.get(name) ?? 0) + innermost.runs)
    }
  }
  return tokens
}
