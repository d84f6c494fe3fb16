/** English texts of list sources. */
export const en = {
  title: 'Lists from a URL',
  note: 'Keeps access lists and revocation lists up to date. Only administrators can change this.',
  accessList: 'Access list',
  accessListHint: 'It gets the addresses in addition to its own.',
  authority: 'Authority',
  authorityHint: 'Its name in the certificate store.',
  urls: 'URLs',
  urlsHint: 'After a failed download, the last good copy stays in use.',
  serverAuthority: 'CA of the server',
  serverAuthorityHint: 'Verifies the certificate of an https URL.',
  systemCas: 'System CAs',
  select: 'Part of a JSON list',
  selectHint: 'A key or a service name. Empty: all addresses.',
  refreshInterval: 'Refresh interval',
  refreshIntervalHint: 'Time between downloads.',
  addAddresses: 'Add address source',
  addRevocations: 'Add CRL source',
  remove: 'Remove source',
}

declare global {
  interface FeatureWords {
    lists: typeof en
  }
}
