import { expect } from 'vitest'

import { run, useBrowser, variation, visit } from './browser'
import { wide } from './jobs'
import { listMany } from './many'

/** The most rows or vertices that a page may hold. */
const most = 300
const open = useBrowser()

variation('5,000 jobs can be scrolled from end to end', async () => {
  const { page } = await open()
  await listMany(page, 5000)
  await visit(page, '/jobs#runs')
  const last = page.getByRole('link', { name: 'job-5000', exact: true })
  const rows = page.locator('main tr')
  await page.mouse.move(700, 500)
  while (!(await last.isVisible())) {
    await page.mouse.wheel(0, 20_000)
    await page.locator('main tbody tr .name').first().waitFor()
    expect(await rows.count()).toBeLessThanOrEqual(most)
  }
  await page.keyboard.press('Home')
  await page.getByRole('link', { name: 'job-1', exact: true }).waitFor()
  expect(await rows.count()).toBeLessThanOrEqual(most)
})

variation('a graph of 200 vertices can be opened by keyboard and read to its end', async () => {
  const job = await run(wide)
  const { page } = await open()
  await visit(page, `/jobs/${job}#graph`)
  const vertices = page.locator('[data-vertex]')
  const closed = page.locator('button[data-pipeline]')
  await closed.first().waitFor()
  for (let left = await closed.count(); left > 0; left--) {
    await closed.first().press('Enter')
    expect(await vertices.count()).toBeLessThanOrEqual(most)
  }
  await vertices.first().waitFor()

  await visit(page, `/jobs/${job}?view=table#graph`)
  expect(await page.locator('main tr').count()).toBeLessThanOrEqual(most)
  await page.keyboard.press('End')
  await page.getByText('shop.table_9').first().waitFor()
})
