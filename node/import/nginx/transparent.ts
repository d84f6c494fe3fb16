/** `proxy_bind $remote_addr transparent` as `transparent` of a listener. Pure. */
import { importsMessages } from '../../../messages/en/imports.ts'
import { transparentOf } from '../draft/transparent.ts'
import type { Draft, Part } from '../draft/draft.ts'
import type { Directive } from './lines.ts'
import type { Scope } from './scope.ts'

type Binds = Readonly<Record<string, Directive | undefined>>

/** For each `proxy_pass` and `grpc_pass` in a block, the bind directive that applies to it. */
function bindsOf(block: readonly Directive[], outer: Binds): (Directive | undefined)[] {
  const own = (name: string): Directive | undefined => block.findLast((one) => one.name === name)
  const binds: Binds = {
    proxy_pass: own('proxy_bind') ?? outer['proxy_pass'],
    grpc_pass: own('grpc_bind') ?? outer['grpc_pass'],
  }
  return block.flatMap(({ name, block: inner = [] }) =>
    Object.hasOwn(binds, name) ? [binds[name]] : bindsOf(inner, binds),
  )
}

/** The listener's field, for the servers that share the listener. */
export function transparentFor(
  servers: readonly { readonly server: Directive; readonly scope: Scope }[],
  draft: Draft,
): Part {
  const binds = servers.flatMap(({ server, scope }) =>
    bindsOf(server.block ?? [], { proxy_pass: scope.last('proxy_bind'), grpc_pass: scope.last('grpc_bind') }),
  )
  const sources = binds.map((bind) => {
    if (bind === undefined || bind.args[0] === 'off') return undefined
    if (/^\$remote_addr(:\$remote_port)? transparent$/.test(bind.args.join(' '))) return bind
    return void draft.note('skipped', bind, importsMessages.unsupported({ what: bind.name }))
  })
  return transparentOf(sources, draft)
}
