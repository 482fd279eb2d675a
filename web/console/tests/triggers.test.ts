import { writeFileSync } from 'node:fs'

import type { Page } from 'playwright-core'
import { expect, inject, onTestFinished, test } from 'vitest'

import { settled, useBrowser, variation, visit } from './browser'
import { fits, isAccessible, readsWell, worksByKeyboard } from './checks'
import { keyboardOf } from './keyboard'
import { addConnection, type Database, seikan, uniqueName } from './postgres'
import { chooseTrigger } from './wizard'

const open = useBrowser()

const tables = `
CREATE TABLE orders (id int PRIMARY KEY, day date, region text);
INSERT INTO orders VALUES (1, '2020-03-01', 'north'), (2, '2020-03-02', 'north'), (3, '2020-03-02', 'south'),
  (4, '2020-03-03', 'north'), (5, '2020-03-04', 'north');
CREATE TABLE loaded (id int);
CREATE TABLE totals (day text, orders bigint);`

const ordersOfDay = "SELECT id FROM orders WHERE day = '${run_date}' AND region = '${region}'"
const loadedIDs = "SELECT string_agg(id::text, ',' ORDER BY id) FROM loaded"

/** Saves a manual job that appends the result of a query to a table, and returns its name. */
function saveJob(db: Database, query: string, table: string, env = '') {
  const name = uniqueName(table)
  const path = `${inject('cluster').dir}/${name}.conf`
  const file = `
env { job.name = "${name}", job.retry.times = 0, ${env} }
source { Jdbc { connection = "${db.name}", query = "${query}" } }
sink { Jdbc { connection = "${db.name}", generate_sink_sql = true, database = "${db.name}", table = "public.${table}" } }`
  writeFileSync(path, file)
  seikan('job', 'save', path, '-m', 'cluster')
  onTestFinished(() => void seikan('job', 'remove', name, '-m', 'cluster'))
  return name
}

function userOf(page: Page) {
  return {
    click: (name: string) => page.getByRole('button', { name, exact: true }).click(),
    field: (label: string) => page.getByLabel(label, { exact: true }),
    check: async () => {
      await settled(page)
      await fits(page)
      await readsWell(page)
      await isAccessible(page)
    },
  }
}

test('a job runs with parameters, and another one runs after it', async () => {
  const db = addConnection('chain', tables)
  const load = saveJob(db, ordersOfDay, 'loaded', 'parameters { region = north }')
  const report = saveJob(db, "SELECT '${run_date}'::text AS day, count(*) AS orders FROM loaded", 'totals')
  const { page, errors } = await open()
  const { click, field, check } = userOf(page)
  const header = page.locator('.job-head')

  await visit(page, `/saved/${report}`)
  await header.getByText('Not run yet').waitFor()
  await page.getByRole('tab', { name: 'Settings' }).click()
  await click('Change trigger')
  await chooseTrigger(page, 'After another job')
  await field('Start after').selectOption(load)
  expect(await field('Start after').getByRole('option', { name: report }).count(), 'the job itself').toBe(0)
  await check()
  await click('Save trigger')
  await header.getByRole('link', { name: load }).waitFor()
  await click('Add label')
  await field('Label').fill('nightly')
  await page.keyboard.press('Enter')
  await page.getByRole('dialog').waitFor({ state: 'detached' })
  await page.getByRole('button', { name: 'Remove label nightly' }).waitFor()
  await check()
  await worksByKeyboard(page)

  await header.getByRole('link', { name: load }).click()
  await page.getByRole('heading', { level: 1, name: load }).waitFor()
  await click('Run now…')
  await field('run_date').fill('2020-03-02')
  await field('region').fill('south')
  await check()
  await click('Run job')
  await expect.poll(() => db.query(loadedIDs)).toBe('3')
  await expect.poll(() => db.query('SELECT * FROM totals')).toBe('2020-03-02|1')

  await page.waitForURL(/\/jobs\/\d+$/)
  await header.getByText('region = south, run_date = 2020-03-02').waitFor()
  await visit(page, `/saved/${report}`)
  await header.getByText('Run 1 by trigger, version 1').waitFor()
  await header.locator('.status').getByText('Finished', { exact: true }).waitFor() // before the job is removed
  expect(errors).toEqual([])
})

variation('a scheduled job warns of a filter with gaps, and lists a failed period until it is run', async () => {
  const db = addConnection('periods', `${tables} ALTER TABLE loaded ADD CONSTRAINT broken CHECK (id < 0);`)
  const dated = saveJob(db, ordersOfDay, 'loaded', 'parameters { region = north }')
  const load = saveJob(db, "SELECT id FROM orders WHERE day < '${run_period_end}'", 'loaded')
  for (const name of [dated, load]) seikan('job', 'save', '-n', name, '--schedule', '0 2 29 2 *', '-m', 'cluster')
  const { page, errors } = await open()
  const { click, check } = userOf(page)

  await visit(page, `/saved/${dated}`)
  await page.getByRole('link', { name: 'Filter by the run’s period' }).waitFor()
  await check()

  await visit(page, `/saved/${load}`)
  await click('Run now…')
  await click('Run job')
  await page.getByRole('link', { name: 'Some periods were missed' }).click()
  await page.locator('.missed-periods').getByText('Failed').waitFor()
  await check()
  db.psql('ALTER TABLE loaded DROP CONSTRAINT broken')
  await click('Run period…')
  await click('Run job')
  await page.locator('.job-head .status').getByText('Finished', { exact: true }).waitFor()
  await page.locator('.missed-periods').waitFor({ state: 'detached' })
  expect(db.query(loadedIDs)).toBe('1,2,3,4,5')
  expect(errors).toEqual([])
})

variation('a range of dates is backfilled, resumed after a failed run, and canceled', async () => {
  const constraints = 'ALTER TABLE loaded ADD CONSTRAINT second_day CHECK (id <> 2), ADD CONSTRAINT fourth_day CHECK (id <> 5);'
  const db = addConnection('backfill', tables + constraints)
  const load = saveJob(db, ordersOfDay, 'loaded', 'parameters { region = north }')
  const { page, errors } = await open()
  const { click, field, check } = userOf(page)
  const progress = (name: string) => page.getByRole('heading', { name, exact: true }).waitFor()
  const openBackfill = async () => {
    await click('More')
    await page.getByRole('menuitem', { name: 'Backfill…' }).click()
    await field('From').waitFor()
  }

  await visit(page, `/saved/${load}`)
  await openBackfill()
  await page.keyboard.press('Escape')
  await keyboardOf(page).focused('More')
  await openBackfill()
  await field('From').fill('2020-03-01')
  await field('Up to and including').fill('2020-03-04')
  await page.getByText('4 runs, one for each day').waitFor()
  await check()
  await click('Start 4 runs')

  await progress('Backfill stopped after 1 of 4 runs')
  expect(db.query(loadedIDs)).toBe('1')
  await check()
  db.psql('ALTER TABLE loaded DROP CONSTRAINT second_day')
  await click('Resume backfill')
  await progress('Backfill stopped after 3 of 4 runs')
  await click('Cancel backfill…')
  await click('Cancel backfill')
  await progress('Backfill canceled after 3 of 4 runs')
  expect(db.query(loadedIDs)).toBe('1,2,4')
  expect(errors).toEqual([])
})
