/** A mistake is reported where it is written, and not again at each level that inherits it. Pure. */
import { inheritedFields } from '../inheritance/fields.ts'
import type { Problem } from '../schema/document.ts'
import type { Fields } from '../values/fields.ts'

/** @param problems their fields are those of `stored` */
export function withoutInheritedProblems(stored: object, problems: readonly Problem[]): Problem[] {
  const described = problems.map((problem) => {
    const keys = problem.field.split('/').slice(1)
    const start = keys.findIndex((key) => Object.hasOwn(inheritedFields, key))
    const isWritten = keys.reduce<unknown>((value, key) => (value as Fields | undefined)?.[key], stored) !== undefined
    const mistake = start < 0 ? undefined : JSON.stringify([keys.slice(start), problem.message])
    return { problem, mistake, isWritten }
  })
  const written = new Set(described.flatMap(({ mistake, isWritten }) => (isWritten ? (mistake ?? []) : [])))
  return described
    .filter(({ mistake = '', isWritten }) => isWritten || !written.has(mistake))
    .map(({ problem }) => problem)
}
