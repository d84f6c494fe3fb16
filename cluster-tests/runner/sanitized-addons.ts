/** Builds the transport's addons with the sanitizers, outside the checkout, and makes tests load them. */
import { execFileSync } from 'node:child_process'
import { mkdirSync, readFileSync, writeFileSync } from 'node:fs'
import { createRequire } from 'node:module'
import { dirname, join, relative } from 'node:path'
import { root } from './paths.ts'

interface Builder {
  readonly sources: readonly string[]
  digest(): string
  build(include: string, output: string, more: readonly string[]): string
}

const require = createRequire(import.meta.url)
const builders = {
  'ring.node': 'node/traffic/proxy/transport/uring/build.cjs',
  'quic.node': 'node/traffic/proxy/transport/quic/build.cjs',
} as const

/** AddressSanitizer does not intercept the functions that FORTIFY calls. */
const flags: readonly string[] = [
  '-fsanitize=address,undefined',
  '-fno-sanitize-recover=all',
  '-fno-omit-frame-pointer',
  '-U_FORTIFY_SOURCE',
  '-O1',
  '-g1',
]

/**
 * Builds the addon into `folder`, from a copy of its sources.
 * @param edit may change each source, whose path is relative to the project's root
 */
export function buildSanitized(
  addon: keyof typeof builders,
  folder: string,
  edit: (file: string, text: string) => string,
): void {
  const original = require(join(root, builders[addon])) as Builder
  for (const source of original.sources) {
    const file = relative(root, source)
    mkdirSync(dirname(join(folder, file)), { recursive: true })
    writeFileSync(join(folder, file), edit(file, readFileSync(source, 'utf8')))
  }
  const fault = (require(join(folder, builders[addon])) as Builder).build(
    join(dirname(dirname(process.execPath)), 'include/node'),
    join(folder, addon),
    // The loader accepts only the digest of the unedited sources.
    [...flags, '-USOURCES', `-DSOURCES="${original.digest()}"`],
  )
  if (fault !== '') throw new Error(`${addon} could not be built: ${fault}`)
}

/** Extends `env`, so that processes load the addons in `folder` and write the sanitizers' reports into `reports`. */
export function withSanitizers(env: NodeJS.ProcessEnv, folder: string, reports: string): NodeJS.ProcessEnv {
  return {
    ...env,
    // First, because `use-bundle.cjs` takes the next module for the entry point.
    NODE_OPTIONS: `--require ${JSON.stringify(join(import.meta.dirname, 'use-addons.cjs'))} ${env['NODE_OPTIONS'] ?? ''}`,
    TEST_ADDONS: folder,
    LD_PRELOAD: execFileSync('cc', ['-print-file-name=libasan.so'], { encoding: 'utf8' }).trim(),
    // Memory that V8 holds until exit is not a leak. Long allocation stacks would slow down all of Node.
    ASAN_OPTIONS: `detect_leaks=0:malloc_context_size=4:quarantine_size_mb=64:log_path=${reports}/address`,
    UBSAN_OPTIONS: `print_stacktrace=1:log_path=${reports}/undefined`,
  }
}
