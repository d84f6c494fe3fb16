/** An exclusion as options of `haechi waf exclude`. */
import type { WafExclusion } from './schema.ts'

/** Clients choose the values, so they are quoted for a shell. */
export function optionsOf(exclusion: WafExclusion): string {
  const options = Object.entries(exclusion).map(([name, value]) => {
    const option = `--${name.replace(/[A-Z]/g, (letter) => `-${letter.toLowerCase()}`)}`
    return value === true ? option : `${option} '${String(value).replaceAll("'", String.raw`'\''`)}'`
  })
  return options.join(' ')
}
