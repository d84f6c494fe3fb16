/** Reports the stored secrets that cannot be decrypted. Pure. */
import { type Evidence, type Finding, finding } from './finding.ts'

const maxFindings = 100
/** They usually come from one file, so they form one incident. */
const related = { explains: ['secrets'], dueTo: ['secrets'] }

export function checkSecrets({ unreadableSecrets = [] }: Evidence): Finding[] {
  return unreadableSecrets.slice(0, maxFindings).map((path) => finding('warning', 'secret-unreadable', path, related))
}
