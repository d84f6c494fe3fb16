/** The thread of `import.ts`: reads one input and says what it found. */
import { parentPort, workerData } from 'node:worker_threads'
import { lowerThisThread } from '../proxy/worker/thread-priority.ts'
import { readCertificate, type ReadInput } from './read.ts'

lowerThisThread()
parentPort!.postMessage(await readCertificate(workerData as ReadInput))
