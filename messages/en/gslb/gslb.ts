/** Problems of the `gslb` section, and the reasons for a DNS response. */
import { defineMessages } from '../../message.ts'

export const gslbMessages = defineMessages('gslb', {
  expectedName: 'a DNS name such as www, www.example.com, *.example.com or @',
})
