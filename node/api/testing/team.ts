/** A cluster with several sites, and a team whose token has all rights on `shop.test` and on the pool `jobs`. */
import type { ConfigurationDocument } from '../../config/schema/document.ts'
import { allRights } from '../../state/accounts/grants.ts'
import { commandLevel } from '../../state/level.ts'
import type { ApiTokenMade } from '../contract/types.ts'
import { call, listener, pool, type World } from './api.ts'

export type Edit = (document: ConfigurationDocument) => unknown

const split = (name: string) => [name, `${name}-next`].map((one) => ({ pool: one, weight: 50 }))
const routes = [
  { name: 'shop-images', hosts: ['shop.test'], paths: ['/images'], pool: 'images' },
  { name: 'blog-images', hosts: ['blog.test'], paths: ['/images'], pool: 'images' },
  { name: 'shop', hosts: ['shop.test'], pools: split('shop') },
  { name: 'blog', hosts: ['blog.test'], pools: split('blog') },
]
const document = {
  pools: ['shop', 'shop-next', 'blog', 'blog-next', 'images', 'web', 'jobs'].map((name) => ({ ...pool, name })),
  listeners: [{ ...listener, routes }],
}

const teamGrant = { rights: allRights, sites: ['shop.test'], pools: ['jobs'], tokens: ['anna/team'] }
export const poolIn = ({ pools }: ConfigurationDocument, name: string) => pools.find((one) => one.name === name)!
export const routeIn = ({ listeners }: ConfigurationDocument, name: string) =>
  listeners[0]!.routes.find((one) => one.name === name)!
export const raiseWeight =
  (name: string): Edit =>
  (next) =>
    poolIn(next, name).members[0]!.weight++
export const shiftCanary =
  (name: string): Edit =>
  (next) =>
    routeIn(next, name).pools![1]!.weight++

export async function prepareTeam({ api, node, token }: World, level = commandLevel) {
  const edited = (edit: Edit): ConfigurationDocument => {
    const next = JSON.parse(JSON.stringify(node.state().document)) as ConfigurationDocument
    edit(next)
    return next
  }
  const callerOf = (bearer: string) => {
    const send = (method: string, path: string, body?: unknown, headers: Record<string, string> = {}) =>
      call(api, method, path, {
        body,
        token: bearer,
        headers: { 'if-match': `"${node.state().revision}"`, ...headers },
      })
    const change = (edit: Edit, query = '') => send('PUT', `/config?${query}`, edited(edit))
    return { bearer, send, change, weigh: async (name: string) => (await change(raiseWeight(name))).status }
  }
  const admin = callerOf(await token('administrator'))
  const newToken = async (name: string, more: object = {}) => {
    const made = (await admin.send('POST', '/tokens', { name, role: 'viewer', ...more })).body as ApiTokenMade
    return { id: made.id, ...callerOf(made.token) }
  }
  const grant = (fields: object = {}) => admin.send('PUT', '/grants/shop', { ...teamGrant, ...fields })
  const support = ['n1', 'n2', 'w'].map((id) => ({ id, commandLevel, version: '' }))
  await node.submit({ kind: 'raise-level', actor: { name: 'system', from: '', node: 'n1' }, to: level, support })
  await admin.send('PUT', '/config', document)
  const team = await newToken('team')
  await grant()
  return { admin, team, grant, newToken, callerOf, edited, state: node.state() }
}
