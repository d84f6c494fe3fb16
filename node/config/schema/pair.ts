/** What two nodes without a witness do when one of them is silent. */
import Type from 'typebox'

/** Of `failover`. */
export const failoverPairFields = {
  pair: Type.Optional(
    Type.Literal('availability-first', {
      description:
        'For two nodes without a witness. availability-first: when one is silent on two networks and the gateway answers, the other goes on without a majority, at the risk that both answer for the VIPs. Left out: nobody answers until both are back.',
    }),
  ),
  gateway: Type.Optional(
    Type.String({
      minLength: 1,
      maxLength: 45,
      description:
        'With `pair`: the address that must answer ARP or neighbour discovery on the network of the VIPs. Left out: the default gateway there (IPv4).',
    }),
  ),
}
