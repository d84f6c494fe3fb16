/** generation.json: how much of the previous history the operator knew about when choosing this generation. */
import { join } from 'node:path'
import { readPlainFile, replaceFile } from '../storage/durable-file.ts'

const file = 'generation.json'

/** `reviewedIndex`: the last entry of the previous history that was kept, or whose loss the operator accepted. */
export async function writeReviewedIndex(directory: string, generation: number, reviewedIndex: number): Promise<void> {
  await replaceFile(directory, file, `${JSON.stringify({ generation, reviewedIndex })}\n`)
}

/** Undefined if unknown, for example on a member that joined after the recovery. */
export function readReviewedIndex(directory: string, generation: number): number | undefined {
  try {
    const stored = JSON.parse(readPlainFile(join(directory, file))) as Record<string, unknown>
    return stored['generation'] === generation && typeof stored['reviewedIndex'] === 'number'
      ? stored['reviewedIndex']
      : undefined
  } catch {
    return undefined
  }
}
