import { describe, expect, inject, test } from 'vitest'

import { isReleaseCheck, looksOf, useBrowser, visit } from './browser'
import { fits, isAccessible, readsWell, worksByKeyboard } from './checks'

const { orders, prices, returns } = inject('jobs')
const node = `/nodes/${inject('cluster').nodes[0]?.addr}`

const pages = [
  '/overview',
  '/jobs',
  '/jobs?state=failed',
  '/jobs?q=no-such-job',
  `/jobs/${orders}`,
  ...['report', 'problems', 'graph', 'logs', 'runs', 'settings'].map(tab => `/jobs/${orders}#${tab}`),
  `/jobs/${prices}`,
  `/jobs/${prices}#report`,
  `/jobs/${returns}`,
  '/jobs/1',
  '/nodes',
  node,
  `${node}#logs`,
  `${node}#config`,
  '/nodes/no-such-node',
  '/events',
  '/events?q=no-such-event',
  '/manual/options',
  '/manual/options/sink/Jdbc',
  '/submit',
  '/sql',
  '/admin',
  '/admin#tokens',
  '/password',
  '/no-such-page',
  '/jobs#runs',
  '/connections',
  '/alerts',
  '/new',
  '/tables',
  '/manual/job-files#variables',
]

/** The pages that the gate checks. The release check has all. */
const usual = ['/overview', '/jobs', `/jobs/${orders}`, `/jobs/${orders}#report`, '/nodes', '/events', '/submit', '/sql', '/admin', '/connections', '/new']

const cases = pages.flatMap((path, i) => looksOf(i).map(look => ({ path, ...look }))).filter(({ path }) => isReleaseCheck || usual.includes(path))

describe('every page is accessible, fits, and works by keyboard alone', () => {
  const open = useBrowser()
  test.each(cases)('$path in $language, $theme, $width px', async ({ path, ...look }) => {
    const { page, errors } = await open(look)
    await visit(page, path)
    await fits(page)
    await readsWell(page)
    await isAccessible(page)
    await worksByKeyboard(page)
    expect(errors).toEqual([])
    await page.context().close()
  })
})
