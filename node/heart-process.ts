/**
 * Entry point of the heart (the control process). `haechi start` parses its arguments and replaces itself with this
 * program. execve keeps the process id, parent and standard streams, drops the CLI's code from memory, and applies the
 * settings that V8 and the allocator read only at startup. See `cluster/control-process/README.md`.
 */
import { flushCompileCache, getCompileCacheDir } from 'node:module'
import { parseArgs } from 'node:util'
import { run } from './cluster/control-process/become-heart.ts'
import { precompile } from './cluster/control-process/precompile.ts'
import { withPriority } from './observe/node-log/journal.ts'

/** The compiler for TypeScript is WebAssembly and 30 MiB. Once loaded it stays. */
function compilerIsLoaded(): boolean {
  const { moduleLoadList } = process as unknown as { readonly moduleLoadList?: readonly string[] }
  return moduleLoadList?.some((name) => name.includes('amaro')) ?? false
}

async function main(): Promise<void> {
  const args = process.argv.slice(2)
  const { values } = parseArgs({
    args,
    options: {
      dir: { type: 'string' },
      listen: { type: 'string' },
      api: { type: 'string' },
      workers: { type: 'string' },
      'stop-on-stdin-end': { type: 'boolean' },
      compiled: { type: 'boolean' },
    },
  })
  const { dir: directory, listen, api, workers } = values
  if (directory === undefined) throw new Error('--dir is missing: haechi start runs this')
  const { runHeart } = await import('./heart.ts')
  const { loadIdentity } = await import('../consensus/identity/identity.ts')
  // Also put the modules that a node's heart loads at startup into the compile cache.
  const { role } = loadIdentity(directory)
  if (role === 'node')
    await Promise.all([
      import('../vip/manager.ts'),
      import('../vip/prepare.ts'),
      import('./cluster/control-process/optional.ts'),
    ])
  const isFirstStart = compilerIsLoaded() && values.compiled !== true
  if (isFirstStart && role === 'node' && getCompileCacheDir() !== undefined)
    precompile(new URL('./main.ts', import.meta.url))
  flushCompileCache()
  // The first start of a version loads the compiler to fill the cache. Restart from the cache to free that memory.
  if (isFirstStart) run(role, process.env, [...args, '--compiled'])
  await runHeart({
    directory,
    ...(listen === undefined ? {} : { listen }),
    ...(api === undefined ? {} : { api }),
    ...(workers === undefined ? {} : { workers: Number(workers) }),
    stopOnStdinEnd: values['stop-on-stdin-end'] === true,
  })
}

if (import.meta.main) {
  main().catch((error: Error) => {
    process.stderr.write(withPriority(`error: the node cannot start: ${error.message}\n`))
    process.exitCode = 1
  })
}
