/** Runs sample requests in a short-lived thread, so that no script runs on the main thread or beside real traffic. */
import { parentPort, workerData } from 'node:worker_threads'
import type { ConfigurationDocument } from '../../../config/schema/document.ts'
import { Trial, type TrialWork } from '../trial/trial.ts'
import { Revision } from '../../../config/revision/revision.ts'

const { documentText, code, listener, samples } = workerData as TrialWork
const trial = new Trial(new Revision(JSON.parse(documentText) as ConfigurationDocument), listener, code)
const results = []
for (const sample of samples) results.push(await trial.run(sample))
parentPort!.postMessage(results)
