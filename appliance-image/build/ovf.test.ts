import test from 'ava'
import { ovfDescriptor } from './ovf.ts'

test('the rasd elements of each item are in the order of the CIM schema', (t) => {
  const text = ovfDescriptor({ version: '1.0.0', disk: 'disk.vmdk', diskFileBytes: 1, diskBytes: 2 })
  const items = text
    .split('<Item>')
    .slice(1)
    .map((item) => [...item.matchAll(/<rasd:(\w+)>/g)].map(([, name]) => name))
  t.deepEqual(
    items.map((names) => names.join(' ')),
    [
      'ElementName InstanceID ResourceType VirtualQuantity',
      'AllocationUnits ElementName InstanceID ResourceType VirtualQuantity',
      'Address ElementName InstanceID ResourceSubType ResourceType',
      'AddressOnParent ElementName HostResource InstanceID Parent ResourceType',
      'AutomaticAllocation Connection ElementName InstanceID ResourceSubType ResourceType',
    ],
  )
})
