/** The console in a browser: the editors of VIPs, pools, listeners and routes. */
import {
  opened,
  overflow,
  screenshot,
  seriousFaults,
  settled,
  unfold,
  wholePage,
  withBrowser,
} from '../fixture/browser.ts'
import { withDefaults } from '../src/draft/model/metadata.ts'
import { demand } from '../../testing/demands.ts'

demand('whole-core')

withBrowser('a VIP becomes active-active: a router is added, and a node drained', async (t) => {
  await opened({}, async ({ page, fixture, errors }) => {
    const apply = async () => {
      await page.getByTestId('draft-review').click()
      await page.getByTestId('changes').waitFor()
      await page.getByTestId('apply').click()
      await page.getByTestId('applied').waitFor()
      await page.getByTestId('applied-close').click()
    }
    await page.goto('/vips/public')
    await page.getByTestId('vip-mode').click()
    await page.getByRole('option', { name: 'Active-active' }).click()
    await page.goto('/vips')
    await page.getByTestId('bgp-add-router').click()
    await page.getByTestId('bgp-address-0').fill('10.20.0.1')
    await page.getByTestId('bgp-as-0').fill('65000')
    await apply()
    t.deepEqual(fixture.current.document.bgp, {
      localAs: 65001,
      neighbors: [{ name: 'router-1', address: '10.20.0.1', remoteAs: 65000 }],
      holdTime: '9s',
    })
    await page.getByTestId('bgp-sessions').getByText('haechi-2').waitFor()
    await page.getByText('haechi-1, haechi-2').waitFor()
    t.deepEqual(await seriousFaults(page), [])
    t.true((await overflow(page)) <= 0)
    await wholePage(page, 'vips-active-active-en-light')
    await page.getByTestId('bgp-drain-haechi-2').click()
    await apply()
    t.deepEqual(fixture.current.document.bgp?.nodes, [{ name: 'haechi-2', drain: true }])
    t.deepEqual(errors, [])
  })
})

withBrowser(
  'the balancing of a pool is edited: a hash with its options, limits and order of the members',
  async (t) => {
    await opened({}, async ({ page, fixture, errors }) => {
      const choose = async (label: string, option: string) => {
        await page.getByLabel(label, { exact: true }).and(page.locator('input')).click()
        await page.getByRole('option', { name: option, exact: true }).click()
      }
      const apply = async () => {
        await page.getByTestId('draft-review').click()
        await page.getByTestId('changes').waitFor()
        await page.getByTestId('apply').click()
        await page.getByTestId('applied').waitFor()
        await page.getByTestId('applied-close').click()
        return fixture.current.document.pools.find((pool) => pool.name === 'shop')!
      }
      await page.goto('/pools/shop')
      await settled(page)
      await unfold(page)
      await page.getByRole('switch', { name: 'Dynamic weights' }).press('Space')
      await choose('Balancing', 'Hash')
      await page.getByRole('switch', { name: 'Dynamic weights' }).waitFor({ state: 'detached' })
      await choose('Hash key', 'Header')
      // An untouched field shows no error. One that the user has emptied does.
      await page.getByText('Fields to fill in: 1').waitFor()
      t.is(await page.getByText('Required.').count(), 0)
      await page.getByLabel('Header name').fill('X')
      await page.getByLabel('Header name').clear()
      await page.getByText('Required.').waitFor()
      await page.getByLabel('Header name').fill('X-Tenant')
      await page.getByLabel('Balance factor').fill('125')
      await page.getByLabel('Minimum members').fill('2')
      await page.getByLabel('Max connections of shop-1').fill('50')
      await page.getByLabel('Priority of shop-2').fill('1')
      await page.getByText('Backup', { exact: true }).waitFor()
      await page.getByRole('switch', { name: 'shop-2 is a backup' }).press('Space')
      const hashed = await apply()
      t.like(hashed, {
        balance: 'hash',
        hash: { on: 'header', name: 'X-Tenant', balanceFactor: 125 },
        minimumMembers: 2,
        dynamicWeights: undefined,
      })
      t.like(
        hashed.members.find(({ name }) => name === 'shop-1'),
        { maxConnections: 50, backup: undefined },
      )
      t.like(
        hashed.members.find(({ name }) => name === 'shop-2'),
        { priority: 1, backup: true },
      )

      await choose('Balancing', 'Least response time')
      await page.getByRole('switch', { name: 'Dynamic weights' }).press('Space')
      await page.getByLabel('Minimum members').fill('1')
      await page.getByRole('switch', { name: 'shop-2 is a backup' }).press('Space')
      const measured = await apply()
      t.like(measured, {
        balance: 'least-response-time',
        hash: undefined,
        minimumMembers: undefined,
        dynamicWeights: true,
      })
      t.false('backup' in measured.members.find(({ name }) => name === 'shop-2')!)
      t.deepEqual(errors, [])
    })
  },
)

