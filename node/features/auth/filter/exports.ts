/** What another feature needs to add a type of provider. */
export { claimLines, satisfies, type Claims } from './core/claims.ts'
export { Gate, unavailableGuard, type GuardFactory, type Identity } from './core/gate.ts'
export { VerdictCache } from './core/verdict-cache.ts'
export { requirementsOf } from './core/requirements.ts'
