import test from 'ava'
import { usesConsole } from './console-build.ts'

for (const [file, expected] of Object.entries({
  'node/config/yaml/yaml.test.ts': false,
  'node/api/server.integration.test.ts': false,
  'webui/src/words/localize.test.ts': false,
  'vip/kernel.system.test.ts': false,
  'cluster-tests/e2e/drain.system.test.ts': false,
  'cluster-tests/e2e/setup.system.test.ts': true,
  'webui/browser/pages.system.test.ts': true,
  'node/api/routes/users/provider.system.test.ts': true,
  'cluster-tests/package/install.system.test.ts': true,
}))
  test(`${file} ${expected ? 'needs' : 'does not need'} the console's build`, (t) =>
    void t.is(usesConsole(file), expected))
