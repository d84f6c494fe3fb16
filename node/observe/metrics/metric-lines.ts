/**
 * Lines of the Prometheus text format. A page can have 400,000 of them, and its cost grows with the number of strings
 * that are concatenated. So the parts that repeat are built once, with `join`, whose result is a flat string. Pure.
 */
export type Labels = Readonly<Record<string, string>>

/** A label, and the values that it has in each row. */
export interface Split {
  readonly label: string
  readonly variants: readonly string[]
}

export interface HistogramSeries {
  /** Cumulative counts for each bound, and then the total. */
  readonly buckets: readonly number[]
  readonly sumSeconds: number
}

/** Returns the lines of one row. `labels` comes from `labelText`. */
type Format<Value> = (labels: string, value: Value) => string

/** The label text of each row of a list, shared by the list's families. */
export class RowLabels<Row> {
  readonly #labelsOf: (row: Row) => Labels
  readonly #rows: Row[] = []
  readonly #texts: string[] = []

  constructor(labelsOf: (row: Row) => Labels) {
    this.#labelsOf = labelsOf
  }

  textOf(row: Row, at: number): string {
    // The list may change between two families.
    if (this.#rows[at] === row) return this.#texts[at]!
    this.#rows[at] = row
    return (this.#texts[at] = labelText(this.#labelsOf(row)))
  }
}

/** The end of a line: a fixed text, then the value. Those with the values 0 to 255 are cached. */
class LineEnds {
  readonly #text: string
  readonly #cached: (string | undefined)[] = []

  constructor(text: string) {
    this.#text = text
  }

  of(value: number): string {
    const small = value & 255
    if (small !== value) return `${this.#text}${number(value)}\n`
    return (this.#cached[small] ??= [this.#text, small, '\n'].join(''))
  }
}

export function familyHead(type: string, name: string, help: string): string {
  return `# HELP ${name} ${help.replaceAll('\\', '\\\\').replaceAll('\n', '\\n')}\n# TYPE ${name} ${type}\n`
}

export function plainLine(name: string): Format<number> {
  const start = [name, '{'].join('')
  const ends = new LineEnds('} ')
  return (labels, value) => (labels === '' ? `${name} ${number(value)}\n` : start + labels + ends.of(value))
}

export function splitLines(name: string, { label, variants }: Split): Format<readonly number[]> {
  const start = [name, '{'].join('')
  const ends = variants.map((variant) => new LineEnds(`${labelText({ [label]: variant })}} `))
  const parts = ['']
  return (labels, values) => {
    for (let at = 0; at < ends.length; at++) parts[at + 1] = ends[at]!.of(values[at]!)
    return parts.join(labels === '' ? start : `${start}${labels},`)
  }
}

export function histogramLines(name: string, bounds: readonly string[]): Format<HistogramSeries> {
  const bucketLines = splitLines(`${name}_bucket`, { label: 'le', variants: [...bounds, '+Inf'] })
  const sumLine = plainLine(`${name}_sum`)
  const countLine = plainLine(`${name}_count`)
  return (labels, { buckets, sumSeconds }) =>
    bucketLines(labels, buckets) + sumLine(labels, sumSeconds) + countLine(labels, buckets.at(-1)!)
}

/** The labels without their braces. */
export function labelText(labels: Labels): string {
  let text = ''
  for (const label in labels) text += `${text === '' ? '' : '",'}${label}="${escapeLabel(labels[label]!)}`
  return text === '' ? '' : [text, '"'].join('')
}

const needsEscape = /["\\\n]/

/** A label value: backslash, double quote and line feed are escaped. */
export function escapeLabel(text: string): string {
  if (!needsEscape.test(text)) return text
  return text.replaceAll('\\', '\\\\').replaceAll('"', '\\"').replaceAll('\n', '\\n')
}

function number(value: number): string {
  if (Number.isNaN(value)) return 'NaN'
  if (!Number.isFinite(value)) return value > 0 ? '+Inf' : '-Inf'
  return String(value)
}
