/** The application profiles of a rule set: switches in Core Rule Set 3, and plugins in version 4. */
import type { Message } from '../../../../../messages/message.ts'
import { wafMessages } from '../../messages/en.ts'
import { builtInProfiles } from '../../profiles.ts'
import type { CompiledRules } from './compile.ts'

/** Turns a profile on in version 3. Its key also selects the plugin in version 4. */
export const profileAction = (name: string): string => `setvar:'tx.crs_exclusions_${name}=1'`

export const profileOfAction = (actions: string): string | undefined =>
  /^setvar:'tx\.crs_exclusions_(.+)=1'$/.exec(actions)?.[1]

export const profileOfPlugin = (path: string): string | undefined =>
  /^plugins\/([a-z\d-]+)-rule-exclusions(?:-plugin)?-(?:before|after)\.conf$/.exec(path)?.[1]

/** Names the first profile that is in use but not in the rule set. @param exclusions lists from `actionListsOf` */
export function missingProfile({ rules, files }: CompiledRules, exclusions: readonly string[]): Message | undefined {
  const available = new Set([
    ...builtInProfiles.keys(),
    ...[...rules.matchAll(/TX:crs_exclusions_([a-z\d-]+)/g)].map((match) => match[1]!),
    ...files.flatMap(({ path }) => profileOfPlugin(path) ?? []),
  ])
  const name = exclusions.flatMap((actions) => profileOfAction(actions) ?? []).find((one) => !available.has(one))
  if (name === undefined) return undefined
  return wafMessages.profileMissing({ name, available: [...available].join(', ').slice(0, 500) })
}

/** The variable that turns a plugin off if it is 0. */
export const pluginSwitch = (name: string): string => `tx.${name}-rule-exclusions-plugin_enabled`

/** Whether a file of the rule set turns the plugin on or off. Otherwise only the plugin's profile turns it on. */
export const setsPluginSwitch = ({ setup, rules }: CompiledRules, name: string): boolean =>
  (setup + rules).toLowerCase().includes(`${pluginSwitch(name)}=`)

/** Names the first profile that has no effect, because the rule set runs its plugin for every request. */
export function redundantProfile(compiled: CompiledRules, exclusions: readonly string[]): Message | undefined {
  const { setup, rules, files } = compiled
  const name = files
    .flatMap(({ path }) => profileOfPlugin(path) ?? [])
    .filter((one) => exclusions.includes(profileAction(one)))
    .find((one) => setsPluginSwitch(compiled, one) && !(setup + rules).toLowerCase().includes(`${pluginSwitch(one)}=0`))
  return name === undefined ? undefined : wafMessages.pluginAlwaysOn({ name, variable: pluginSwitch(name) })
}
