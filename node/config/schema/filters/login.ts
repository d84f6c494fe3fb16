/** The authentication providers that ask another server about each user: forward auth and OIDC login. */

export const loginSchema = {
  /** Lists in `authProviders`, by type. Each entry has a `name`. */
  providers: {},
  patternText: {},
  durationLimits: {},
}
