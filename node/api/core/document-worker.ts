/** The thread that reads one large YAML document for `document.ts`, and ends. */
import { parentPort, workerData } from 'node:worker_threads'
import { parsePart } from '../../config/change/merge.ts'
import { parseYaml } from '../../config/yaml/yaml.ts'
import { lowerThisThread } from '../../proxy/worker/thread-priority.ts'
import type { DocumentWork } from './document.ts'

lowerThisThread()
const { text, part } = workerData as DocumentWork
parentPort?.postMessage(part === undefined ? parseYaml(text) : parsePart(text, part.base, part.prune))
