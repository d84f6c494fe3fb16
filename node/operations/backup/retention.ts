/** Which backup files retention deletes, for schedules and for `haechi backup --keep`. Pure. */

/** The name of a backup that lacks secrets. Retention never counts such a file as one of those to keep. */
export const incompleteNameOf = (file: string): string => file.replace(/\.backup$/, '.incomplete.backup')

/**
 * Of the files with this prefix: partial uploads, complete backups beyond `keep`, and incomplete ones that are older
 * than all that stay. `current` is complete, and stays even if others have later dates.
 */
export function expiredFiles(names: readonly string[], prefix: string, current: string, keep: number): string[] {
  const own = [...new Set(names)].filter(
    (name) =>
      name !== current &&
      name.startsWith(prefix) &&
      /^\d{4}-\d\d-\d\dT\d{6}Z(\.incomplete)?\.backup(\.[\da-f]{8}\.part)?$/.test(name.slice(prefix.length)),
  )
  const complete = own.filter((name) => name.endsWith('Z.backup')).toSorted()
  const kept = new Set(complete.toReversed().slice(0, keep - 1))
  const oldest = [current, ...kept].toSorted()[0]!
  return own.filter((name) => (name.endsWith('.incomplete.backup') ? name < oldest : !kept.has(name)))
}
