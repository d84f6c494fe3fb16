/** The register of deadlines and outside services. */
import { defineMessages } from '../message.ts'

export const expiryMessages = defineMessages('expiry', {
  secretPath: 'a path such as outboundProxy/password',
  date: 'a date such as 2027-06-30',
  revocationList: 'revocation list',
  noted: 'noted date',
  renewalLate: 'its automatic renewal is late',
  onNodes: 'on {{nodes}}: {{cause}}',
  breaksCertificate: 'TLS connections that present it fail',
  breaksAuthority: 'Certificates from this CA are rejected',
  breaksRevocationList: 'All certificates from this CA are rejected',
  breaksCluster: 'Clients that verify the console or API reject it',
  breaksToken: 'API requests with it get 401',
  breaksStaple: 'Clients that require a stapled OCSP response fail',
  breaksSecret: 'The service that checks it rejects Haechi',
  breaksSignIn: 'Users cannot sign in or be authorized',
  breaksRenewal: 'Certificates are not renewed',
  breaksUpdates: 'Haechi keeps using its last data',
  breaksBackup: 'No backups are stored',
  breaksDelivery: 'Alarms, logs or traces are not delivered',
  breaksOutbound: 'Requests to outside services fail',
})
