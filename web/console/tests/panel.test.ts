import { writeFileSync } from 'node:fs'

import type { Page } from 'playwright-core'
import { expect, inject, onTestFinished } from 'vitest'

import { settled, useBrowser, variation } from './browser'
import { fits, isAccessible, readsWell, worksByKeyboard } from './checks'
import { addConnection, seikan, uniqueName, usePostgres } from './postgres'
import { beginJob, editJob, reviewChanges, selectAllTables } from './wizard'

const open = useBrowser()
const slow = { timeout: 400_000 }
const patient = { timeout: 120_000, interval: 300 }

const button = (page: Page, name: string) => page.getByRole('button', { name, exact: true })
const box = (page: Page, name: string) => page.getByRole('checkbox', { name, exact: true })
const samples = (page: Page) => page.getByRole('region', { name: 'Sample rows' })

async function check(page: Page) {
  await settled(page)
  await fits(page)
  await readsWell(page)
  await isAccessible(page)
}

variation('New job checks each table, its statements solve the problems, and it samples before a target is chosen', slow, async () => {
  const role = uniqueName('reader')
  const source = addConnection(
    'shop',
    `CREATE ROLE ${role} LOGIN PASSWORD 'reader-secret';
    CREATE TABLE orders (id int PRIMARY KEY, code text); INSERT INTO orders VALUES (1, '7'), (2, 'seven'); ANALYZE orders;
    CREATE TABLE notes (note text); CREATE TABLE wages (id int PRIMARY KEY); GRANT SELECT ON orders, notes TO ${role}`,
  )
  const url = `url=jdbc:postgresql://${usePostgres().host}/${source.name}`
  seikan('connection', 'set', role, '-m', 'cluster', '--type', 'Jdbc', url, `user=${role}`, 'password=reader-secret')

  const { page, errors } = await open()
  await beginJob(page, role)
  await selectAllTables(page)
  await page.getByText('1 of 3 tables, about 2 rows').waitFor()
  await page.getByRole('row', { name: /public\.wages .*No permission to read/ }).waitFor()
  await page.getByRole('row', { name: /public\.notes .*No primary key/ }).waitFor()
  expect(await box(page, 'public.wages').isDisabled()).toBe(true)
  await check(page)
  source.psql((await page.locator('.command code').allInnerTexts()).join('\n'))
  await button(page, 'Check again').first().click()
  await button(page, 'Problems 0').waitFor()
  await selectAllTables(page)
  await page.getByText('3 of 3 tables').waitFor()

  await button(page, 'public.orders').click()
  await page.getByLabel('Target type of code').selectOption('Other…')
  await page.getByLabel('Target type of code').fill('int')
  await samples(page)
    .getByRole('row', { name: /Rejected: .*does not fit/ })
    .waitFor()
  await page.getByLabel('Mask of code').selectOption('Hash')
  await samples(page)
    .getByRole('row', { name: /^1 [0-9a-f]{64}$/ })
    .waitFor()
  expect(await samples(page).innerText()).not.toContain('seven') // not even as the reason for a rejection

  await page.getByLabel('Target name of code').fill('id')
  await page.getByRole('alert').getByText('choose a name that no other column has').waitFor()
  await button(page, 'Close').click()
  await page.getByText('Correct the error in public.orders').waitFor()
  expect(await button(page, 'Continue').isDisabled()).toBe(true)
  expect(errors).toEqual([])
})

variation('Edit job masks a column, leaves one out and filters the rows of a running job', slow, async () => {
  const crm = addConnection(
    'crm',
    `CREATE TABLE accounts (id int PRIMARY KEY);
    CREATE TABLE contacts (id int PRIMARY KEY, phone text, tax text, region text);
    INSERT INTO contacts VALUES (1, '555-0141', 't1', 'emea'), (2, '555-0142', 't2', 'test'), (3, '555-0143', 't3', 'amer')`,
  )
  const warehouse = addConnection('warehouse')
  const name = uniqueName('contacts')
  const path = `${inject('cluster').dir}/${name}.conf`
  writeFileSync(
    path,
    `env { job.name = ${name}, job.mode = STREAMING, checkpoint.interval = 300, types = native }
source { Postgres-CDC { connection = ${crm.name}, table-names = ["${crm.name}.public.accounts", "${crm.name}.public.contacts"] } }
sink { Jdbc { connection = ${warehouse.name}, generate_sink_sql = true, table = "public.\${table_name}" } }
`,
  )
  seikan('job', 'save', path, '-m', 'cluster', '--trigger', 'continuous')
  onTestFinished(() => void seikan('job', 'remove', name, '-m', 'cluster'))
  const copies = () => warehouse.query("SELECT string_agg(contacts::text, ' ' ORDER BY id) FROM contacts")
  await expect.poll(copies, patient).toBe('(1,555-0141,t1,emea) (2,555-0142,t2,test) (3,555-0143,t3,amer)')

  const { page, errors } = await open()
  await editJob(page, name)
  await button(page, 'public.contacts').click()
  await samples(page).getByRole('row', { name: '1 555-0141 t1 emea' }).waitFor()
  await expect.poll(() => page.getByLabel('Mask of id').locator('option').allTextContents()).toEqual(['No mask', 'Hash'])
  await page.getByLabel('Mask of phone').selectOption('Keep last')
  expect(await page.locator('main').innerText()).not.toContain('555-0141') // at once, not only with the next sample
  await box(page, 'Include tax').uncheck()

  const filter = page.getByLabel('Copy only rows where')
  await filter.fill("regin <> 'test'")
  await page.getByRole('alert').getByText('did you mean region?').waitFor()
  expect(await filter.getAttribute('aria-invalid')).toBe('true')
  await filter.fill("region <> 'test'")
  await page.getByText('Matches 2 of 3 rows').waitFor()
  await samples(page).getByRole('row', { name: '1 ****0141 emea' }).waitFor()
  await samples(page).getByRole('row', { name: '2 Left out by the filter' }).waitFor()

  // A table that is removed and chosen again keeps its mask.
  await box(page, 'public.contacts').uncheck()
  await page.getByRole('row', { name: /public\.contacts .*Removed/ }).waitFor()
  await box(page, 'public.contacts').check()
  await page.getByRole('row', { name: '1 column left out, 1 mask, filter Edited' }).waitFor()
  await samples(page).getByRole('row', { name: '1 ****0141 emea' }).waitFor()
  await check(page)
  await worksByKeyboard(page)

  await reviewChanges(page)
  await page.getByRole('checkbox', { name: 'Delete the rows of public.contacts' }).check()
  await page.getByRole('checkbox', { name: 'Drop the column tax' }).check()
  await button(page, 'Save and delete data…').click()
  await button(page, 'Delete data').click()
  await expect.poll(copies, patient).toBe('(1,****0141,emea) (3,****0143,amer)')
  crm.psql("INSERT INTO contacts VALUES (4, '555-0144', 't4', 'test'), (5, '555-0145', 't5', 'apac')")
  await expect.poll(copies, patient).toBe('(1,****0141,emea) (3,****0143,amer) (5,****0145,apac)')
  expect(errors).toEqual([])
})
