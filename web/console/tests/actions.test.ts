import { expect } from 'vitest'

import { run, useBrowser, variation, visit } from './browser'
import { isAccessible } from './checks'
import { keyboardOf } from './keyboard'

const open = useBrowser()

const clicks = `
env { job.name = "clicks", job.mode = "STREAMING", checkpoint.interval = 500 }
source { FakeSource { row.num = 100000, split.num = 1000, split.read-interval = 500, schema { fields { id = bigint } } } }
sink { Console { log.print.data = false } }`

variation('a job is stopped with a savepoint and restored by keyboard alone', async () => {
  const id = await run(clicks)
  const { page } = await open()
  const { keyboard } = page
  await visit(page, `/jobs/${id}`)
  const status = (text: string) => page.locator('.job-head .status').getByText(text, { exact: true }).waitFor()
  const { tabTo, focused } = keyboardOf(page)
  await status('Running')

  await tabTo('Cancel job…')
  await keyboard.press('Enter')
  await page.getByText('To resume the job later').waitFor()
  await focused('Keep running')
  for (const colorScheme of ['light', 'dark'] as const) {
    await page.emulateMedia({ colorScheme, reducedMotion: 'reduce' })
    await isAccessible(page)
  }
  await keyboard.press('Escape')
  await focused('Cancel job…')

  await keyboard.press('Shift+Tab')
  await focused('Stop with savepoint…')
  await keyboard.press('Enter')
  await page.getByText('The savepoint is kept until you delete it.').waitFor()
  await tabTo('Stop with savepoint')
  await keyboard.press('Enter')
  await page.getByRole('status').getByText('Creating a savepoint of clicks').waitFor()
  await status('Savepoint')

  await tabTo('Restore job…')
  await keyboard.press('Enter')
  await page.getByText('The job resumes from savepoint').waitFor()
  await focused('Not now')
  await keyboard.press('Tab')
  await keyboard.press('Enter')
  await status('Running')
  await isAccessible(page)
})

variation('a confirmation follows what others do with the job', async () => {
  const id = await run(clicks)
  const { page } = await open()
  await visit(page, `/jobs/${id}`)
  await page.getByRole('button', { name: 'Cancel job…' }).click()
  const cancel = page.getByRole('button', { name: 'Cancel job', exact: true })
  await cancel.and(page.locator(':enabled')).waitFor()
  await page.evaluate(
    job => fetch(`/api/v1/jobs/${job}/actions`, { method: 'POST', headers: { 'Content-Type': 'application/json' }, body: '{"action":"savepoint"}' }),
    id,
  )
  await page.getByText('The job has already ended.').waitFor()
  await cancel.and(page.locator(':disabled')).waitFor()
})

/** A job that runs until it is stopped. */
const endless = (name: string, interval = 5000) => `
env { job.name = "${name}", job.mode = "STREAMING", checkpoint.interval = ${interval} }
source { FakeSource { row.num = 100000, split.num = 1000, split.read-interval = 1000, schema { fields { id = bigint } } } }
sink { Console { log.print.data = false } }`

variation('several jobs are stopped and restored together by keyboard alone', async () => {
  for (const name of ['till-1', 'till-2', 'till-3']) await run(endless(name))
  const { page } = await open()
  const { keyboard } = page
  await visit(page, '/jobs?q=till-#runs')
  const count = (status: string, n: number) => expect.poll(() => page.locator('td .status').getByText(status, { exact: true }).count()).toBe(n)
  const press = (name: string) => page.getByRole('button', { name, exact: true }).press('Enter')
  await count('Running', 3)

  await page.getByRole('checkbox', { name: /^till-3/ }).press('Space')
  await keyboard.press('Shift+ArrowDown')
  await page.getByText('2 selected').waitFor()
  await isAccessible(page)

  await press('Stop with savepoint…')
  await page.getByText('The savepoints are kept until you delete them.').waitFor()
  await page
    .locator(':focus')
    .and(page.getByRole('button', { name: 'Keep running' }))
    .waitFor()
  for (const colorScheme of ['light', 'dark'] as const) {
    await page.emulateMedia({ colorScheme, reducedMotion: 'reduce' })
    await isAccessible(page)
  }
  await press('Stop 2 jobs')
  await page.getByRole('status').getByText('Creating savepoints of 2 jobs').waitFor()
  await count('Savepoint', 2)
  await count('Running', 1)

  // The jobs are still selected, and the button that stopped them has given the focus to this one.
  await page
    .locator(':focus')
    .and(page.getByRole('button', { name: 'Restore jobs…' }))
    .press('Enter')
  await page.getByText('The jobs resume from their savepoints.').waitFor()
  await press('Restore 2 jobs')
  await count('Running', 3)
})

variation('a job that could not be changed is named, and the others are changed', async () => {
  await run(endless('shelf-1'))
  const kept = await run(endless('shelf-2'))
  const { page } = await open()
  await visit(page, '/jobs?q=shelf-#runs')
  await page.route(`**/jobs/${kept}/actions`, route => route.fulfill({ status: 409, json: { code: 'changed_meanwhile' } }))
  await page.getByRole('checkbox', { name: 'Select all jobs' }).check()
  await page.getByRole('button', { name: 'Cancel jobs…' }).click()
  await page.getByRole('button', { name: 'Cancel 2 jobs' }).click()
  await page.getByText('1 job was not changed.').waitFor()
  await isAccessible(page)
  expect(await page.getByRole('dialog').getByRole('listitem').allInnerTexts()).toEqual([
    expect.stringMatching(/^shelf-2\s+The job has changed/),
    expect.stringMatching(/^shelf-1\s+Canceling/),
  ])
  await page.keyboard.press('Escape')
  await page.locator('tr', { hasText: 'shelf-1' }).getByText('Canceled').waitFor()
  await page.locator('tr', { hasText: 'shelf-2' }).getByText('Running').waitFor()
})

variation('a running job goes back to a checkpoint', async () => {
  // It is a savepoint, because a checkpoint may be displaced by newer ones while the dialog is open.
  const id = await run(endless('shelf-3', 600_000))
  const { page } = await open()
  await visit(page, `/jobs/${id}?section=checkpoints#graph`)
  const status = (text: string) => page.locator('.job-head .status').getByText(text, { exact: true }).waitFor()
  const act = async (action: string, then: string) => {
    await page.evaluate(([job, body]) => fetch(`/api/v1/jobs/${job}/actions`, { method: 'POST', headers: { 'Content-Type': 'application/json' }, body }), [
      id,
      JSON.stringify({ action }),
    ] as const)
    await status(then)
  }
  await status('Running')
  await act('savepoint', 'Savepoint')
  await act('restore', 'Running')

  await page
    .getByRole('button', { name: /^Restore… from checkpoint/ })
    .last()
    .click()
  await page.getByText('The job is stopped first.').waitFor()
  await page.getByText(/written to Console again/).waitFor()
  await isAccessible(page)
  await page.getByRole('button', { name: 'Restore job', exact: true }).click()
  await page.getByRole('status').getByText('Restoring shelf-3').waitFor()
  await page.getByText(/^Run 3/).waitFor()
  await status('Running')
})
