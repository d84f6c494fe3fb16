/** The surface of the Terraform provider, read from the schemas that it sends to Terraform. */
import { encodeSchema } from '../../node/features/terraform/cli/protocol.ts'
import { providerSchema, resourceSchemas } from '../../node/features/terraform/cli/schemas.ts'
import { providerSource } from '../../node/features/terraform/mapping.ts'
import type { Entry } from './facts.ts'

interface Block {
  readonly attributes: readonly {
    readonly name: string
    readonly required: boolean
    readonly sensitive: boolean
    /** As JSON. */
    readonly type?: string
    readonly nested?: Block & { readonly nesting: number }
  }[]
}

export function terraformEntries(): Entry[] {
  const blocks = [['provider', providerSchema] as const, ...resourceSchemas].map(([name, schema]): Entry => {
    const { block } = encodeSchema(schema) as { block: Block }
    return [`terraform ${name}`, blockFacts(block, '')]
  })
  return [['terraform source', [`=${JSON.stringify(providerSource)}`]], ...blocks]
}

function blockFacts({ attributes }: Block, prefix: string): string[] {
  return attributes.flatMap(({ name, required, sensitive, type, nested }) => {
    const path = prefix + name
    return [
      `${path}:${type?.replaceAll('"', '') ?? `nesting ${nested?.nesting}`}`,
      ...(required ? [`${path}!`] : []),
      ...(sensitive ? [`${path}:sensitive`] : []),
      ...(nested === undefined ? [] : blockFacts(nested, `${path}.`)),
    ]
  })
}
