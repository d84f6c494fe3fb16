/** The shell commands that all formats run as root. A chroot or container may have no running systemd. Pure. */
import { dataDirectory, retryService, settingsPath } from '../deb/contents.ts'

export const services = 'haechi-join.service haechi.service'

export const createUser = `getent group haechi >/dev/null || groupadd --system haechi
getent passwd haechi >/dev/null ||
  useradd --system --gid haechi --home-dir ${dataDirectory} --no-create-home --shell /usr/sbin/nologin haechi
install -d -o haechi -g haechi -m 0700 ${dataDirectory}`

export const enable = `if command -v systemctl >/dev/null; then systemctl --quiet --no-reload enable ${services} || true; fi`
export const disable = `if command -v systemctl >/dev/null; then systemctl --quiet --no-reload disable ${services} || true; fi`
export const stop = `if [ -d /run/systemd/system ]; then systemctl stop ${retryService} ${services}; fi`
export const reload = 'if [ -d /run/systemd/system ]; then systemctl daemon-reload; fi'

/** Runs when the new files are in place. */
export const activate = `if [ -d /run/systemd/system ]; then
  systemctl daemon-reload
  # Without a path, a file of this name in /etc/sysctl.d takes precedence.
  /lib/systemd/systemd-sysctl 60-haechi.conf || true
  # The node hands over its VIPs first. The command returns when the node can take over again, so the next machine
  # may follow at once. Upgrade one machine at a time.
  systemctl try-restart haechi.service
  # A waiting join would fail to load the files of the old version.
  systemctl --no-block try-restart haechi-join.service ${retryService}
fi
if [ ! -e ${dataDirectory}/identity.json ]; then
  echo "Haechi is installed and belongs to no cluster yet."
  echo "Write ${settingsPath} (example: /usr/share/doc/haechi/haechi.yaml), then: systemctl start haechi-join"
elif [ -d /run/systemd/system ] && ! systemctl --quiet is-active haechi.service; then
  echo "Haechi is installed and not running. To start it with the data in ${dataDirectory}: systemctl start haechi"
fi`

/** Runs when the deb is purged, which may be long after its removal. */
export const purge = `# The package's own files are gone by now, so this one belongs to the tar.
if [ -e /usr/lib/haechi/bin/node ]; then
  echo "Haechi is also installed from the tar, so ${dataDirectory} is kept."
  exit 0
fi
if [ -x /usr/bin/deb-systemd-helper ]; then for unit in ${services}; do deb-systemd-helper purge "$unit" >/dev/null; done; fi
# A purge also deletes the keys, so this node cannot return to its cluster.
rm -rf ${dataDirectory} ${settingsPath}`
