/** Detects ended proxy workers from outside, by their threads. */
import { existsSync, readdirSync, readFileSync } from 'node:fs'

/** @returns a function that counts how many of the process's current workers have ended since */
export function watchWorkers(pid: number): () => number {
  const workers = readdirSync(`/proc/${pid}/task`)
    .map((thread) => `/proc/${pid}/task/${thread}/comm`)
    .filter((file) => /^proxy-\d/.test(readFileSync(file, 'utf8')))
  if (workers.length === 0) throw new Error(`process ${pid} has no proxy workers`)
  return () => workers.filter((file) => !existsSync(file)).length
}
