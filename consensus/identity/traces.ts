/** Recognizes a data directory that has belonged to a cluster, even if identity.json is gone. */
import { existsSync, readdirSync } from 'node:fs'

const trace: RegExp = /^(log(\..+)?|spare|(ca|node)\.(pem|key)|(members|repair)\.json)$/

/** The names of the logs, keys and member lists in `directory`. A new cluster would overwrite or hide them. */
export function clusterTraces(directory: string): string[] {
  return existsSync(directory) ? readdirSync(directory).filter((name) => trace.test(name)) : []
}
