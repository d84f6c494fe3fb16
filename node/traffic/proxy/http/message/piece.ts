/** A part of an evaluated template. A head keeps its variables in this form, so that they are escaped by origin. */

/**
 * What a value is, which decides how it is escaped. `literal`: written by the operator. `path`, `query` and `target`
 * (both) are percent-encoded already. `host`: a part of the authority that the client asked for. `data`: anything else.
 */
export type PieceKind = 'literal' | 'host' | 'path' | 'query' | 'target' | 'data'

export interface Piece {
  readonly text: string
  readonly kind: PieceKind
  /** It comes from a map. */
  readonly isMapped: boolean
  /** It keeps its spelling inside a query. Only a path has its `&` escaped. */
  readonly isRaw?: boolean
}
