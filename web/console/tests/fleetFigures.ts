import { randomUUID } from 'node:crypto'

import type { Page } from 'playwright-core'
import { afterAll, beforeAll, expect, test } from 'vitest'

import { plain, useBrowser } from './browser'
import { folder } from './cluster'
import { addFailures, countRuns, type Fleet, savedNames, startWithRuns } from './fleet'
import { median, ms, tell } from './measured'
import { startServer } from './servers'

const open = useBrowser()
const rounds = 7
let small: Fleet
let large: Fleet

// SEIKAN_FLEET names a folder that keeps both nodes for the next time.
beforeAll(async () => {
  const [temporary, remove] = folder()
  const dir = process.env.SEIKAN_FLEET ?? temporary
  const postgres = await startServer('postgres')
  small = await startWithRuns(`${dir}/small`, 10, 100)
  large = await startWithRuns(`${dir}/large`, 950, 50_000)
  await addFailures(large, new URL(postgres.env.POSTGRES_URL!))
  postgres.stop()
  await large.call('/api/v1/overview') // reads the outline of each run, once
  await new Promise(done => setTimeout(done, 30_000)) // a new master checks the whole state
  expect(await savedNames(large)).toHaveLength(1000)
  expect(await countRuns(large)).toBeGreaterThanOrEqual(50_000)
  return remove
}, 3_600_000)
afterAll(() => Promise.all([small?.stop(), large?.stop()]))

/** Calls two measurements in turn, and reports the ratio of their medians. The first round fills the caches. */
async function compare(what: string, many: () => Promise<number>, few: () => Promise<number>) {
  const first = await many()
  await few()
  const ofMany: number[] = []
  const ofFew: number[] = []
  for (let i = 0; i < rounds; i++) {
    ofMany.push(await many())
    ofFew.push(await few())
  }
  const ratio = median(ofMany) / median(ofFew)
  tell(what, `${ratio.toFixed(1)} ×: ${ms(median(ofMany))} against ${ms(median(ofFew))}; the first time ${ms(first)}`)
}

/** The time from the start of a page's load until the frame that shows the first screen without placeholders. */
async function untilUsable(page: Page, url: string): Promise<number> {
  await page.goto(url)
  await page.waitForFunction(() => performance.getEntriesByName('usable').length)
  const took = await page.evaluate(() => performance.getEntriesByName('usable')[0]?.startTime ?? NaN)
  await page.goto('about:blank')
  await page.waitForTimeout(1500) // the node then has no answer ready
  return took
}

test.each([
  ['Overview', '/overview'],
  ['Jobs', '/jobs'],
])('%s until usable', async (name, path) => {
  const { page } = await open({ ...plain, width: 1280 }, { signedIn: false })
  await page.context().addCookies([small, large].map(({ session, url }) => ({ ...session, url })))
  await page.addInitScript(() => {
    const look = () => {
      const isUsable = document.querySelector('main a[href*="/console/saved/"], main a[href*="/console/jobs/"]') && !document.querySelector('.bone')
      if (!isUsable) return requestAnimationFrame(look)
      requestAnimationFrame(() => requestAnimationFrame(() => performance.mark('usable')))
    }
    look()
  })
  await compare(
    `${name} until usable: 1,000 jobs and 50,000 runs against 10 jobs`,
    () => untilUsable(page, large.url + path),
    () => untilUsable(page, small.url + path),
  )
})

test('pausing', async () => {
  const all = await savedNames(large)
  const act = (action: string, names: string[]) =>
    large.call<{ changed: string[] }>('/api/v1/saved-job-actions', { action, names, id: randomUUID(), brief: true }) // as the console does
  const pause = async (names: string[]) => {
    await new Promise(done => setTimeout(done, 2000)) // the node finishes the work that follows a change
    const began = performance.now()
    const { changed } = await act('pause', names)
    const took = performance.now() - began
    expect(changed).toHaveLength(names.length)
    await act('resume', names)
    return took
  }
  await compare(
    'Pausing 1,000 scheduled jobs against one',
    () => pause(all),
    () => pause(all.slice(-1)),
  )
})
