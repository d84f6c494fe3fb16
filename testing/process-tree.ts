/** Reads processes and their descendants from /proc. */
import { readdirSync, readFileSync } from 'node:fs'

interface Stat {
  readonly state: string
  readonly parent: number
  readonly startTime: string
}

/** What /proc says of a process, or undefined when there is none. Zombies count as none: they do nothing any more. */
export function processStat(pid: number): Stat | undefined {
  let text: string
  try {
    text = readFileSync(`/proc/${pid}/stat`, 'latin1')
  } catch {
    return undefined
  }
  // The command stands in parentheses and may itself hold spaces and parentheses: count from the last one.
  const fields = text.slice(text.lastIndexOf(')') + 2).split(' ')
  const [state, parent] = fields
  const startTime = fields[19]
  if (state === undefined || parent === undefined || startTime === undefined || state === 'Z' || state === 'X')
    return undefined
  return { state, parent: Number(parent), startTime }
}

/** All living descendants of `root` and itself (when it lives), parents before children. */
export function processTree(root: number): number[] {
  const children = new Map<number, number[]>()
  for (const name of readdirSync('/proc')) {
    const pid = Number(name)
    if (!Number.isInteger(pid)) continue
    const stat = processStat(pid)
    if (stat === undefined) continue
    const list = children.get(stat.parent)
    if (list === undefined) children.set(stat.parent, [pid])
    else list.push(pid)
  }
  const found = processStat(root) === undefined ? [] : [root]
  for (let i = 0; i < found.length; i++) found.push(...(children.get(found[i]!) ?? []))
  return found
}
