/** Finds out which secrets of a file the cluster has. Only a node can tell, because it returns them sealed. */
import type { ConfigView, ValidateResult } from '../../../api/contract/types.ts'
import { mapSecrets, type Secret } from '../../../config/export/meaning.ts'
import { namedPath } from '../../../config/schema/annotated-texts.ts'
import { basedOn } from '../../core/base-revision.ts'
import type { Connection } from '../../core/connection.ts'

interface Pair {
  readonly written: Secret
  readonly stored: Secret
}

interface Comparison {
  /** The sealed text for a secret of the file that is to stay. */
  readonly sealedOf: (secret: Secret) => string | undefined
  /** The JSON pointers of those that stay because the caller's role may not compare them. */
  readonly uncompared: readonly string[]
}

const keyOf = ({ purpose, text }: Secret): string => `${purpose} ${text}`

/** The secrets in the same place, and then, in their order, those of one purpose whose places were renamed. */
function pairsOf(secrets: readonly (Secret & { readonly path: string })[], document: ConfigView['document']): Pair[] {
  const byPath = Map.groupBy(secrets, ({ path }) => path)
  const pairs: Pair[] = []
  const unpaired: Secret[] = []
  mapSecrets(document, (stored) => {
    const written = byPath.get(namedPath(document, stored.field))?.shift()
    if (written === undefined) unpaired.push(stored)
    else pairs.push({ written, stored })
    return stored.text
  })
  const byPurpose = Map.groupBy([...byPath.values()].flat(), ({ purpose }) => purpose)
  for (const stored of unpaired) {
    const written = byPurpose.get(stored.purpose)?.shift()
    if (written !== undefined) pairs.push({ written, stored })
  }
  return pairs
}

/** It asks as `config diff` would: a secret is the stored one if writing it in that one's place changes nothing. */
export async function compareSecrets(
  api: Connection,
  secrets: readonly (Secret & { readonly path: string })[],
  { document, revision }: ConfigView,
): Promise<Comparison> {
  const pairs = pairsOf(secrets, document).filter(({ written, stored }) => written.text !== stored.text)
  const uncompared: string[] = []
  /** Few secrets differ, so it asks for all at once, and then for each half. */
  async function keptAmong(some: readonly Pair[]): Promise<readonly Pair[]> {
    if (some.length === 0) return []
    const texts = new Map(some.map(({ written, stored }) => [stored.field, written.text]))
    const body = mapSecrets(document, ({ field, text }) => texts.get(field) ?? text)
    const result = await api.call<ValidateResult>('POST', '/config/validate?replay=false', {
      body,
      headers: basedOn(revision),
    })
    if (result.valid && result.changes.length === 0) return some
    if (some.length === 1 && result.forbidden !== undefined) {
      uncompared.push(some[0]!.written.field)
      return some
    }
    const half = some.length >> 1
    return half === 0 ? [] : [...(await keptAmong(some.slice(0, half))), ...(await keptAmong(some.slice(half)))]
  }

  const sealed = new Map((await keptAmong(pairs)).map(({ written, stored }) => [keyOf(written), stored.text]))
  return { sealedOf: (secret) => sealed.get(keyOf(secret)), uncompared }
}
