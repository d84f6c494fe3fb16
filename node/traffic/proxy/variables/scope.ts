/** What templates read: the values of one request, and the maps. Strings hold one byte per character. */
import type { RequestVariableName, Variable } from '../../../config/values/variables.ts'
import type { Piece, PieceKind } from '../http/message/piece.ts'

export type { Piece, PieceKind }

/** A variable prepared for reading. */
export interface VariableReference {
  readonly variable: RequestVariableName
  readonly argument: string
  readonly form?: Variable['form']
  /** `argument` as bytes; in lower case for a header. */
  readonly bytes: Uint8Array
}

/** A prepared template. */
export interface TemplateParts {
  readonly parts: readonly (string | VariableReference)[]
}

/** A map's value that has variables. */
export interface MapValue {
  readonly template: TemplateParts
  /** `$0` to `$9`. They come from the client, so they stay apart from the operator's text. */
  readonly captures: readonly string[]
  /** What the captures are a part of. */
  readonly key?: TemplateParts | undefined
}

export interface MapSource {
  /** @returns a string for a literal value; undefined: the map or its key cannot be read */
  lookup(name: string, scope: Scope): string | MapValue | undefined
}

/** What response rules read of the response. */
export interface ResponseValues {
  readonly status: number
  /** Unicode text; empty if the response is not a static file. */
  readonly staticFile: string
  /** @param name in lower case */
  values(name: Uint8Array): readonly string[]
}

export interface Scope {
  /** Set while response rules run. */
  readonly response?: ResponseValues | undefined
  readonly maps: MapSource | undefined
  /** The value that a rule has given to `${var.NAME}`. */
  variable?(name: string): readonly Piece[] | undefined
  /** @returns empty if the request has no such value; undefined: it cannot be read, and the request must fail */
  read(reference: VariableReference): string | undefined
}
