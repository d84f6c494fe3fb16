/** The notes of an import as the CLI and the console show them: by consequence, and each cause once. */
import type { Message } from '../message.ts'
import { consequenceOfMessage, consequences, type Consequence } from './consequences.ts'

export interface ReportedNote {
  readonly kind: 'skipped' | 'differs' | 'needless'
  readonly line: number
  readonly text: string
  readonly why: string
  readonly whyCoded?: Message
  readonly file?: string
  readonly blocks?: boolean
}

export interface ReportEntry {
  readonly consequence: Consequence
  /** The first of the notes with this cause. */
  readonly note: ReportedNote
  readonly count: number
  /** Line numbers, such as `a.conf:4,7-9 b.conf:2`. */
  readonly places: string
  /** The first line, and the keywords of the other lines where they differ. */
  readonly directives: string
}

/** Whether the entry has a line of its own in the default report. */
export const needsReview = ({ consequence }: ReportEntry): boolean =>
  consequence !== 'general' && consequence !== 'minor'

/** The key of an entry's label: its consequence if that is a specific one, otherwise the kind of its note. */
export const labelOf = ({ consequence, note }: ReportEntry) =>
  consequence === 'other' || consequence === 'general' || consequence === 'minor' ? note.kind : consequence

function consequenceOf({ blocks, kind, whyCoded }: ReportedNote): Consequence {
  if (blocks === true) return 'refuses'
  return kind === 'needless' ? 'minor' : consequenceOfMessage(whyCoded)
}

function rangesOf(notes: readonly ReportedNote[]): string {
  const lines = [...new Set(notes.map(({ line }) => line))].sort((a, b) => a - b)
  const starts = lines.filter((line, i) => lines[i - 1] !== line - 1)
  const ends = lines.filter((line, i) => lines[i + 1] !== line + 1)
  return starts.map((start, i) => (start === ends[i] ? start : `${start}-${ends[i]}`)).join(',')
}

function entryOf(notes: readonly ReportedNote[], mainFile: string | undefined): ReportEntry {
  const note = notes[0]!
  const places = [...Map.groupBy(notes, ({ file }) => file ?? mainFile)]
    .map(([file, own]) => (file === undefined ? rangesOf(own) : `${file}:${rangesOf(own)}`))
    .join(' ')
  const [, ...keywords] = new Set(notes.map(({ text }) => text.split(/\s/, 1)[0]))
  const directives = [note.text.replace(/\s+/g, ' '), ...keywords].join(', ')
  return { consequence: consequenceOf(note), note, count: notes.length, places, directives }
}

/** The worst consequence first. @param mainFile the name for the lines of the imported file itself */
export function reportOf(notes: readonly ReportedNote[], mainFile?: string): ReportEntry[] {
  const rank = ({ note, consequence }: ReportEntry): number => (note.blocks ? -1 : consequences.indexOf(consequence))
  return [...Map.groupBy(notes, ({ kind, blocks, why }) => `${kind} ${blocks} ${why}`).values()]
    .map((same) => entryOf(same, mainFile))
    .sort((a, b) => rank(a) - rank(b))
}
