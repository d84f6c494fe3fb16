/** Edits of scripts in the draft, and the places that use a script. Pure. */
import type { AnyDocument, ConfigurationDocument, ExpandedDocument, Listener } from '../../../api/contract/types.ts'
import { withOptional } from '../../../../webui/src/draft/model/operations.ts'
import { changeSiteParts, siteUsers } from '../../../../webui/src/draft/model/sites.ts'

type Script = NonNullable<ConfigurationDocument['scripts']>[number]

export function withScripts(document: AnyDocument, change: (scripts: Script[]) => Script[]): AnyDocument {
  const scripts = change(document.scripts ?? [])
  return withOptional(document, 'scripts', scripts.length === 0 ? undefined : scripts)
}

export const changeScript = (document: AnyDocument, name: string, fields: Partial<Script>) =>
  withScripts(document, (scripts) => scripts.map((one) => (one.name === name ? { ...one, ...fields } : one)))

export const usesScript = (listener: Listener, name: string): boolean =>
  [listener, ...listener.routes].some(({ scripts }) => scripts?.includes(name) === true)

const maxUsersShown = 5

/** The first listeners, routes and sites that run the script, as text; empty: none. */
export function usersOf(document: ExpandedDocument, name: string): string {
  const users = document.listeners.flatMap((listener) =>
    [listener, ...listener.routes]
      .filter(({ scripts }) => scripts?.includes(name) === true)
      .map((owner) => (owner === listener ? listener.name : `${listener.name}/${owner.name}`)),
  )
  users.push(...siteUsers(document, ({ scripts }) => scripts?.includes(name) === true))
  const more = users.length - maxUsersShown
  return users.slice(0, maxUsersShown).join(', ') + (more > 0 ? ` (+${more})` : '')
}

export function renameScript(document: AnyDocument, from: string, to: string): AnyDocument {
  const renamed = <Owner extends { scripts?: string[] }>(owner: Owner): Owner =>
    owner.scripts?.includes(from) === true
      ? { ...owner, scripts: owner.scripts.map((name) => (name === from ? to : name)) }
      : owner
  const listeners = document.listeners.map((listener) =>
    usesScript(listener, from) ? { ...renamed(listener), routes: listener.routes.map(renamed) } : listener,
  )
  return changeScript(changeSiteParts({ ...document, listeners }, renamed), from, { name: to })
}
