/** Changes that conflict only with changes to the same objects. */

/** The header for a change to what was read at `revision`. `isWhole`: the change states all objects of users. */
export const basedOn = (revision: number, isWhole = false): Record<string, string> => ({
  'haechi-base-revision': `${revision}${isWhole ? ';whole' : ''}`,
})

/** The same for a command that edits what it has read. A drain or other state that it sets outlasts files. */
export const editOf = (revision: number): Record<string, string> => ({ ...basedOn(revision), 'haechi-intent': 'edit' })
