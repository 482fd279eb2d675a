import { readdirSync } from 'node:fs'

import { expect, inject, test } from 'vitest'

import { useBrowser, visit } from './browser'
import { keyboardOf } from './keyboard'

const open = useBrowser()

test('a job is built from a form, previewed, submitted, stopped with a savepoint and restored by keyboard alone', async () => {
  const { page, errors } = await open()
  const { keyboard } = page
  const { tabTo, press, enter, focused } = keyboardOf(page)
  const status = (text: string) => page.locator('.job-head .status').getByText(text, { exact: true }).waitFor()
  const folder = `${inject('cluster').dir}/by-keyboard`
  await visit(page, '/submit')
  await tabTo('Plan', 'tab')
  await keyboard.press('ArrowRight')

  await press('Job')
  await enter('job.name', 'by-keyboard')
  await tabTo('job.mode', 'combobox')
  await keyboard.type('STREAMING')
  await enter('checkpoint.interval', '500')
  await press('FakeSource')
  await enter('row.num', '10000')
  await enter('split.num', '10000')
  await enter('split.read-interval', '100')
  await press('Console')
  await press('Remove Console')
  await press('Add')
  await page.getByRole('dialog', { name: 'Add to the job' }).waitFor()
  await keyboard.type('LocalFile')
  await keyboard.press('Enter')
  await enter('path', folder)

  await press('Preview 10 rows')
  await page.getByRole('region', { name: 'First rows' }).getByRole('row').nth(1).waitFor()
  await press('Submit job')
  await page.getByRole('heading', { name: 'by-keyboard' }).waitFor()
  await status('Running')
  await expect.poll(() => readdirSync(folder).length).toBeGreaterThan(0)

  await press('Stop with savepoint…')
  await focused('Keep running')
  await press('Stop with savepoint')
  await status('Savepoint')
  await press('Restore job…')
  await focused('Not now')
  await press('Restore job')
  await status('Running')
  expect(errors).toEqual([])
})
