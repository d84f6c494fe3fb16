// Preloaded into a node. On the data plane's main thread it appends one line to STALL_PROBE_DIRECTORY/PID.stalls for
// each long turn of the event loop: when it ended, its duration, and the thread's CPU time in it, in milliseconds.
// With STALL_PROBE_PROFILE, each SIGUSR2 writes the CPU profile since the previous one.
'use strict'

const { appendFileSync, writeFileSync } = require('node:fs')
const { join } = require('node:path')
const { isMainThread } = require('node:worker_threads')

const everyMs = 10
const reportedFromMs = 15

function cpuMs() {
  const { user, system } = process.threadCpuUsage()
  return (user + system) / 1000
}

function watch(directory) {
  let last
  setInterval(() => {
    const now = { ms: performance.now(), cpuMs: cpuMs() }
    if (last !== undefined && now.ms - last.ms >= reportedFromMs) {
      const line = `${Date.now()} ${Math.round(now.ms - last.ms)} ${Math.round(now.cpuMs - last.cpuMs)}\n`
      appendFileSync(join(directory, `${process.pid}.stalls`), line)
    }
    last = now
  }, everyMs).unref()
}

function profile(directory) {
  const session = new (require('node:inspector').Session)()
  session.connect()
  session.post('Profiler.enable')
  session.post('Profiler.start')
  process.on('SIGUSR2', () => {
    session.post('Profiler.stop', (_error, result) => {
      writeFileSync(join(directory, `${process.pid}-${Date.now()}.cpuprofile`), JSON.stringify(result.profile))
    })
    session.post('Profiler.start')
  })
}

if (isMainThread && /\/node\/main\.[jt]s$/.test(process.argv[1] ?? '')) {
  watch(process.env.STALL_PROBE_DIRECTORY)
  if (process.env.STALL_PROBE_PROFILE) profile(process.env.STALL_PROBE_PROFILE)
}
