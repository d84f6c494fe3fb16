/** English texts of client restrictions. */
export const en = {
  filters: { access: { title: 'Client restrictions', note: 'Admits requests by client address and certificate.' } },
  fields: {
    access: {
      allowSources: ['Allowed networks', 'Other clients get 403. Empty, and no allowed list: every client.'],
      denySources: ['Denied networks', 'These clients get 403, even if they are allowed.'],
      allowLists: ['Allowed access lists', 'In addition to the allowed networks.'],
      denyLists: ['Denied access lists', 'In addition to the denied networks.'],
      authExempt: ['Exempt from authentication', 'Addresses or networks.'],
      limitExempt: ['Exempt from limits', 'The rate limit of the listener still applies.'],
      maxRequestsPerSource: ['Concurrent requests per client', 'Further requests get 429.'],
      limitGroup: ['Limit group', 'Routes with the same group and equal limits are counted together.'],
      clientAuthority: ['CA of client certificates', 'Only for a site or route with exact hosts.'],
      certificateOptional: ['Certificate is optional', 'An invalid certificate is still refused.'],
      maxIntermediates: ['Maximum intermediate CAs', 'Clients with a longer certificate chain get 403.'],
      subjectRegex: ['Subject pattern', 'A regular expression, such as ^CN=alice,'],
    },
  },
}
