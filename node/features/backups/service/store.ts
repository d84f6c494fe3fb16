/** What a destination of backups can do, and how a schedule's files are named. Pure. */

/** Names have no directory part. */
export interface Store {
  /** The name appears only when the file is complete. An interrupted upload may leave `NAME.HEX.part`. */
  put(name: string, content: Buffer): Promise<void>
  list(prefix: string): Promise<string[]>
  remove(names: readonly string[]): Promise<void>
}

/** A schedule's name has no underscore, so no prefix begins with another, or matches a manual backup. */
export const prefixOf = (clusterId: string, schedule: string): string => `haechi-${clusterId.slice(0, 8)}_${schedule}_`
