import type { Page } from 'playwright-core'
import { expect, inject, onTestFinished, test } from 'vitest'

import type { Guided } from '../src/api/client'
import { plain, settled, useBrowser, variation, visit } from './browser'
import { fits, isAccessible, readsWell } from './checks'
import { addConnection, type Database, seikan, uniqueName, usePostgres } from './postgres'

const open = useBrowser()
const origin = new URL(inject('cluster').url).origin

const items = 'CREATE TABLE items (id int PRIMARY KEY, qty int, mail text);'
const rows = `INSERT INTO items VALUES (1, 1, 'ann@example.com'), (7654321, -4711, 'bob@example.com')`

const click = (page: Page, name: string | RegExp) => page.getByRole('button', { name, exact: true }).click()
const heading = (page: Page, name: string) => page.getByRole('heading', { name, exact: true }).waitFor()
const status = (page: Page, text: string) => page.locator('.job-head .status').getByText(text, { exact: true }).waitFor()
const rowFacts = (page: Page) => page.locator('.cause-row dd').allInnerTexts()

async function post(page: Page, path: string, data: object) {
  const answer = await page.request.post(`${origin}/api/v1${path}`, { data, headers: { Origin: origin } })
  expect(answer.ok(), await answer.text()).toBe(true)
  return answer
}

/** Saves the job that the wizard writes for the table items. */
async function saveJob(page: Page, source: Database, target: Database, more: Partial<Guided> = {}) {
  const name = uniqueName('items')
  const choices = { name, source: source.name, target: target.name, within: 'public', tables: ['public.items'], ...more }
  const { text } = (await (await post(page, '/editor/draft', choices)).json()) as { text: string }
  await post(page, '/saved-jobs', { name, text })
  onTestFinished(() => void seikan('job', 'remove', name, '-m', 'cluster'))
  return name
}

/** Runs a saved job until it fails, and returns the path of the run. */
async function fail(page: Page, name: string) {
  await visit(page, `/saved/${name}`)
  await click(page, 'Run now')
  await status(page, 'Failed')
  await page.getByRole('tab', { name: 'Problems', selected: true }).waitFor()
  return new URL(page.url()).pathname.replace('/console', '')
}

async function signInViewer(admin: Page) {
  const name = uniqueName('viewer')
  const { path } = (await (await post(admin, '/users', { name, role: 'viewer' })).json()) as { path: string }
  onTestFinished(() => void seikan('user', 'remove', name))
  const { page } = await open(plain, { signedIn: false })
  await post(page, '/setup', { token: new URL(path, origin).searchParams.get('token'), password: 'seven unrelated tunnels' })
  return page
}

test('a failed run names its row to operators, and its remedy copies the other rows', async () => {
  const source = addConnection('stock', items + rows)
  const target = addConnection('store', `${items} ALTER TABLE items ADD CONSTRAINT positive CHECK (qty > 0 OR mail = '')`)
  const { page, errors } = await open()
  const run = await fail(page, await saveJob(page, source, target, { columns: { 'public.items': { masks: { mail: 'keep_last:4' } } } }))
  const answerTo = async (reader: Page) => (await reader.request.get(`${origin}/api/v1${run}/exceptions`)).text()
  await heading(page, 'A row violates a constraint of the target')
  expect(await rowFacts(page)).toEqual(['public.items', 'id = 7654321', 'qty', '-4711'])
  expect(await page.getByRole('tabpanel').innerText()).not.toMatch(/Job file|Jdbc|Rejected\s+0/)
  expect(await answerTo(page)).not.toContain('bob@')
  await settled(page)
  await fits(page)
  await readsWell(page)
  await isAccessible(page)

  const viewer = await signInViewer(page)
  await visit(viewer, run)
  await heading(viewer, 'A row violates a constraint of the target')
  expect(await answerTo(viewer)).not.toMatch(/7654321|-4711|bob@/)
  expect(await viewer.getByRole('tabpanel').innerText()).not.toMatch(/Job file|Allow 100/)
  for (const path of ['/jobs', '/']) {
    await visit(viewer, path)
    await viewer.getByText('A row violates a constraint of the target').first().waitFor()
    expect(await viewer.locator('main').innerText()).not.toMatch(/7654321|-4711|bob@|failed: Sink/)
  }

  await click(page, 'Allow 100 rejected rows…')
  await page.getByText('A run may reject up to 100 rows instead of 0.').waitFor()
  await click(page, 'Save job')
  await page.getByRole('tab', { name: 'Problems' }).click()
  await page.getByText('Version 2 was saved after this run began').waitFor()
  await click(page, 'Run now')
  await status(page, 'Finished')
  expect(target.psql('SELECT id FROM items')).toBe('1')
  await page.locator('.job-head').getByRole('link', { name: '1 rejected row' }).waitFor()
  expect(errors).toEqual([])
})

test('a job that was written as a file shows the line of its input and of its file', async () => {
  const { page } = await open()
  await visit(page, `/jobs/${inject('jobs').prices}#problems`)
  await heading(page, 'A row of the source cannot be read')
  expect((await rowFacts(page)).join()).toMatch(/prices\.csv, line \d+,price,"/)
  await page.getByText(/^Job file, line \d+$/).waitFor()
  await page.getByText('At least once').click()
  await page.getByText(/^Because rows since the last checkpoint/).waitFor()
  await click(page, 'Open in editor')
  await heading(page, 'supplier-prices')
})

variation('the remedy for a refused login changes the password and runs the job again', async () => {
  const source = addConnection('stock', items + rows)
  const target = addConnection('store')
  const { name } = target
  target.psql(`CREATE ROLE ${name} LOGIN SUPERUSER PASSWORD 'first-secret'`)
  const options = [`url=jdbc:postgresql://${usePostgres().host}/${name}`, `user=${name}`, 'password=first-secret']
  seikan('connection', 'set', name, '-m', 'cluster', '--type', 'Jdbc', ...options)
  const { page } = await open()
  const job = await saveJob(page, source, target)
  target.psql(`ALTER ROLE ${name} PASSWORD 'second-secret'; SELECT pg_terminate_backend(pid) FROM pg_stat_activity WHERE usename = '${name}'`)
  await fail(page, job)
  await heading(page, 'The job could not connect to its target')
  await click(page, `Edit connection ${name}`)
  await page.getByLabel('New password').fill('second-secret')
  await click(page, 'Save connection')
  await click(page, 'Run job')
  await expect.poll(() => target.query('SELECT count(*) FROM items')).toBe('2')
})

variation('the remedy for a missing column leads to the step that adds the column', async () => {
  const source = addConnection('stock', items + rows)
  const target = addConnection('store', items)
  const { page } = await open()
  const job = await saveJob(page, source, target)
  target.psql('ALTER TABLE items DROP mail')
  await fail(page, job)
  await heading(page, 'A target lacks a column or a key that the job needs')
  await click(page, 'Check the target')
  await click(page, /missing columns/)
  await click(page, 'Review changes')
  await click(page, 'Save job')
  await click(page, 'Run now')
  await expect.poll(() => target.query('SELECT count(mail) FROM items')).toBe('2')
})
