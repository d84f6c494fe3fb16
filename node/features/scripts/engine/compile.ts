/** Turns a script's TypeScript into JavaScript with the same lines and columns, and checks it without running it. */
import { stripTypeScriptTypes } from 'node:module'
import { compileFunction } from 'node:vm'
import { BoundedMap } from '../../../../libc/bounded-map.ts'
import { scriptLimits } from '../limits.ts'
import type { ScriptFailure } from './host.ts'
import { bytecodeOf, failureOf, printable } from './quickjs.ts'
import { stripTypes, type ParseError } from './strip-types.ts'

export const tooComplex: ScriptFailure = { cause: 'the script is nested too deeply to parse', line: 1, column: 1 }

/** Room for the scripts of two documents. Every validation asks for all of them. */
const maxCached = 2 * scriptLimits.scripts
const cache = new BoundedMap<string, string | ScriptFailure>(maxCached)

function remember(source: string, result: string | ScriptFailure): string | ScriptFailure {
  cache.delete(source)
  if (result !== tooComplex) cache.set(source, result)
  return result
}

/** For any text. */
export function compileScript(source: string): string | ScriptFailure {
  return remember(source, cache.get(source) ?? compile(source))
}

/** For a script that has passed validation. It has no timeout, so a busy node gets the same result as the others. */
export function compileAccepted(source: string): string | ScriptFailure {
  try {
    return remember(source, cache.get(source) ?? stripTypeScriptTypes(source))
  } catch (error) {
    return located(error as Error, source)
  }
}

function compile(source: string): string | ScriptFailure {
  const code = stripTypes(source)
  if (code === undefined) return tooComplex
  if (typeof code === 'string') return checkModule(code) ?? code
  // The column is read from a drawing, in which tabs and wide characters take more than one position.
  const narrow = stripTypes(source.replaceAll('\t', ' ').replaceAll(/[\u1100-\uffff]/g, 'x'))
  if (narrow === undefined) return tooComplex
  return located(typeof narrow === 'object' && narrow.message === code.message ? narrow : code, source)
}

function checkModule(code: string): ScriptFailure | undefined {
  try {
    bytecodeOf(code, 'script.ts')
  } catch (error) {
    const failure = failureOf(error)
    if (failure.line > 1 || failure.column > 1) return failure
    if (!failure.cause.includes('could not load module')) return errorOfV8(code) ?? { ...failure, line: 1, column: 1 }
    const line = code.split('\n').findIndex((text) => /^\s*(import\b|export\b.*\bfrom\b)/.test(text)) + 1
    return { cause: 'a script cannot import modules', line: line || 1, column: 1 }
  }
  if (/\bexport\s*((async\s+)?function\s+|(const|let|var)\s+|\{[^{}]*)\bon(Request|Response)\b/.test(code))
    return undefined
  return { cause: 'the script must export onRequest or onResponse', line: 1, column: 1 }
}

/** QuickJS gives no position for an invalid regular expression. The compiled function is never called. */
function errorOfV8(code: string): ScriptFailure | undefined {
  try {
    compileFunction(code.replaceAll(/\bexport\b/g, '      '))
    return undefined
  } catch (error) {
    return located(error as Error, code)
  }
}

/** Node begins the stack of a syntax error with the line number, the line, and carets below it. */
function located({ message, stack = '' }: ParseError, source: string): ScriptFailure {
  const line = Number(/^:(\d+)/.exec(stack)?.[1] ?? 1)
  const before = /^([ \t]*)\^+$/m.exec(stack)?.[1] ?? source.split('\n')[line - 1] ?? ''
  return { cause: printable(message, 200), line, column: before.length + 1 }
}
