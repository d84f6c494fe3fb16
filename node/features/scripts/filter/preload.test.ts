import { once } from 'node:events'
import { Worker } from 'node:worker_threads'
import test from 'ava'

/** In a new thread, because other test files in this process load the engine. */
const program = `
const { parentPort, workerData } = process.getBuiltinModule('node:worker_threads')
const load = process.getBuiltinModule('node:module').createRequire(workerData.url)
parentPort.postMessage(workerData.routeSettings.map((settings) => {
  load('./scripts.ts').preloadScriptEngine([{ settings: {}, routes: [{ settings }] }])
  return load('../engine/sandbox.ts').isEngineLoaded()
}))`

test('the script engine is preloaded only once a route uses a script', async (t) => {
  const workerData = { url: import.meta.url, routeSettings: [{}, { scripts: ['login'] }] }
  const worker = new Worker(program, { eval: true, workerData })
  t.teardown(() => worker.terminate())
  t.deepEqual(await once(worker, 'message'), [[false, true]])
})
