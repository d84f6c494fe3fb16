// Preloaded into a node. The control process and the data plane each listen on HEAP_PROBE_DIRECTORY/PID.probe for one
// command: `heaps` returns the used heap of each thread in bytes, `end NAME` terminates a thread, and `snapshot PREFIX`
// writes a heap snapshot of each thread. Only a snapshot causes a garbage collection.
'use strict'

const { rmSync } = require('node:fs')
const { writeFile } = require('node:fs/promises')
const { createServer } = require('node:net')
const { join } = require('node:path')
const v8 = require('node:v8')
const { isMainThread } = require('node:worker_threads')

const threads = new Set([{ ...v8, threadName: 'main' }])

const commands = {
  async heaps() {
    const heaps = {}
    for (const thread of threads) {
      const name = thread.threadName
      try {
        heaps[name] = (await thread.getHeapStatistics()).used_heap_size
      } catch {
        // The thread has just ended.
      }
    }
    return heaps
  },
  end: (name) => [...threads].find(({ threadName }) => threadName === name).terminate(),
  async snapshot(prefix) {
    for (const thread of threads)
      await writeFile(`${prefix}-${thread.threadName}.heapsnapshot`, await thread.getHeapSnapshot())
  },
}

if (isMainThread && /\/node\/(?:main|heart-process)\.[jt]s$/.test(process.argv[1] ?? '')) {
  process.on('worker', (worker) => threads.add(worker.once('exit', () => threads.delete(worker))))
  const path = join(process.env.HEAP_PROBE_DIRECTORY, `${process.pid}.probe`)
  // The control process can replace itself, and keeps its id.
  rmSync(path, { force: true })
  createServer((socket) =>
    socket.once('data', (data) => {
      const [, command, argument] = /^(\w+) ?(.*)/.exec(data.toString())
      Promise.resolve(commands[command](argument)).then(
        (result) => socket.end(JSON.stringify(result ?? null)),
        () => socket.destroy(),
      )
    }),
  )
    .listen(path)
    .unref()
}
