/** The limits of ordered rules, apart from the schema so that workers and importers can read them. */
export const ruleLimits = {
  /** Rules in one list. */
  perList: 1024,
  /** Entries of `allOf` or `anyOf`. */
  conditions: 64,
  /** Distinct variable names on one listener, including its routes. */
  variables: 256,
} as const