withBrowser('pool persistence is edited; session entries are found and deleted', async (t) => {
  await opened({}, async ({ page, fixture, errors }) => {
    const choose = async (label: string, option: string) => {
      await page.getByLabel(label, { exact: true }).and(page.locator('input')).click()
      await page.getByRole('option', { name: option, exact: true }).click()
    }
    const apply = async () => {
      await page.getByTestId('draft-review').click()
      await page.getByTestId('changes').waitFor()
      await page.getByTestId('apply').click()
      await page.getByTestId('applied').waitFor()
      await page.getByTestId('applied-close').click()
      return fixture.current.document.pools.find((pool) => pool.name === 'shop')!
    }
    await page.goto('/pools/shop')
    await settled(page)
    await unfold(page)
    await choose('Stick on', 'Inserted cookie')
    await page.getByLabel('Cookie name').fill('SHOP')
    await page.getByLabel('Max-Age').fill('8h')
    await choose('SameSite', 'Strict')
    t.like((await apply()).persistence, {
      type: 'cookie',
      cookieName: 'SHOP',
      cookie: { path: '/', maxAge: '8h', secure: 'auto', httpOnly: true, sameSite: 'strict', toMember: false },
    })

    await choose('Stick on', 'Header')
    // After a review, an untouched field shows its error too.
    await page.getByTestId('draft-review').click()
    await page.getByRole('dialog').getByText('Required.').waitFor()
    await page.keyboard.press('Escape')
    await page.getByRole('dialog').waitFor({ state: 'detached' })
    await page.getByText('Required.').waitFor()
    await page.getByLabel('Header name').fill('X-Tenant')
    await page.getByLabel('Max entries').fill('5000')
    t.like((await apply()).persistence, {
      type: 'header',
      header: 'X-Tenant',
      cookieName: undefined,
      maxEntries: 5000,
      ttl: '30m',
    })

    await page.getByRole('link', { name: 'Sticky sessions' }).click()
    await settled(page)
    t.is(await page.getByTestId('session-list').locator('tbody tr').count(), 2)
    await page.goto('/sessions')
    await settled(page)
    await page.getByTestId('session-search').fill('10.1.2.3')
    await page.waitForFunction(() => document.querySelectorAll('[data-testid=session-list] tbody tr').length === 1)
    await page.getByRole('button', { name: 'Clear 10.1.2.3' }).click()
    await page.getByTestId('confirm').click()
    await page.getByText('1 session cleared.').waitFor()
    t.is(fixture.state().sessionCount, 3)
    await page.getByTestId('session-search').fill('')
    await page.waitForFunction(() => document.querySelectorAll('[data-testid=session-list] tbody tr').length === 3)
    await page.getByTestId('purge-sessions').click()
    await page.getByTestId('confirm').click()
    await page.getByText('No sticky sessions').waitFor()
    t.is(fixture.state().sessionCount, 0)

    await page.goto('/pools/shop')
    await settled(page)
    await unfold(page)
    await choose('Stick on', 'None')
    t.false('persistence' in (await apply()))
    t.deepEqual(errors, [])
  })
})

