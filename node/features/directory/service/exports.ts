/** What the services of other features may use. */
export { DirectoryContact } from './contact.ts'
export { LdapDirectory } from './ldap-directory.ts'
