#!/bin/sh
# Runs in the appliance's root file system. Four network namespaces, each on a network of its own:
#
#   client (10.80.1.2) -- router -- node (10.80.2.2)
#                           '------ member (10.80.3.2, set up by member.sh)
#
# $1: the capabilities of the node, as setpriv takes them. Lines that begin with RESULT are for the test.
set -eu
export PATH=/usr/sbin:/usr/bin
mount -t proc proc /proc
mount -t sysfs sysfs /sys
mount -t devtmpfs devtmpfs /dev
mount -t tmpfs tmpfs /run
sysctl -qep /usr/lib/sysctl.d/60-haechi.conf || true
sysctl -qw kernel.panic=-1
modprobe veth

for host in router client node member; do
  ip netns add $host
  ip netns exec $host sysctl -qw net.ipv6.conf.default.accept_dad=0
  ip -n $host link set lo up
done
n=0
for host in client node member; do
  n=$((n + 1))
  ip -n router -batch - <<END
link add $host address 02:00:00:00:0$n:01 type veth peer name eth0 address 02:00:00:00:0$n:02 netns $host
address add 10.80.$n.1/24 dev $host
address add fd80:$n::1/64 dev $host
link set $host up
END
  ip -n $host -batch - <<END
address add 10.80.$n.2/24 dev eth0
address add fd80:$n::2/64 dev eth0
link set eth0 up
route add default via 10.80.$n.1
route add ::/0 via fd80:$n::1
END
done
ip netns exec router sysctl -qw net.ipv4.ip_forward=1 net.ipv6.conf.all.forwarding=1
ip -n router route add 10.80.9.0/24 via 10.80.2.2
ip -n router route add fd80:9::/64 via fd80:2::2
ip netns exec member sysctl -qw net.ipv4.conf.all.rp_filter=1
ip netns exec member sh -e /tmp/member.sh

mkdir /run/www
head -c 2000000 /dev/urandom > /run/www/file
ip netns exec member busybox httpd -f -vv -h /run/www 2>> /run/member.log &
mkfifo -m 666 /run/ready
for mode in tc xdp; do
  ip netns exec node setpriv --reuid=haechi --regid=haechi --clear-groups --no-new-privs \
    --bounding-set="-all,$1" --inh-caps="$1" --ambient-caps="$1" \
    /usr/lib/haechi/bin/node /tmp/cluster-tests/image/ip-in-ip/balancer.js $mode > /run/ready &
  node=$!
  read -r state < /run/ready
  echo "RESULT node $state"
  for vip in 10.80.9.4 '[fd80:9::6]'; do
    : > /run/download
    : > /run/member.log
    ip netns exec client timeout 60 busybox wget -qO /run/download "http://$vip/file" || true
    cmp -s /run/download /run/www/file && state=complete || state=incomplete
    client=$(sed -n 's/^\[\(::ffff:\)\?\(.*\)\]:[0-9]*: url:.*/\2/p' /run/member.log | tail -n 1)
    echo "RESULT $vip $state for $client"
  done
  kill $node
  wait $node || true
done
echo "BYTES $(ip netns exec node cat /sys/class/net/eth0/statistics/rx_bytes)"
