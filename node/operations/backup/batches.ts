/** Splits the certificates of a restore that does not fit into one log entry of 16 MiB. Pure. */
import { clusterMessages } from '../../../messages/en/cluster.ts'
import type { Message } from '../../../messages/message.ts'
import { bytesOf, certificateLimitsAt, sizeProblem } from '../../state/certificates.ts'
import type { CertificateContent } from '../../state/types.ts'

/** Leaves room for the users. */
export const maxCommandBytes = 15 * 1024 * 1024
/** Fits beside the largest document. */
const maxBatchBytes = 3 * 1024 * 1024
/** A certificate's name and the names of its fields. */
const overheadBytes = 160

/** The batches to store before the document; none if everything fits into one command. */
export function batchesOf<Entry extends CertificateContent>(
  certificates: readonly Entry[],
  documentBytes: number,
): Entry[][] {
  const sizes = certificates.map((certificate) => bytesOf(certificate) + overheadBytes)
  if (sizes.reduce((sum, size) => sum + size, documentBytes) <= maxCommandBytes) return []
  let offset = 0
  return [...Map.groupBy(certificates, (_, at) => Math.floor((offset += sizes[at]!) / maxBatchBytes)).values()]
}

/** Why the store has no room for the restored certificates. The state machine would notice only in a later batch. */
export function capacityRefusal(
  stored: readonly CertificateContent[],
  restored: readonly CertificateContent[],
  level: number,
): Message | undefined {
  const tooLarge = restored.map((one) => sizeProblem(one, level)).find((problem) => problem !== undefined)
  if (tooLarge !== undefined) return tooLarge
  const limits = certificateLimitsAt(level)
  const sizes = new Map([...stored, ...restored].map((certificate) => [certificate.name, bytesOf(certificate)]))
  if (sizes.size > limits.count) return clusterMessages.tooManyCertificates({ max: limits.count })
  const bytes = [...sizes.values()].reduce((sum, size) => sum + size, 0)
  return bytes > limits.bytes ? clusterMessages.certificatesTooLarge({ bytes, max: limits.bytes }) : undefined
}
