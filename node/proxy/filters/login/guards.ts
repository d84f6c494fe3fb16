/** The guards of forward auth and OIDC login, by the name of their list in `authProviders`. */
export const loginGuards = {}