withBrowser('the health of a pool is edited: check, passive health, circuit breaker, maintenance page', async (t) => {
  await opened({}, async ({ page, fixture, errors }) => {
    const apply = async () => {
      await page.getByTestId('draft-review').click()
      await page.getByTestId('changes').waitFor()
      await page.getByTestId('apply').click()
      await page.getByTestId('applied').waitFor()
      await page.getByTestId('applied-close').click()
      return fixture.current.document.pools.find((pool) => pool.name === 'shop')!
    }
    const flip = async (name: string) => await page.getByRole('switch', { name }).press('Space')
    await page.goto('/pools/shop')
    await settled(page)
    await unfold(page)
    await page.getByLabel('Expected text').fill('all is well')
    await page.getByLabel('Extra headers').pressSequentially('X-Probe: haechi\nX-Other: a b')
    await page.getByLabel('Interval while down').fill('10s')
    await page.getByLabel('Check port', { exact: true }).fill('8081')
    await flip('Eject failing members')
    await page.getByLabel('Consecutive failures').fill('7')
    await page.getByLabel('Panic threshold').fill('30')
    await page.getByLabel('Slow start').fill('1m')
    await page.getByLabel('Drain timeout').fill('5 min')
    await page.getByText('A number with a unit').waitFor()
    await page.getByLabel('Drain timeout').fill('5m')
    await flip('Circuit breaker')
    await flip('Custom page')
    await page.getByLabel('Body', { exact: true }).fill('<p>Back soon</p>\n')
    await wholePage(page, 'pool-health')
    t.deepEqual(await seriousFaults(page), [])
    const edited = await apply()
    t.like(edited, {
      healthCheck: {
        expectBody: 'all is well',
        headers: [
          { name: 'X-Probe', value: 'haechi' },
          { name: 'X-Other', value: 'a b' },
        ],
        downInterval: '10s',
        port: 8081,
      },
      passiveHealth: { failures: 7, maxEjected: 50 },
      panicThreshold: 30,
      slowStart: '1m',
      drainTimeout: '5m',
      circuitBreaker: { failures: 20 },
      maintenance: { enabled: false, status: 503, body: '<p>Back soon</p>\n' },
    })

    await flip('Eject failing members')
    await flip('Circuit breaker')
    await page.getByLabel('Panic threshold').fill('0')
    await page.getByLabel('Slow start').fill('')
    await flip('Maintenance mode')
    const after = await apply()
    t.true(after.maintenance!.enabled)
    for (const field of ['passiveHealth', 'circuitBreaker', 'panicThreshold', 'slowStart'])
      t.false(field in after, field)
    t.deepEqual(errors, [])
  })
})

withBrowser('a preferred node is set and cleared; an unknown node is reported', async (t) => {
  await opened({}, async ({ page, fixture }) => {
    const applied = async () => {
      await page.getByTestId('draft-review').click()
      await page.getByTestId('apply').and(page.locator(':enabled')).click()
      await page.getByTestId('applied-close').click()
      return fixture.current.document.failover
    }
    await page.goto('/vips')
    const preempt = page.getByTestId('failover-preempt')
    t.true(await preempt.isDisabled())
    await page.getByTestId('failover-preferred').click()
    t.deepEqual(await page.getByRole('option').allInnerTexts(), ['none: all nodes are equal', 'haechi-1', 'haechi-2'])
    await page.getByRole('option', { name: 'haechi-2' }).click()
    await preempt.check()
    await page.getByTestId('failover-delay').fill('soon')
    await page.getByTestId('failover').locator('.mantine-Input-wrapper[data-error]').waitFor()
    await page.getByTestId('failover-delay').fill('45s')
    t.deepEqual(await seriousFaults(page), [])
    await screenshot(page, 'failover-en-light')
    t.deepEqual(await applied(), { preferredNode: 'haechi-2', preempt: true, preemptDelay: '45s' })
    await page.getByTestId('failover-preferred').click()
    await page.getByRole('option', { name: 'none: all nodes are equal' }).click()
    t.is(await applied(), undefined)
    fixture.otherApplies(
      (d) => ({ ...d, failover: { preferredNode: 'gone', preempt: false, preemptDelay: '30s' } }),
      'a node that left',
    )
    await page.reload()
    await page.getByTestId('failover-preferred').and(page.locator('[value="gone: no such node"]')).waitFor()
  })
})

