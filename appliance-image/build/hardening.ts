/** Checks that built addons have the protections that `node/base/native/compile.cjs` asks for. */
import { run } from './programs.ts'

/** Some functions that FORTIFY replaces. A library that calls none of them shows no trace of it. */
const fortifiable = / UND (snprintf|fprintf)\b/
const fortified = / UND __\w+_chk\b/

/** The protections that a shared library lacks. */
export async function missingProtections(path: string): Promise<string[]> {
  const text = await run('readelf', ['--wide', '--program-headers', '--dynamic', '--dyn-syms', path])
  const protections: Readonly<Record<string, boolean>> = {
    'stack protector': text.includes('__stack_chk_fail'),
    FORTIFY: fortified.test(text) || !fortifiable.test(text),
    'full RELRO': text.includes('GNU_RELRO') && text.includes('BIND_NOW'),
    'non-executable stack': /GNU_STACK.* RW /.test(text),
  }
  return Object.keys(protections).filter((name) => !protections[name])
}
