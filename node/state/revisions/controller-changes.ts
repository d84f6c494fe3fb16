/** A Kubernetes controller can make a change every second, so its revisions and audit entries have separate limits. */
import type { Actor } from '../types.ts'

/** No user can have this name. */
export const controllerActorName = 'system:kubernetes'

/** Below this command level all changes share the same limits. A replay needs that. */
export const separateLimitsLevel = 6

export const isController = ({ name }: Actor): boolean => name === controllerActorName
