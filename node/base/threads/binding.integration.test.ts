/** Threads that end while they load koffi or declare a function. Each case has a process of its own to abort. */
import { execFile } from 'node:child_process'
import test from 'ava'

const libcUrl = import.meta.resolve('../../../libc/libc.ts')
const hashThreadUrl = import.meta.resolve('../../features/auth/service/hash-thread.ts')

/** Makes `Thread`, `parentPort` and `start(code, options)` available to `code`. */
function script(code: string): string {
  return `
    const { Thread } = await import('${import.meta.resolve('./thread.ts')}')
    const { parentPort } = await import('node:worker_threads')
    const start = (code, options) => new Thread(new URL('data:text/javascript,' + encodeURIComponent(code)), options)
    ${code}`
}

/** Starts `thread`, runs `end` at its first message, and resolves with the process's outcome. */
function outcomeOf(thread: string, end: string): Promise<{ ended: unknown; output: string }> {
  const main = script(`
    const thread = start(${JSON.stringify(script(thread))}, { onMessage: async () => { ${end} }, onError: console.log })`)
  return new Promise((resolve) => {
    execFile(process.execPath, ['--input-type=module', '--eval', main], { env: {} }, (error, stdout, stderr) =>
      resolve({ ended: error?.signal ?? error?.code ?? 0, output: stdout + stderr }),
    )
  })
}

const declaring = `
  const { withKoffi } = await import('${libcUrl}')
  const library = withKoffi((koffi) => koffi.load(null))
  const declare = () => withKoffi(() => { for (let i = 0; i < 100; i++) library.func('int getpid()') })
  declare()
  parentPort.postMessage('declaring')
  for (;;) declare()`

const ends = {
  stop: 'await thread.stop()',
  terminate: 'await thread.terminate()',
  'the limit of finish': "await thread.finish('ignored', 1)",
  'the exit of the process': 'process.exit()',
  'an exit right after stop': 'void thread.stop(); process.exit()',
}

for (const [name, end] of Object.entries(ends)) {
  test.serial(`${name} does not abort the process while a thread declares functions`, async (t) => {
    t.deepEqual(await outcomeOf(declaring, end), { ended: 0, output: '' })
  })
}

test.serial('a thread that declares functions ends safely with its parent thread', async (t) => {
  const parent = (onMessage: string) => `start(${JSON.stringify(script(declaring))}, { onMessage: () => ${onMessage} })`
  t.deepEqual(await outcomeOf(parent("parentPort.postMessage('started')"), ends.stop), { ended: 0, output: '' })
  t.deepEqual(await outcomeOf(parent('process.exit()'), ''), { ended: 0, output: '' })
})

const loaders = {
  'a function of libc': `(await import('${libcUrl}')).libc.getpagesize()`,
  'the password thread': `await import('${hashThreadUrl}')`,
}

for (const [name, load] of Object.entries(loaders)) {
  test.serial(`an exit lets ${name} finish loading koffi`, async (t) => {
    const slowly = `
      const { writeSync } = await import('node:fs')
      const { dlopen } = process
      process.dlopen = (...parameters) => {
        parentPort.postMessage('loading')
        Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, 100)
        dlopen(...parameters)
        writeSync(1, 'loaded')
      }
      ;${load}`
    t.deepEqual(await outcomeOf(slowly, 'process.exit()'), { ended: 0, output: 'loaded' })
  })
}

test.serial('a thread that never finishes binding is still terminated', async (t) => {
  const stuck = `
    const { withKoffi } = await import('${libcUrl}')
    withKoffi(() => {
      parentPort.postMessage('stuck')
      Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0)
    })`
  t.deepEqual(await outcomeOf(stuck, "await thread.stop(); console.log('stopped')"), { ended: 0, output: 'stopped\n' })
})

test.serial('the end of one thread does not keep later threads from binding', async (t) => {
  const later = script(`parentPort.postMessage((await import('${libcUrl}')).libc.getpagesize() > 0)`)
  const end = `await thread.stop(); start(${JSON.stringify(later)}, { onMessage: console.log })`
  t.deepEqual(await outcomeOf(declaring, end), { ended: 0, output: 'true\n' })
})