withBrowser('a VIP gets a group, and the group a preferred node', async (t) => {
  await opened({}, async ({ page, fixture, errors }) => {
    const [vip] = fixture.current.document.vips
    await page.goto(`/vips/${vip!.name}`)
    await page.getByTestId('vip-group').fill('shop')
    await page.goto('/vips')
    const panel = page.getByTestId('vip-groups')
    await panel.getByText('shop', { exact: true }).waitFor()
    await page.getByTestId('group-shop-preferred').click()
    await page.getByRole('option', { name: 'haechi-2' }).click()
    t.deepEqual(await seriousFaults(page), [])
    await screenshot(page, 'vip-groups-en-light')
    await page.getByTestId('draft-review').click()
    await page.getByTestId('apply').and(page.locator(':enabled')).click()
    await page.getByTestId('applied-close').click()
    const { vips, failover } = fixture.current.document
    t.is(vips[0]!.group, 'shop')
    t.like(failover, { groups: [{ name: 'shop', preferredNode: 'haechi-2', preempt: true, preemptDelay: '30s' }] })
    t.deepEqual(errors, [])
  })
})

withBrowser('a section with only defaults is collapsed, has a summary, and opens on an error', async (t) => {
  await opened({}, async ({ page, errors }) => {
    await page.goto('/listeners/web')
    await settled(page)
    const panel = page.getByTestId('listener-access')
    const head = panel.getByRole('button', { name: 'ACLs and rate limits' })
    t.is(await head.getAttribute('aria-expanded'), 'false')
    await panel.getByText('Defaults').waitFor()
    await head.focus()
    await page.keyboard.press('Enter')
    await page.getByTestId('listener-per-source').fill('0')
    await page.getByTestId('listener-rate-limit').press('Space')
    await page.keyboard.press('Tab')
    await panel.getByLabel('Requests').fill('0')
    await panel.locator('.mantine-InputWrapper-error').waitFor()
    // A validation error keeps the section open, also when the page is opened again.
    await head.click()
    t.is(await head.getAttribute('aria-expanded'), 'true')
    await page.reload()
    await settled(page)
    await panel.locator('.mantine-InputWrapper-error').waitFor()
    await panel.getByLabel('Requests').fill('20')
    await panel.locator('.mantine-InputWrapper-error').waitFor({ state: 'detached' })
    await head.click()
    await panel.getByText('Rate limit', { exact: true }).waitFor()
    t.is(await head.getAttribute('aria-expanded'), 'false')
    t.deepEqual(errors, [])
  })
})

withBrowser(
  'route conditions, weighted pools, rewrites, retries, redirects and listener-wide settings are edited',
  async (t) => {
    await opened({}, async ({ page, fixture, errors }) => {
      const choose = async (label: string, option: string) => {
        await page.getByLabel(label, { exact: true }).and(page.locator('input')).click()
        await page.getByRole('option', { name: option, exact: true }).click()
      }
      const tag = async (label: string, text: string) => {
        await page.getByLabel(label, { exact: true }).and(page.locator('input')).fill(text)
        await page.keyboard.press('Enter')
      }
      const apply = async () => {
        await page.getByTestId('draft-review').click()
        await page.getByTestId('changes').waitFor()
        await page.getByTestId('apply').click()
        await page.getByTestId('applied').waitFor()
        await page.getByTestId('applied-close').click()
        return fixture.current.document.listeners.find((listener) => listener.name === 'web')!
      }
      await page.goto('/listeners/web')
      await settled(page)
      await page.getByTestId('add-route').first().click()
      await page.getByTestId('route-open').last().click()
      await unfold(page)
      await tag('Methods', 'get')
      await page.getByTestId('route-path-regex').fill('^/v[0-9]+/')
      await page.getByLabel('Cookies').pressSequentially('group = beta\n!old')
      await page.getByLabel('Variable conditions').pressSequentially('$method ^= G')
      await choose('Action', 'Weighted pools')
      await unfold(page)
      await page.getByTestId('route-add-pool').click()
      await page
        .getByLabel(/^Weight of/)
        .last()
        .fill('5')
      await page.getByTestId('route-details').getByText('4.8 %').waitFor()
      await page.getByLabel('Replacement').waitFor()
      await page.getByLabel('Path regex').last().fill('^/v([0-9]+)')
      await page.getByLabel('Replacement').fill('/version/$1')
      await page.getByLabel('Total timeout').fill('20s')
      await page.getByTestId('route-retries').press('Space')
      await tag('On status codes', '503')
      await page.getByLabel('Set request headers').first().fill('X-Version: new')
      const route = (await apply()).routes.at(-1)!
      t.like(route, {
        pool: undefined,
        match: {
          methods: ['GET'],
          pathRegex: '^/v[0-9]+/',
          values: [{ value: '$method', prefix: 'G', not: false }],
          cookies: [
            { name: 'group', equals: 'beta', not: false },
            { name: 'old', not: true },
          ],
        },
        rewrite: { regex: '^/v([0-9]+)', replacement: '/version/$1' },
        timeouts: { request: '20s' },
        retries: { attempts: 1, statuses: [503], budgetPercent: 20 },
        headers: { setRequest: [{ name: 'X-Version', value: 'new' }] },
      })
      t.deepEqual(
        route.pools?.map(({ weight }) => weight),
        [100, 5],
      )
      t.deepEqual(await seriousFaults(page), [])

      await choose('Action', 'Redirect')
      await choose('Scheme', 'https')
      await page.getByTestId('listener-redirect-to-https').fill('443')
      await choose('Path normalization', 'Match and forward')
      const listener = await apply()
      t.like(listener, { redirectToHttps: 443, normalizePath: 'forward' })
      const redirected = listener.routes.at(-1)!
      t.like(redirected, {
        redirect: { status: 302, scheme: 'https', keepQuery: true },
        pools: undefined,
        retries: undefined,
        rewrite: undefined,
      })
      t.deepEqual(errors, [])
    })
  },
)

