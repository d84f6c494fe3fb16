/** The part of the configuration document about direct server return (`forward: direct`). */
import Type from 'typebox'
import { OneOf, OptionalField } from './base/parts.ts'

export const listenerDirectFields = {
  direct: OptionalField(
    Type.Object(
      {
        encapsulation: OneOf(['none', 'ipip'], {
          default: 'none',
          description:
            'How packets reach a member. none: only the MAC address is rewritten, so members must be on the VIP’s network. ipip: packets are tunneled to the member’s address (IP-in-IP), so members may be behind routers. A packet that does not fit into the tunnel is not fragmented; its client gets ICMP “too big”.',
        }),
        attach: OneOf(['auto', 'xdp', 'tc'], {
          default: 'auto',
          description:
            'Where the eBPF program runs. xdp: in the network driver. tc: at traffic control ingress, which works with every driver. auto: XDP if the driver supports it, else tc. On veth and vmxnet3, auto means tc and xdp means generic XDP; vmxnet3 drops its XDP program when the MTU changes. All direct listeners share one program, so they must not mix xdp and tc. Some drivers lose packets for a moment when this changes.',
        }),
      },
      {
        additionalProperties: false,
        description:
          'tcp, udp: options of `forward: direct`. Each node replicates up to 160,000 flow changes per second, and waits up to 30 s for a copy when it starts. A flow that was not replicated, or outlives a restart of all nodes, survives only if the pool has not changed. After a failover, an idle flow can expire a quarter of its timeout early. A member without a next hop gets no new flows. A listener whose program cannot load is retried every 10 s. Left out: no encapsulation, automatic attachment.',
      },
    ),
    { appliesTo: ['tcp', 'udp'] },
  ),
}
