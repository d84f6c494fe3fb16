/** What the services of other features may use. */
export { type Account, ldapAccount } from './account.ts'
export { DirectoryContact } from './contact.ts'
export { LdapDirectory } from './ldap-directory.ts'