withBrowser('a listener gets Via, a body limit, header variables, rewrites and an error page', async (t) => {
  await opened({}, async ({ page, fixture, errors }) => {
    await page.goto('/listeners/web')
    await settled(page)
    await unfold(page)
    const panel = page.getByTestId('listener-requests')
    await panel.getByTestId('listener-via').press('Space')
    await panel.getByTestId('body-limit').fill('10485760')
    await panel.getByLabel('Set request headers').fill('X-Real-IP: $client_ip')
    await panel.getByLabel('Location').fill('http://app:8080/ /')
    await panel.getByTestId('add-error-page').click()
    await panel.getByLabel('Page', { exact: true }).fill('<h1>Back soon</h1>')
    t.deepEqual(await seriousFaults(page), [])
    await screenshot(panel, 'listener-http-settings')
    await page.getByTestId('draft-review').click()
    await page.getByTestId('changes').waitFor()
    await page.getByTestId('apply').click()
    await page.getByTestId('applied').waitFor()
    t.like(
      fixture.current.document.listeners.find(({ name }) => name === 'web'),
      {
        via: true,
        maxRequestBodyBytes: 10_485_760,
        headers: { setRequest: [{ name: 'X-Real-IP', value: '$client_ip', variables: true }] },
        rewriteResponse: { location: [{ from: 'http://app:8080/', to: '/' }] },
        errorPages: [{ statuses: [502, 503, 504], body: '<h1>Back soon</h1>' }],
      },
    )
    t.deepEqual(errors, [])
  })
})

withBrowser('the route tester uses the active configuration, then the draft', async (t) => {
  await opened({ user: 'kim' }, async ({ page, errors }) => {
    await page.goto('/listeners/web')
    await settled(page)
    const answer = page.getByTestId('route-test-answer')
    await page.getByTestId('route-test-url').fill('not a url')
    await page.getByTestId('route-test-run').click()
    await page.getByText('Such as http://www.example.com/a?b.').waitFor()
    await page.getByTestId('route-test-url').fill('http://www.example.com/assets/a.css?v=1')
    await page.getByTestId('route-test-source').fill('10.0.0')
    await page.getByText('Not an IPv4 or IPv6 address.').waitFor()
    await page.getByTestId('route-test-source').fill('10.0.0.7')
    await page.getByTestId('route-test-headers').fill('Cookie: group=beta')
    const sent = page.waitForRequest('**/api/v1/route-test')
    await page.getByTestId('route-test-run').click()
    t.deepEqual((await sent).postDataJSON(), {
      listener: 'web',
      method: 'GET',
      host: 'www.example.com',
      target: '/assets/a.css?v=1',
      headers: [{ name: 'Cookie', value: 'group=beta' }],
      source: '10.0.0.7',
    })
    await answer.getByText('Route assets').waitFor()
    await answer.getByText('no match: host name').waitFor()
    await answer.getByRole('link', { name: 'static' }).waitFor()
    t.deepEqual(await seriousFaults(page), [])

    // The route tester uses the draft, before it is applied.
    await page.getByLabel('Path prefixes of assets').and(page.locator('input')).press('Backspace')
    await page.getByLabel('Path prefixes of assets').and(page.locator('input')).press('Backspace')
    await page.getByLabel('Path prefixes of assets').and(page.locator('input')).fill('/other')
    await page.keyboard.press('Enter')
    await answer.getByText('No route: the default pool').waitFor()
    await page.getByText('shows the matching route in your draft').waitFor()
    await page.getByTestId('listener-port').fill('0')
    await page.getByText('Fix the problems in the draft before testing.').waitFor()
    t.deepEqual(errors, [])
  })
})

