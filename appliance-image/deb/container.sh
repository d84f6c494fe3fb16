#!/bin/sh
# Starts the node or witness of a container: the first time by /etc/haechi/haechi.yaml, as on any machine. It runs as user haechi, with
# the network's capabilities as far as the container has them.
set -eu
directory=/var/lib/haechi
node="/usr/lib/haechi/bin/node --disable-sigusr1 --disable-warning=ExperimentalWarning"
join=/usr/lib/haechi/appliance-image/deb/join.ts
chown haechi:haechi "$directory"
chmod 0700 "$directory"
as="setpriv --reuid=haechi --regid=haechi --clear-groups"

if [ ! -e "$directory/identity.json" ]; then
  $node "$join" order
  $as $node "$join"
  if [ -e "$directory/first-password.json" ]; then
    echo "First password of the console: cat $directory/first-password.json in this container"
  fi
fi

capabilities=+net_admin,+net_raw,+net_bind_service
# Optional: only `forward: direct` needs it.
if $as --inh-caps=+bpf --ambient-caps=+bpf true 2>/dev/null; then capabilities=$capabilities,+bpf; fi
if $as --inh-caps="$capabilities" --ambient-caps="$capabilities" true 2>/dev/null; then
  as="$as --inh-caps=$capabilities --ambient-caps=$capabilities"
elif ! grep -q '"role": *"witness"' "$directory/identity.json"; then
  echo "This container has no NET_ADMIN or NET_RAW: the node joins in, but cannot hold virtual IPs." >&2
fi
exec $as /usr/bin/haechi start --dir "$directory"
