/**
 * Visitors who arrive just before a fault: `node sticky-return-visitors.ts URL`. New ones arrive until a line is read
 * from standard input. The newest then keep visiting. When standard input ends, it prints a JSON list with the stops
 * of each: every change of `NODE MEMBER` in its responses.
 */
import { randomUUID } from 'node:crypto'
import { get } from 'node:http'

const everyMs = 3
const kept = 100
const visitors: { readonly name: string; readonly stops: string[]; isWaiting: boolean }[] = []
let areArriving = true
let turn = 0

function visit(): void {
  if (areArriving && visitors.push({ name: randomUUID(), stops: [], isWaiting: false }) > kept) visitors.shift()
  const visitor = visitors[areArriving ? visitors.length - 1 : turn++ % visitors.length]!
  if (visitor.isWaiting) return
  visitor.isWaiting = true
  const options = { agent: false, headers: { 'x-user': visitor.name }, signal: AbortSignal.timeout(250) }
  const request = get(process.argv[2]!, options, (response) => {
    const { via, 'x-backend': member } = response.resume().headers
    const stop = `${/node\d/.exec(via ?? '')?.[0]} ${String(member)}`
    if (response.statusCode === 200 && visitor.stops.at(-1) !== stop) visitor.stops.push(stop)
  })
  request.on('error', () => undefined).on('close', () => (visitor.isWaiting = false))
}

setInterval(visit, everyMs)
process.stdin.on('data', () => (areArriving = false))
process.stdin.on('end', () =>
  process.stdout.write(JSON.stringify(visitors.map(({ stops }) => stops)), () => process.exit()),
)