withBrowser('a protocol change removes and lists the unsupported settings, and is undone in one step', async (t) => {
  await opened({}, async ({ page, fixture, errors }) => {
    fixture.otherApplies(
      (d) => ({
        ...d,
        listeners: d.listeners.map((l) =>
          l.name === 'web' ? { ...l, normalizePath: 'forward' as const, maxHeaders: 50 } : l,
        ),
      }),
      'fields of requests',
    )
    await page.goto('/listeners/web')
    await settled(page)
    const protocol = async (name: string) => {
      await page.getByTestId('listener-protocol').click()
      await page.getByRole('option', { name, exact: true }).click()
    }
    await protocol('TCP')
    const lost = page.getByTestId('protocol-lost')
    t.is(
      await lost.innerText(),
      'Removed settings that TCP does not support: Routes (api, assets), Path normalization, Max headers. Undo restores them.',
    )
    await page.getByTestId('route-editor').waitFor({ state: 'detached' })
    await page.getByRole('button', { name: 'Undo' }).click()
    await page.getByTestId('route-editor').waitFor()
    await lost.waitFor({ state: 'detached' })

    await protocol('TLS-PASSTHROUGH')
    t.regex(await lost.innerText(), /Routes \(assets\)/)
    await page.getByTestId('route-open').click()
    // TLS passthrough routes by SNI only, so there are no paths, methods or headers to edit.
    await page.getByTestId('route-details').getByLabel('Tunnel timeout').waitFor()
    t.is(await page.getByTestId('route-details').getByLabel('Total timeout').count(), 0)
    await page.getByTestId('route-test-url').fill('api.example.com')
    await page.getByTestId('route-test-run').click()
    await page.getByTestId('route-test-answer').getByText('Route api').waitFor()
    t.deepEqual(await seriousFaults(page), [])
    await page.getByTestId('draft-review').click()
    await page.getByTestId('apply').and(page.locator(':enabled')).click()
    await page.getByTestId('applied').waitFor()
    const after = fixture.current.document.listeners.find(({ name }) => name === 'web')!
    t.like(after, {
      protocol: 'tls-passthrough',
      maxHeaders: 100,
      routes: [{ name: 'api', hosts: ['api.example.com'], paths: [], pool: 'api' }],
    })
    t.false('normalizePath' in after)
    t.deepEqual(errors, [])
  })
})

withBrowser('the pool of a route that serves files can be cleared', async (t) => {
  await opened({ user: 'kim' }, async ({ page, fixture, errors }) => {
    const files = withDefaults('/listeners/[]/routes/[]/static', { directory: '/srv/www' })
    const routes = [{ name: 'files', hosts: [], paths: [], static: files, pool: 'shop' }]
    fixture.otherApplies((d) => ({ ...d, listeners: d.listeners.with(0, { ...d.listeners[0]!, routes }) }), 'files')
    await page.goto('/listeners/web')
    await settled(page)
    await page.getByTestId('route-open').click()
    const pool = page.getByText('Gets the requests that find no file.').locator('..').locator('input:visible')
    t.is(await pool.inputValue(), 'shop')
    await pool.click()
    await page.getByRole('option', { name: 'None', exact: true }).click()
    await pool.and(page.locator('[value="None"]')).waitFor()
    t.deepEqual(errors, [])
  })
})

