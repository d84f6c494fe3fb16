/** Finds what makes a grant invalid, and which parts of a stored one have no effect. */
import { grantMessages } from '../../../../messages/en/grants.ts'
import type { Message } from '../../../../messages/message.ts'
import { namesOfSite, poolRights, poolsOfSites, scopeOf, usageOf } from '../../../changes/authorization/grant-scope.ts'
import type { Problem } from '../../../config/schema/document.ts'
import { tokenNameOf } from '../../../state/accounts/grants.ts'
import type { ClusterState } from '../../../state/machine/state.ts'
import type { Grant, GrantContent } from '../../../state/types.ts'
import { fieldProblem } from '../../contract/coded.ts'

const maxWarnings = 20

function eachOf(
  grant: GrantContent,
  key: Exclude<keyof GrantContent, 'name'>,
  check: (name: string) => Message | false,
): Problem[] {
  return grant[key].flatMap((name, at) => problemIf(`/${key}/${at}`, check(name)))
}

const problemIf = (field: string, message: Message | false): Problem[] =>
  message === false ? [] : [fieldProblem(field, message)]
const isPoolRight = (name: string): boolean => poolRights.some((right) => right === name)

/** A site that has been removed may stay in its grant, so that it does not delay the removal of a holder. */
export function grantProblems(grant: GrantContent, state: ClusterState): Problem[] {
  const document = state.active.expanded
  const { sites, pools, rights } = grant
  const stored = state.grants.find(({ name }) => name === grant.name)
  const isSite = (name: string): boolean =>
    usageOf(state.active).sites.has(name) || stored?.sites.includes(name) === true
  const tokens = new Set(state.apiTokens.map(tokenNameOf))
  return [
    ...problemIf('/sites', sites.length + pools.length === 0 && grantMessages.needsObject()),
    ...eachOf(
      grant,
      'rights',
      (right) => sites.length === 0 && !isPoolRight(right) && grantMessages.needsSite({ right }),
    ),
    ...problemIf('/pools', pools.length > 0 && !rights.some(isPoolRight) && grantMessages.poolsUnused()),
    ...eachOf(grant, 'sites', (name) => !isSite(name) && grantMessages.unknownSite({ name })),
    ...eachOf(grant, 'pools', (name) => {
      const pool = document.pools.find((one) => one.name === name)
      if (pool === undefined) return grantMessages.unknownPool({ name })
      return pool.managedBy !== undefined && grantMessages.managedPool({ name })
    }),
    ...eachOf(grant, 'users', (name) => state.user(name) === undefined && grantMessages.unknownUser({ name })),
    ...eachOf(grant, 'tokens', (name) => !tokens.has(name) && grantMessages.unknownToken({ name })),
  ]
}

export const grantWarnings = (grant: Grant, state: ClusterState): Problem[] =>
  [...holderWarnings(grant, state), ...objectWarnings(grant, state)].slice(0, maxWarnings)

function holderWarnings(grant: Grant, state: ClusterState): Problem[] {
  const { users, groups, tokens, rights } = grant
  const { directory } = state.document
  const hasNoSource = state.provider === undefined && directory === undefined
  const needsDn = state.provider === undefined && directory?.ldap !== undefined
  return [
    ...problemIf('/users', users.length + groups.length + tokens.length === 0 && grantMessages.nobody()),
    ...eachOf(grant, 'users', (name) => state.user(name)?.role !== 'viewer' && grantMessages.notAViewer({ name })),
    ...problemIf('/groups', groups.length > 0 && hasNoSource && grantMessages.noGroupSource()),
    ...eachOf(grant, 'groups', (name) => needsDn && !name.includes('=') && grantMessages.notADn({ name })),
    ...eachOf(grant, 'tokens', (name) => {
      const token = state.apiTokens.find((one) => tokenNameOf(one) === name)
      if (token?.role !== 'viewer') return grantMessages.notAViewer({ name })
      const hasTopics = rights.every((right) => token.topics.includes(right === 'purge' ? 'cache' : 'configuration'))
      return (token.readOnly || (token.topics.length > 0 && !hasTopics)) && grantMessages.limitedToken({ name })
    }),
  ]
}

function objectWarnings(grant: Grant, { active }: ClusterState): Problem[] {
  const { sites, rights, removedPools } = grant
  const covered = scopeOf([grant], 'members', active).pools
  const names = new Set(sites.flatMap((site) => namesOfSite(active.expanded, site)))
  const shared = rights.includes('members') ? poolsOfSites(sites, active).filter((pool) => !covered.has(pool)) : []
  return [
    ...removedPools.map((pool) => fieldProblem('/pools', grantMessages.removedPool({ pool }))),
    ...eachOf(grant, 'sites', (site) => {
      const routes = usageOf(active).sites.get(site)
      if (routes === undefined) return grantMessages.unknownSite({ name: site })
      const others = [...new Set(routes.flatMap(({ hosts }) => hosts))].filter((host) => !names.has(host))
      const isAffected = others.length > 0 && rights.some((right) => right !== 'purge')
      return isAffected && grantMessages.sharedRoute({ site, others: others.slice(0, 5) })
    }),
    ...shared.map((pool) => fieldProblem('/pools', grantMessages.sharedPool({ pool }))),
  ]
}
