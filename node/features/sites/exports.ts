/** What other features use of sites. */
export { siteOf } from './site.ts'