withBrowser('all traffic of a route goes from one pool to another in one step', async (t) => {
  await opened({ user: 'kim' }, async ({ page, fixture }) => {
    const pools = [
      { pool: 'shop', weight: 100 },
      { pool: 'static', weight: 0 },
    ]
    fixture.otherApplies(
      (d) => ({
        ...d,
        listeners: d.listeners.map((l) =>
          l.name === 'web' ? { ...l, routes: [{ name: 'release', hosts: [], paths: [], pools }] } : l,
        ),
      }),
      'blue and green',
    )
    await page.goto('/listeners/web')
    await settled(page)
    await page.getByText('shop 100 %, static 0 %').waitFor()
    await page.getByTestId('route-open').click()
    t.true(await page.getByRole('button', { name: 'Send all here: shop' }).isDisabled())
    await page.getByRole('button', { name: 'Send all here: static' }).click()
    await page.getByTestId('apply').and(page.locator(':enabled')).click()
    await page.getByTestId('applied').waitFor()
    t.deepEqual(fixture.current.document.listeners[0]?.routes[0]?.pools, [
      { pool: 'shop', weight: 0 },
      { pool: 'static', weight: 100 },
    ])
  })
})

withBrowser('a canary gets its traffic in steps, and a step can be undone', async (t) => {
  await opened({ user: 'kim' }, async ({ page, fixture, errors }) => {
    const pools = [
      { pool: 'shop', weight: 100 },
      { pool: 'static', weight: 0 },
    ]
    fixture.otherApplies(
      (d) => ({
        ...d,
        listeners: d.listeners.map((l) =>
          l.name === 'web' ? { ...l, routes: [{ name: 'release', hosts: [], paths: [], pools }] } : l,
        ),
      }),
      'a canary',
    )
    const weights = () => fixture.current.document.listeners[0]?.routes[0]?.pools?.map(({ weight }) => weight)
    const apply = async () => {
      await page.getByTestId('apply').and(page.locator(':enabled')).click()
      await page.getByTestId('applied-close').click()
    }
    await page.goto('/listeners/web')
    await settled(page)
    await page.getByTestId('route-open').click()
    await page.getByRole('button', { name: 'static gets 5 %', exact: true }).click()
    await apply()
    t.deepEqual(weights(), [95, 5])
    // The last step can still be undone after a reload.
    await page.reload()
    await settled(page)
    await page.getByTestId('route-open').click()
    t.deepEqual(await seriousFaults(page), [])
    await screenshot(page.getByTestId('traffic-steps'), 'traffic-steps-en-light')
    await page.getByTestId('step-back').click()
    await apply()
    t.deepEqual(weights(), [100, 0])
    await page.getByRole('slider', { name: 'Share of static' }).press('ArrowRight')
    await page.getByTestId('draft-bar').waitFor()
    await page.getByText('shop 99 %, static 1 %').waitFor()
    t.deepEqual(errors, [])
  })
})

withBrowser(
  'draining a member from the pool list explains the effect first, and preserves an open draft',
  async (t) => {
    await opened({ user: 'kim' }, async ({ page, fixture, errors }) => {
      const member = () => fixture.current.document.pools[0]?.members[0]
      await page.goto('/pools/api')
      await page.getByLabel('Weight of api-1').fill('7')
      await page.getByRole('link', { name: 'Pools', exact: true }).first().click()
      await page.getByTestId('open-shop').click()
      await page.getByTestId('drain-shop-1').click()
      await page.getByText('8 connections will drain').waitFor()
      await page.getByText('2 other members take new requests.').waitFor()
      t.deepEqual(await seriousFaults(page), [])
      await screenshot(page, 'member-drain-en-light')
      await page.getByTestId('confirm').click()
      await page.getByTestId('enable-shop-1').waitFor()
      t.is(member()?.state, 'drain')
      t.is(fixture.current.document.pools[1]?.members[0]?.weight, 1, 'the draft is not applied with it')
      await page.getByText(`Based on revision ${fixture.current.revision}`, { exact: true }).waitFor()
      t.is(await page.getByTestId('draft-count').innerText(), '1 change not applied')
      await page.getByTestId('enable-shop-1').click()
      await page.getByTestId('confirm').click()
      await page.getByTestId('drain-shop-1').waitFor()
      t.is(member()?.state, 'enabled')
      t.deepEqual(errors, [])
    })
  },
)
