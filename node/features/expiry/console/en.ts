/** English texts of the Expiry page. */
export const en = {
  title: 'Expiry',
  note: 'What expires, and the outside services that Haechi needs, in date order.',
  name: 'Name',
  state: 'State',
  expires: 'Expires',
  left: 'in {{span}}',
  renewedBy: 'Renewed by',
  impact: 'Without it',
  contact: 'Last contact',
  succeeded: 'Success: {{time}}',
  failed: 'Failure: {{time}} on {{node}}',
  more: 'Showing the first {{shown}} of {{total}} entries. haechi expiry lists all.',
  states: {
    ok: 'OK',
    expiring: 'Expires soon',
    expired: 'Expired',
    failing: 'Failing',
    unused: 'Not needed',
    'not-checked': 'Not checked',
  },
  renewers: { haechi: 'Haechi', operator: 'Operator' },
  dates: 'Dates of secrets',
  datesNote: 'Note when a password or client secret expires, to be warned two weeks ahead.',
  path: 'Secret',
  pathHint: 'Its path in the applied configuration.',
  date: 'Expiry date',
  dateHint: 'Update it when you replace the secret.',
  add: 'Add date',
  remove: 'Remove the date of {{path}}',
}

declare global {
  interface FeatureWords {
    expiry: typeof en
  }
}
