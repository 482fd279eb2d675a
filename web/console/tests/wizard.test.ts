import { writeFileSync } from 'node:fs'

import type { Page } from 'playwright-core'
import { expect, inject, test } from 'vitest'

import { settled, useBrowser, variation, visit } from './browser'
import { fits, isAccessible, readsWell, worksByKeyboard } from './checks'
import { addConnection, seikan, uniqueName, usePostgres } from './postgres'
import { beginJob, chooseTarget, chooseTrigger, copyOnce, editJob, next, openStep, reviewChanges, selectAllTables, start } from './wizard'

const open = useBrowser()
const slow = { timeout: 300_000 }

const click = (page: Page, name: string) => page.getByRole('button', { name, exact: true }).click()
const finished = (page: Page) => page.locator('.job-head .status').getByText('Finished', { exact: true }).waitFor()

async function check(page: Page) {
  await settled(page)
  await fits(page)
  await readsWell(page)
  await isAccessible(page)
}

function save(text: string) {
  const path = `${inject('cluster').dir}/${uniqueName('job')}.conf`
  writeFileSync(path, text)
  seikan('job', 'save', path)
}

test('New job says what is missing, keeps its choices, and asks before it replaces data', slow, async () => {
  const { host, psql } = usePostgres()
  const user = uniqueName('reader')
  psql('postgres', `CREATE ROLE ${user} LOGIN PASSWORD 'secret'`)
  const source = addConnection(
    'shop',
    `CREATE TABLE items (id int PRIMARY KEY, name text); INSERT INTO items VALUES (1, 'pen'), (2, 'ink');
    CREATE TABLE notes (LIKE items INCLUDING ALL); GRANT SELECT ON items, notes TO ${user}`,
  )
  const target = addConnection(
    'store',
    `CREATE SCHEMA copy; CREATE TABLE copy.items (id int PRIMARY KEY, name varchar(9)); INSERT INTO copy.items VALUES (7, 'old');
    ALTER TABLE copy.items OWNER TO ${user}; GRANT USAGE ON SCHEMA copy TO ${user};
    GRANT CREATE ON SCHEMA public TO ${user} -- for the table in which a job notes an incomplete copy`,
  )
  for (const { name } of [source, target]) {
    seikan('connection', 'set', name, '-m', 'cluster', `url=jdbc:postgresql://${host}/${name}`, `user=${user}`, 'password=secret')
  }
  const { page, errors } = await open()
  const blocked = async (status: string) => {
    await page.getByText(status).waitFor()
    expect(await page.getByRole('button', { name: 'Continue' }).isDisabled()).toBe(true)
    expect(await page.locator('main').innerText()).not.toContain('option "')
  }
  await beginJob(page, source.name)
  await selectAllTables(page)
  await next(page)
  await chooseTarget(page, target.name, 'copy')

  const grant = `GRANT USAGE, CREATE ON SCHEMA copy TO ${user};`
  await page.getByText(grant).waitFor()
  await blocked('Fix 1 problem to continue')
  await page.getByRole('row', { name: 'Exists, 1 row 1 stricter column' }).waitFor()
  await check(page)
  await worksByKeyboard(page)
  target.psql(grant)
  await click(page, 'Check again')
  await page.getByText('1 new table, 1 existing').waitFor()

  target.psql('ALTER TABLE copy.items RENAME name TO label')
  await page.getByRole('radio', { name: /^Replace/ }).check()
  await page.getByText(/ALTER TABLE .*items.* ADD/).waitFor()
  await blocked('Fix 1 problem to continue')
  await page.getByRole('button', { name: /^Add missing columns/ }).waitFor()
  target.psql('ALTER TABLE copy.items RENAME label TO name')
  await click(page, 'Check again')
  await page.getByText('1 new table, 1 existing').waitFor()

  const notes = page.getByLabel('Target of public.notes')
  await notes.fill('items')
  await notes.press('Enter')
  await blocked('Give every table its own target to continue')
  await notes.fill('remarks')
  await notes.press('Enter')
  await page.getByRole('radio', { name: /^Replace/ }).check()
  await next(page)

  await chooseTrigger(page, 'Continuously')
  await page.getByText(`ALTER ROLE "${user}" REPLICATION;`).waitFor()
  await blocked('or choose another trigger')
  await check(page)
  await chooseTrigger(page, 'Once')

  await page.getByRole('navigation').getByRole('link', { name: 'Nodes' }).click()
  await click(page, 'Keep editing')
  await page.goBack()
  expect(await notes.inputValue()).toBe('remarks')
  await click(page, 'View job file')
  await page.getByRole('dialog').getByText('remarks').first().waitFor()
  expect(await page.getByRole('dialog').innerText()).not.toMatch(/dirty\.max-count|secret/)
  await page.keyboard.press('Escape')
  await next(page)
  await next(page)
  await click(page, 'Save and start')
  await page
    .getByRole('dialog')
    .getByText(/Existing data is deleted from .*items/)
    .waitFor()
  expect(target.psql('SELECT name FROM copy.items')).toBe('old')
  await start(page, 'Replace data')
  await finished(page)
  expect(target.psql('SELECT name FROM copy.items ORDER BY id; SELECT count(*) FROM copy.remarks')).toBe('pen\nink\n0')
  expect(errors).toEqual([])
})

