/** The zones implement `Authority` of `../server/`, and take their state from `Sites` of `../sites/`. */
export type TargetState = 'up' | 'overloaded' | 'drained' | 'down'
