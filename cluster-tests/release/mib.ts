/** The surface of a MIB, read from the text that users load into their monitoring systems. Pure. */
import type { Entry } from './facts.ts'

/** Each definition's OID, syntax, enumeration numbers, index and notification objects. */
export function mibEntries(text: string): Entry[] {
  return text.split('\n\n').flatMap((definition): Entry[] => {
    const [, name, kind, oid] = /^(\w+) (.+)\n[^]*::= \{ (.+) \}$/.exec(definition) ?? []
    if (name === undefined) return []
    const facts = [`:${kind}`, `oid="${oid}"`]
    const [, syntax, labels] = /^ +SYNTAX (.+?)(?: \{ (.+) \})?$/m.exec(definition) ?? []
    if (syntax !== undefined) facts.push(`syntax:${syntax}`)
    for (const label of labels?.split(', ') ?? []) facts.push(`syntax="${label}"`)
    const index = namesIn(definition, 'INDEX')
    if (index.length > 0) facts.push(`index="${index.join(' ')}"`)
    // Receivers read a notification's objects by position, so new ones may only be appended.
    if (kind === 'NOTIFICATION-TYPE')
      facts.push(...namesIn(definition, 'OBJECTS').map((object, at) => `object(${at + 1})="${object}"`))
    return [[`MIB ${name}`, facts]]
  })
}

function namesIn(definition: string, clause: string): string[] {
  return new RegExp(`^ +${clause} \\{([^}]+)\\}`, 'm').exec(definition)?.[1]?.match(/\w+/g) ?? []
}
