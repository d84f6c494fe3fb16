/** `clock format`. A script has no time zone data, so it gets a table of the BIG-IP's offsets from UTC. */
import { irulesMessages } from '../../../../../messages/en/irules.ts'
import { asInteger, asString, constant, constantOf, simple, unsupported } from '../values/code.ts'
import type { Scope } from '../values/scope.ts'
import { fixedValue } from '../values/variables.ts'
import { pairsOf, taking, type Commands } from './command.ts'

const firstSecond = Date.UTC(2020, 0) / 1000
const lastSecond = Date.UTC(2060, 0) / 1000
/** Shorter than the time between two changes of an offset. */
const stepSeconds = 21 * 86_400
const quarterHour = 900
let cached: { readonly zone: string; readonly table: string } | undefined

function offsetFormat(timeZone: string): Intl.DateTimeFormat {
  try {
    return new Intl.DateTimeFormat('en', { timeZone, timeZoneName: 'longOffset' })
  } catch {
    return unsupported()
  }
}

/** Code for pairs of a time and the offset, in minutes, that applies from then on. */
function offsetTable(zone: string): string {
  const format = offsetFormat(zone)
  const offsetAt = (second: number): number => {
    const [, sign, hours = '0', minutes = '0'] = /GMT(\D)(\d+):(\d+)/.exec(format.format(second * 1000)) ?? []
    return (sign === '+' ? 1 : -1) * (Number(hours) * 60 + Number(minutes))
  }
  const rows: string[] = []
  for (let second = firstSecond; second < lastSecond; second += quarterHour) {
    const offset = offsetAt(second)
    rows.push(`[${second}, ${offset}]`)
    for (const step of [stepSeconds, 96 * quarterHour, 8 * quarterHour, quarterHour])
      while (second < lastSecond && offsetAt(second + step) === offset) second += step
  }
  return `[${rows.join(', ')}, [${lastSecond}, NaN]]`
}

/** The further arguments of `clockFormat` for local time. */
function localZone(scope: Scope): string {
  const { isInLog, site } = scope
  const zone = site.timeZone
  if (zone === undefined) {
    scope.defer(() => {
      if (scope.decides && !isInLog) scope.lock(irulesMessages.needsTimeZone())
      else scope.differs(irulesMessages.utc())
    })
    return ''
  }
  if (cached?.zone !== zone) cached = { zone, table: offsetTable(zone) }
  scope.declarations.add(`const zoneOffsets: number[][] = ${cached.table}`)
  return ', zoneOffsets'
}

export const clockCommands: Commands = {
  'clock format': taking(3, 5, ([time, ...rest], scope) => {
    const options = new Map(pairsOf(rest).map(([name, value]) => [constantOf(name), value]))
    if (options.size > 1 && !options.has('-gmt')) unsupported()
    const format = options.get('-format')
    if (
      fixedValue(format, scope)
        .replaceAll(/%[aAbBdeHIjklmMpRsSTuwyYz%]/g, '')
        .includes('%')
    )
      unsupported()
    const gmt = constantOf(options.get('-gmt') ?? constant('0'))
    if (!/^(0|1|true|false)$/.test(gmt)) unsupported()
    const zone = gmt === '1' || gmt === 'true' ? '' : localZone(scope)
    return simple('string', `clockFormat(${asInteger(time)}, ${asString(format)}${zone})`)
  }),
}
