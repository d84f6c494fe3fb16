/** What the services of other features may use. */
export { providerDependency } from './dependency.ts'
