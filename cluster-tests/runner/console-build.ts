/** Builds the web console, and tells which test files need that build. */
import { existsSync } from 'node:fs'
import { createRequire } from 'node:module'
import { join } from 'node:path'
import { importsIn } from '../structure/import-graph.ts'
import { root } from './paths.ts'
import { isBatched, matchesAny, sourceOf } from './test-files.ts'

/** Does nothing if the console's sources are as they were at the last build. */
export const buildConsole = (createRequire(import.meta.url)('../../node/cli/bootstrap.cjs') as { buildConsole(): void })
  .buildConsole

/** These tests package the product, which includes the console. */
const packagingTests: readonly string[] = ['appliance-image/**', 'cluster-tests/{image,load,package}/**']
const browserImport: RegExp = /^import (?!type )[^']*'playwright-core'/m

/** Whether a test file packages the product, or loads a module that starts a browser. */
export function usesConsole(file: string): boolean {
  if (isBatched(file)) return false
  if (matchesAny(file, packagingTests)) return true
  const modules = new Set([file])
  for (const module of modules) {
    const text = sourceOf(module)
    if (browserImport.test(text)) return true
    for (const { to, isTypeOnly } of importsIn(module, text))
      if (!isTypeOnly && to.endsWith('.ts') && existsSync(join(root, to))) modules.add(to)
  }
  return false
}
