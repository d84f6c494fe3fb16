#!/bin/sh
# Prints this month's report, and saves last month's as CSV. It changes nothing in the cluster.
# Try it beside `npm start`, or after `haechi login` with any cluster. Run it on the first of each month for an archive.
#   sh docs/examples/report.sh [FILE]
set -eu
root=$(cd "$(dirname "$0")/../.." && pwd)
file=${1:-report.csv}
haechi() { node "$root/node/cli/haechi.cjs" "$@"; }

haechi report
# A failure must not replace an earlier file.
haechi report --month last --csv > "$file.new"
mv "$file.new" "$file"
if grep -q '^missing-node,' "$file"; then
  echo "A node did not respond, so $file may be incomplete." >&2
  exit 1
fi
echo "Saved last month as $file."
