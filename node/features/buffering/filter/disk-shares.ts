/** Chooses the body file that gives way when the disk is full: one of the client that holds the most. Pure. */

export interface ListedFile {
  readonly worker: number
  /** Its index in that worker's list. */
  readonly slot: number
  /** A hash of the client's name; never 0. */
  readonly client: number
  readonly bytes: number
}

/** What an upload lacks: another file, or space for so many bytes. */
export type Need = 'file' | number

/** @returns undefined: the upload of `client` has to be refused itself */
export function fileToEvict(
  files: readonly ListedFile[],
  client: number,
  need: Need,
  isSilent: (file: ListedFile) => boolean,
): ListedFile | undefined {
  const byClient = Map.groupBy(files, (file) => file.client)
  const useOf = (held: ListedFile[]): number => held.reduce((sum, { bytes }) => sum + (need === 'file' ? 1 : bytes), 0)
  const own = byClient.get(client) ?? []
  let largest = own
  let largestUse = useOf(own) + (need === 'file' ? 1 : need)
  for (const held of byClient.values()) if (useOf(held) > largestUse) [largest, largestUse] = [held, useOf(held)]
  // Otherwise many clients with one stalled upload each could block the disk.
  const silent = files.find((file) => byClient.get(file.client)!.length >= largest.length && isSilent(file))
  if (silent !== undefined || largest === own) return silent
  // The smallest file loses the least work, and the largest frees the most space.
  return largest.toSorted((a, b) => a.bytes - b.bytes).at(need === 'file' ? 0 : -1)
}