variation('an incremental copy gets a table prefix, and all rows reach the new target', slow, async () => {
  const source = addConnection(
    'orders',
    `CREATE TABLE orders (id int PRIMARY KEY, updated_at timestamp NOT NULL);
    INSERT INTO orders SELECT i, timestamp '2020-01-01' + i * interval '1 day' FROM generate_series(1, 100) i`,
  )
  const target = addConnection('archive')
  const name = `${source.name}-to-${target.name}`
  const { page, errors } = await open()
  await beginJob(page, source.name)
  await selectAllTables(page)
  await page.getByText('public.orders', { exact: true }).click()
  await page.getByRole('radio', { name: 'Only changed rows' }).check()
  await copyOnce(page, target.name, 'copy')
  await finished(page)
  expect(target.psql('SELECT count(*) FROM copy.orders')).toBe('100')

  const fileOf = (version: number) => seikan('job', 'versions', name, '--show', `${version}`)
  const comment = '# Finance reads these tables.'
  expect(fileOf(1)).toContain('updated_at')
  save(fileOf(1).replace('sink {', `${comment}\nsink {`).replace('env {', 'env {\n  job.retry.interval.seconds = 2'))
  source.psql("INSERT INTO orders VALUES (101, '2021-01-01')")

  await editJob(page, name)
  await page.getByText('1 part of this job can only be edited in its file').waitFor()
  await page.getByLabel('Target table names').fill('old_${table_name}')
  await openStep(page, 'Trigger')
  await chooseTrigger(page, 'On a schedule')
  await page.getByLabel('Repeat').selectOption('Cron expression')
  await page.getByLabel('Cron expression').fill('0 0 29 2 *')
  await page.getByText('2 settings changed. Nothing is saved yet.').waitFor()
  await check(page)
  await reviewChanges(page)
  await page.getByRole('button', { name: /^Save (job|and apply)$/ }).click()
  await page.waitForURL(url => !url.pathname.endsWith('/edit'))
  expect(fileOf(3)).toBe(fileOf(2).replace('"copy.${table_name}"', '"copy.old_${table_name}"'))
  expect(fileOf(3)).toContain(comment)
  expect(await (await page.request.get(`${inject('cluster').url.replace('/console', '')}/api/v1/saved-jobs/${name}`)).json()).toMatchObject({
    schedule: '0 0 29 2 *',
  })

  await click(page, 'Run now')
  await expect.poll(() => target.query('SELECT count(*) FROM copy.old_orders')).toBe('101')
  expect(target.psql('SELECT count(*) FROM copy.orders')).toBe('100')
  expect(errors).toEqual([])
})

variation('an upload gets its encoding, types and key, and a job without connections opens in the editor', slow, async () => {
  const target = addConnection('prices')
  const { page, errors } = await open({ language: 'en', theme: 'dark', width: 390 })
  await visit(page, '/new?start=upload')
  await check(page)
  const buffer = Buffer.from('id;city;zip\n1;\xcf\xf1\xea\xee\xe2;007\n2;Nara;630\n', 'latin1')
  await page.getByLabel('Drop a data file').setInputFiles({ name: 'price list.csv', mimeType: 'text/csv', buffer })
  await page.getByLabel('Encoding').selectOption('windows-1251')
  await page.getByRole('cell', { name: 'Псков' }).waitFor()
  expect(await page.locator('main').innerText()).not.toContain('--')
  await page.getByLabel('First row', { exact: true }).selectOption('Data')
  await page.getByRole('cell', { name: 'city', exact: true }).waitFor()
  await page.getByLabel('First row', { exact: true }).selectOption('Header')
  await page.getByLabel('Allow short rows').check()
  await page.getByLabel('Type of zip').selectOption('Whole number')
  await page.getByLabel('Primary key').selectOption('id')
  await page.getByRole('cell', { name: '7', exact: true }).waitFor()
  await check(page)
  await next(page)
  await chooseTarget(page, target.name)
  await next(page)
  await check(page)
  await start(page, 'Start job')
  await finished(page)
  expect(target.psql('SELECT city, zip + 1 FROM price_list ORDER BY id')).toBe('Псков|8\nNara|631')
  expect(target.psql("SELECT count(*) FROM pg_index WHERE indrelid = 'price_list'::regclass AND indisprimary")).toBe('1')

  const name = uniqueName('generated')
  save(`env { job.name = ${name} }\nsource { FakeSource { schema { fields { id = int } } } }\nsink { Console {} }`)
  await visit(page, `/saved/${name}/edit`)
  await page.getByText('The wizard can’t edit this job safely').waitFor()
  await page.getByRole('textbox', { name: 'Job file' }).getByText('FakeSource').waitFor()
  expect(errors).toEqual([])
})
