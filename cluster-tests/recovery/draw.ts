/** Draws what happens to the disks of a cluster, from a seed. Pure. */
import { seededRandom } from '../drills/measure/random.ts'

/** A member, by what it was when the draw began. Elections differ between runs, so a name would not replay. */
export type Role = 'holder' | 'standby' | 'witness'

const logDamage = [
  'logs-deleted',
  'log-truncated',
  'log-overwritten',
  'table-emptied',
  'manifest-deleted',
  'current-deleted',
  'snapshot-overwritten',
  'database-deleted',
] as const
const identityDamage = ['node-key-damaged', 'identity-emptied'] as const
const keyDamage = ['ca-key-damaged', ...identityDamage] as const
export type Damage = (typeof logDamage)[number] | (typeof keyDamage)[number] | 'all-deleted'

export interface Fault {
  readonly role: Role
  readonly kind: Damage | 'reverted' | 'full'
  /** It happens while the member runs. Otherwise the member is off. */
  readonly isLive: boolean
}

export interface Draw {
  readonly seed: number
  readonly number: number
  readonly scenario: string
  readonly layout: 'three' | 'pair'
  /** What follows the hypervisor's snapshot. `anchor`: the witness is off until the holder is the anchor node. */
  readonly event: 'none' | 'anchor' | 'upgrade-finish'
  /** The number of changes between the snapshot and the faults. */
  readonly changes: number
  /** The pause after them. In a long one, the nodes write a snapshot of their state. */
  readonly quietMs: number
  readonly faults: readonly Fault[]
  /** Who restarts: all members, or those with a fault, at once, in turn, or after a clean stop. */
  readonly restart: 'power-cut' | 'together' | 'in-turn' | 'clean-stop'
  /** After a power cut, this member starts only after the operator has tried so many changes without it. */
  readonly late?: { readonly role: Role; readonly changes: number }
  /** The order in which the operator asks the members for advice. */
  readonly asked: readonly Role[]
  /** Whose history the operator keeps after a fork. Undefined: the advised one. */
  readonly kept: Role | undefined
}

export const rolesOf = (layout: Draw['layout']): Role[] =>
  layout === 'pair' ? ['holder', 'standby'] : ['holder', 'standby', 'witness']

export const isKeyDamage = ({ kind }: Fault): boolean => keyDamage.some((damage) => damage === kind)

type Choose = <const T>(choices: readonly T[]) => T
type Scenario = (choose: Choose, layout: Draw['layout']) => Pick<Draw, 'faults'> & Partial<Draw>

const nodes = rolesOf('pair')
const faultsOn = (roles: readonly Role[], kind: Fault['kind'], isLive = false): Fault[] =>
  roles.map((role) => ({ role, kind, isLive }))

function shuffled<T>(choose: Choose, items: readonly T[]): T[] {
  if (items.length === 0) return []
  const first = choose(items)
  const rest = items.filter((item) => item !== first)
  return [first, ...shuffled(choose, rest)]
}

const mixed: Scenario = (choose, layout) => {
  const roles = shuffled(choose, rolesOf(layout))
  const faults = roles.slice(0, choose([1, 2, 2, 3])).map((role): Fault => {
    const keys = role === 'witness' ? identityDamage : keyDamage
    const kind = choose(['reverted', 'reverted', choose(logDamage), choose(logDamage), choose(keys)])
    return { role, kind, isLive: kind !== 'reverted' && choose([true, false, false]) }
  })
  const restart = choose(['power-cut', 'power-cut', 'together', 'in-turn'])
  const isLate = restart === 'power-cut' && layout === 'three' && choose([true, false])
  return { faults, restart, ...(isLate ? { late: { role: choose(roles), changes: choose([0, 2]) } } : {}) }
}

/** Draws take these in turn, so that any ten consecutive ones cover all. */
const scenarios: readonly (readonly [name: string, Scenario])[] = [
  [
    'reverted-majority',
    (choose) => {
      const [intact, ...reverted] = shuffled(choose, rolesOf('three'))
      const late = { role: intact!, changes: choose([0, 1, 3, 8]) }
      return { layout: 'three', faults: faultsOn(reverted, 'reverted'), late }
    },
  ],
  [
    'log-cleanup',
    (choose) => {
      const isLive = choose([true, true, false])
      return { faults: faultsOn(nodes, isLive ? choose(['logs-deleted', 'all-deleted']) : 'logs-deleted', isLive) }
    },
  ],
  [
    'damaged-anchor',
    (choose) => ({
      layout: 'three',
      event: 'anchor',
      faults: faultsOn(['holder'], choose(logDamage)),
      restart: choose(['power-cut', 'together']),
    }),
  ],
  [
    'reverted-peer',
    (choose) => ({
      layout: 'pair',
      faults: faultsOn([choose(['standby', 'standby', 'holder'])], 'reverted'),
      restart: choose(['clean-stop', 'clean-stop', 'power-cut']),
    }),
  ],
  [
    'damaged-file',
    (choose) => ({
      faults: faultsOn([choose(nodes)], choose(['table-emptied', 'manifest-deleted', 'ca-key-damaged'])),
      restart: choose(['power-cut', 'together']),
    }),
  ],
  ['full-disks', (_choose, layout) => ({ faults: faultsOn(rolesOf(layout), 'full', true) })],
  [
    'reverted-upgrade',
    (choose) => ({
      layout: 'three',
      event: 'upgrade-finish',
      faults: faultsOn(shuffled(choose, rolesOf('three')).slice(choose([0, 1])), 'reverted'),
      restart: 'in-turn',
    }),
  ],
  [
    'reverted-beside-holder',
    (choose) => ({
      layout: 'three',
      event: choose(['anchor', 'anchor', 'none']),
      faults: faultsOn(['standby', 'witness'], 'reverted'),
      restart: 'together',
    }),
  ],
  ['mixed', mixed],
  ['mixed', mixed],
]

/** The draw with this number, from 1 on. It does not depend on the other draws. */
export function drawOf(seed: number, number: number): Draw {
  const random = seededRandom(seed ^ Math.imul(number, 0x9e3779b1))
  const choose: Choose = (choices) => choices[Math.floor(random() * choices.length)]!
  const [scenario, drawScenario] = scenarios[(number - 1) % scenarios.length]!
  const layout = choose(['three', 'three', 'pair'])
  const defaults = { layout, event: 'none', changes: choose([1, 3, 8]), restart: 'power-cut' } as const
  const drawn = { seed, number, scenario, ...defaults, ...drawScenario(choose, layout) }
  const asked = shuffled(choose, rolesOf(drawn.layout))
  return { ...drawn, quietMs: choose([0, 2500]), asked, kept: choose([undefined, drawn.late?.role, choose(asked)]) }
}

export function describeDraw({ scenario, layout, event, changes, faults, restart, late }: Draw): string {
  return [
    `${scenario}, ${layout === 'pair' ? 'a pair' : 'three voters'}, changes: ${changes}`,
    ...(event === 'none' ? [] : [`event: ${event}`]),
    faults.map(({ role, kind, isLive }) => `${role} ${kind}${isLive ? ' while running' : ''}`).join(', '),
    `restart: ${restart}`,
    ...(late === undefined ? [] : [`${late.role} starts last, changes without it: ${late.changes}`]),
  ].join('; ')
}
