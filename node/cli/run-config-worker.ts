/** The thread that reads large configuration files for `run-config.ts`, and ends. */
import { parentPort, workerData } from 'node:worker_threads'
import { lowerThisThread } from '../traffic/proxy/worker/thread-priority.ts'
import { readSources } from './core/config-reading.ts'
import type { Source } from './core/config-sources.ts'
import type { ThreadReading } from './run-config.ts'

lowerThisThread()
const read = readSources(workerData as Source[], { cwd: process.cwd(), env: process.env })
const result: ThreadReading = read.ok ? { text: JSON.stringify(read.document) } : { problems: read.problems }
parentPort?.postMessage(result)
