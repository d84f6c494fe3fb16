/** The fields that decide which requests a route or rule matches. They may lack their defaults. */
export interface RouteConditions {
  readonly hosts?: readonly string[] | undefined
  readonly paths?: readonly string[] | undefined
  readonly match?: Match | undefined
  /** A route that responds with an error also matches its paths with their encoded separators decoded. */
  readonly respond?: { readonly status?: number } | undefined
}

/** `conditions.ts` reads the other fields of `match`, whatever their names. */
interface Match {
  readonly hostRegex?: string
  readonly pathsExact?: readonly string[]
  readonly pathRegex?: string
  readonly ignoreCase?: boolean
}
