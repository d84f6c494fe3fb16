/** Header edits as filters need them. Pure; workers load it. */
import type { HeaderEdits } from '../../../config/schema/base/headers.ts'

/** The header edits of a listener, route, site or path; undefined if there are none. */
export function headerEditsOf(edits: HeaderEdits | undefined): HeaderEdits | undefined {
  if (edits === undefined) return undefined
  if (Object.values(edits).every((list) => list.length === 0)) return undefined
  const { setRequest, setResponse } = edits
  if (![setRequest, setResponse].some((list) => list?.some(({ secret }) => secret !== undefined))) return edits
  return { ...edits, setRequest: setRequest.map(withSecretAsValue), setResponse: setResponse.map(withSecretAsValue) }
}

function withSecretAsValue({ secret, ...header }: HeaderEdits['setResponse'][number]): typeof header {
  return { ...header, value: secret ?? header.value }
}
