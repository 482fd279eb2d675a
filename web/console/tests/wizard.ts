// The clicks of New job and Edit job. A button that is disabled during a check is clicked once the check has passed.
import type { Page } from 'playwright-core'

import { visit } from './browser'

const button = (page: Page, name: string) => page.getByRole('button', { name, exact: true })

/** Chooses the source on the first step, which opens the Tables step. */
export async function chooseSource(page: Page, connection: string) {
  await page.getByRole('button').filter({ has: page.getByText(connection, { exact: true }) }).click()
  await page.waitForURL(/step=tables/)
}

/** Opens New job with a source. */
export async function beginJob(page: Page, connection: string) {
  await visit(page, '/new')
  await chooseSource(page, connection)
}

/** Selects all tables that have no problem. */
export async function selectAllTables(page: Page) {
  await page.getByRole('checkbox', { name: 'Select all' }).check()
}

/** Continues with the next step, and waits until it is shown. The URL changes earlier. */
export async function next(page: Page) {
  const current = page.locator('.stepper [aria-current=step] b')
  const before = (await current.textContent()) ?? ''
  await button(page, 'Continue').click()
  await current.filter({ hasNotText: before }).waitFor()
}

/** Chooses the target's connection, and waits until its fields are there. within is its schema, folder, table or topic. */
export async function chooseTarget(page: Page, connection: string, within?: string) {
  await page.getByLabel('Connection', { exact: true }).selectOption(connection)
  await page.getByLabel('Rejected rows allowed').waitFor()
  if (within !== undefined) await page.getByLabel(/^(Schema|Folder|Table|Topic, .*)$/).fill(within)
}

/** Chooses a card of the Trigger step. */
export async function chooseTrigger(page: Page, title: 'Once' | 'On a schedule' | 'After another job' | 'Continuously') {
  await page.getByRole('radio', { name: title }).check()
}

/** Saves and starts the reviewed job, and returns the ID of its run. An upload's button is "Start job". */
export async function start(page: Page, name = 'Save and start'): Promise<string> {
  await button(page, name).click()
  await page.waitForURL(/jobs\/\d+/)
  return /jobs\/(\d+)/.exec(page.url())![1]!
}

/** Goes from the Tables step to a run of a job that is started by hand, and returns the run's ID. */
export async function copyOnce(page: Page, target: string, within?: string): Promise<string> {
  await next(page)
  await chooseTarget(page, target, within)
  await next(page)
  await next(page)
  return start(page)
}

/** Opens a step through the stepper. */
export async function openStep(page: Page, step: 'Source' | 'Tables' | 'Target' | 'Trigger' | 'Review') {
  await page.getByRole('list', { name: 'Steps' }).getByRole('link', { name: new RegExp(`^${step}`) }).click()
  await page.waitForURL(new RegExp(`step=${step.toLowerCase()}`))
}

/** Opens Edit job, which begins with the Tables step. */
export async function editJob(page: Page, name: string) {
  await visit(page, `/saved/${encodeURIComponent(name)}/edit`)
  await page.getByText('No changes yet').waitFor()
}

/** Opens the last step of Edit job. */
export async function reviewChanges(page: Page) {
  await button(page, 'Review changes').click()
  await page.waitForURL(/step=review/)
}
