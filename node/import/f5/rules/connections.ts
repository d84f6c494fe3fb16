/** Statements that run when a connection opens, as the networks that they refuse. Throws `Untranslatable`. Pure. */
import { f5RulesMessages } from '../../../../messages/en/f5Rules.ts'
import { readNetwork } from '../../../config/values/cidr.ts'
import { addressOf, type Source } from '../../draft/draft.ts'
import {
  statementsOf,
  testsOf,
  Untranslatable,
  type Block,
  type Condition,
  type Statement,
  type Test,
} from './program.ts'

/** A node of a binary tree of addresses. `tests` hold for all addresses below it. */
interface Prefix {
  tests?: Test[]
  children?: [Prefix, Prefix]
}

const maxSteps = 20_000_000
const maxPrefixes = 2_000_000

/** @returns `pools`: the accepted networks by their last `pool` statement; undefined stands for the default pool */
export function decideConnections(
  blocks: readonly Block[],
  source: Source,
): { denied: string[]; pools: Map<string | undefined, string[]> } {
  const denied: string[] = []
  const pools = new Map<string | undefined, string[]>()
  const statements = statementsOf(blocks)
  const cost = statements.length + statements.flatMap(testsOf).length
  const choosesPool = statements.some(({ kind }) => kind === 'pool')
  let steps = 0
  const visit = ({ tests = [], children }: Prefix, bits: string, width: number, inherited: readonly Test[]): void => {
    const holding = [...inherited, ...tests]
    if (children !== undefined) return children.forEach((child, bit) => visit(child, bits + bit, width, holding))
    if ((steps += cost) > maxSteps) throw new Untranslatable(source, f5RulesMessages.tooComplex())
    const actions = blocks.flatMap((block) => actionsOf(block, holding))
    if (actions.some(({ kind }) => kind === 'drop')) denied.push(networkText(bits, width))
    else {
      const name = actions.findLast((action) => action.kind === 'pool')?.name
      if (!pools.has(name)) pools.set(name, [])
      if (choosesPool) pools.get(name)!.push(networkText(bits, width))
    }
  }
  const [v4, v6] = treesOf(statements)
  visit(v4, '', 32, [])
  visit(v6, '', 128, [])
  return { denied, pools }
}

function treesOf(statements: readonly Statement[]): [Prefix, Prefix] {
  const roots: [Prefix, Prefix] = [{}, {}]
  let count = 0
  for (const statement of statements) {
    const needsHttp = (): Error =>
      new Untranslatable(statement.source, f5RulesMessages.needsHttp({ what: statement.label }))
    if (!['choice', 'pool', 'drop', 'return', 'log'].includes(statement.kind)) throw needsHttp()
    for (const test of testsOf(statement)) {
      if (test.subject !== '${client_ip}') throw needsHttp()
      for (const value of test.values) {
        const read = readNetwork(networkFor(test.operator, value))
        if (!read.ok) throw needsHttp()
        const { bytes, bits } = read.network
        let node = roots[bytes.length === 4 ? 0 : 1]
        for (let i = 0; i < bits; i++) {
          if (node.children === undefined && (count += 2) > maxPrefixes)
            throw new Untranslatable(statement.source, f5RulesMessages.tooComplex())
          node = (node.children ??= [{}, {}])[(bytes[i >> 3]! >> (7 - (i & 7))) & 1]!
        }
        node.tests ??= []
        node.tests.push(test)
      }
    }
  }
  return roots
}

/** A comparison of the address as text, such as `starts_with "10.1."`. '': it describes no network. */
function networkFor(operator: Test['operator'], value: string): string {
  if (operator === 'network' || (operator === 'exact' && /^[\d.]+$/.test(value))) return value
  if (operator !== 'prefix' || !/^(\d+\.){1,3}$/.test(value)) return ''
  return `${`${value}0.0.0`.split('.', 4).join('.')}/${8 * (value.split('.').length - 1)}`
}

function networkText(bits: string, width: number): string {
  const groups = bits
    .padEnd(width, '0')
    .match(width === 32 ? /.{8}/g : /.{16}/g)!
    .map((group) => Number.parseInt(group, 2))
  const address = width === 32 ? groups.join('.') : groups.map((group) => group.toString(16)).join(':')
  return `${addressOf(address) ?? address}/${bits.length}`
}

function holds(condition: Condition, holding: readonly Test[]): boolean {
  if (condition.kind === 'test') return holding.includes(condition)
  if (condition.kind === 'not') return !holds(condition.operand, holding)
  const test = (operand: Condition): boolean => holds(operand, holding)
  return condition.kind === 'and' ? condition.operands.every(test) : condition.operands.some(test)
}

function actionsOf(block: Block, holding: readonly Test[], actions: Statement[] = []): Statement[] {
  for (const statement of block) {
    if (actions.at(-1)?.kind === 'return') break
    if (statement.kind !== 'choice') actions.push(statement)
    else actionsOf(statement.branches.find(({ condition }) => holds(condition, holding))?.body ?? [], holding, actions)
  }
  return actions
}
