import { writeFileSync } from 'node:fs'

import type { Page } from 'playwright-core'
import { expect, inject, onTestFinished, test } from 'vitest'

import { settled, useBrowser, variation, visit } from './browser'
import { fits, isAccessible, readsWell } from './checks'
import { addConnection, type Database, seikan, uniqueName, usePostgres } from './postgres'
import { beginJob, chooseTarget, editJob, next, openStep, reviewChanges, selectAllTables, start } from './wizard'

const open = useBrowser()

const table = (name: string) => `CREATE TABLE ${name} (id int PRIMARY KEY, v text); INSERT INTO ${name} VALUES (1, 'a'), (2, 'b');`
const values = (db: Database, name: string) => db.query(`SELECT string_agg(v, '' ORDER BY id) FROM ${name}`)
const arrives = (db: Database, name: string, expected: string) => expect.poll(() => values(db, name), { interval: 300 }).toBe(expected)
const removeLater = (name: string) => onTestFinished(() => void seikan('job', 'remove', name, '-m', 'cluster'))
const sinkTo = ({ name }: Database) => `sink { Jdbc { connection = ${name}, generate_sink_sql = true, table = "public.\${table_name}" } }`

function saveJob(env: string, source: string, sink: string, ...flags: string[]): string {
  const name = uniqueName('orders')
  const path = `${inject('cluster').dir}/${name}.conf`
  writeFileSync(path, `env { job.name = ${name}, ${env} }\nsource { ${source} }\n${sink}\n`)
  seikan('job', 'save', path, '-m', 'cluster', ...flags)
  removeLater(name)
  return name
}

function userOf(page: Page) {
  const click = (name: string | RegExp) => page.getByRole('button', { name, exact: true }).click()
  const status = (text: string) => page.locator('.job-head .status').getByText(text, { exact: true }).waitFor()
  return {
    click,
    status,
    field: (label: string) => page.getByLabel(label, { exact: true }),
    box: (name: string) => page.getByRole('checkbox', { name, exact: true }),
    menu: async (name: string) => {
      await click('More')
      await page.getByRole('menuitem', { name }).click()
    },
    save: async () => {
      await reviewChanges(page)
      await click(/^Save (job|and apply)$/)
      await page.locator('.job-head').waitFor()
    },
    check: async () => {
      await settled(page)
      await fits(page)
      await readsWell(page)
      await isAccessible(page)
    },
  }
}

test('an incremental job copies one table again, and picks up a new one', async () => {
  const source = addConnection('shop', ['orders', 'items', 'wages'].map(table).join('') + 'ALTER TABLE orders ADD email text')
  const target = addConnection('store')
  const { page, errors } = await open()
  const { click, status, field, box, menu, check } = userOf(page)
  await beginJob(page, source.name)
  await box('public.orders').waitFor()
  expect(await page.locator(':focus').innerText()).toBe('Choose tables')
  await box('Pick up new tables').check()
  for (const name of ['public.items', 'public.orders']) {
    await click(name)
    await page.getByRole('region', { name }).getByRole('radio', { name: 'Only changed rows' }).check()
  }
  expect(await field('Target type of v').locator('option:checked').textContent()).toBe('text')
  await field('Mask of email').selectOption('Hash')
  await field('Copy only rows where').fill('id > 0')
  await next(page)
  await chooseTarget(page, target.name, 'public')
  await next(page)
  await next(page)
  const summary = await page.locator('.wizard-summary').innerText()
  expect(summary).toMatch(/orders\s+Masked: email\s+Only rows where id > 0\s+Only changed rows, by id/)
  await start(page)
  removeLater(`${source.name}-to-${target.name}`)
  await status('Finished')

  source.psql(`UPDATE orders SET v = 'x' WHERE id = 1; UPDATE items SET v = 'x' WHERE id = 1; INSERT INTO items VALUES (3, 'c');
    ${table('later')} CREATE SCHEMA other; ${table('other.elsewhere')}`)
  await menu('Copy a table again…')
  await field('Table').selectOption('orders')
  await check()
  await click('Copy on the next run')
  await click('Run now')
  await arrives(target, 'orders', 'xb')
  await arrives(target, 'items', 'abc')
  await arrives(target, 'later', 'ab')
  expect(target.psql("SELECT count(*) FROM pg_tables WHERE tablename IN ('wages', 'elsewhere')")).toBe('0')

  await editJob(page, `${source.name}-to-${target.name}`)
  const chosen = await Promise.all(['public.later', 'public.wages', 'other.elsewhere'].map(name => box(name).isChecked()))
  expect(chosen).toEqual([true, false, false])
  expect(errors).toEqual([])
})

variation('one cursor column for many tables and a rate limit apply to runs, and survive Edit job', async () => {
  const dated = (name: string) => `${table(name)} ALTER TABLE ${name} ADD updated int; UPDATE ${name} SET updated = id;`
  const source = addConnection('shop', `CREATE SCHEMA erp; ${['customers', 'erp.items', 'orders'].map(dated).join('')} ${table('"v1.notes"')}`)
  const target = addConnection('store')
  const name = `${source.name}-to-${target.name}`
  const { page, errors } = await open()
  const { click, status, field, box, menu, save, check } = userOf(page)
  await beginJob(page, source.name)
  await selectAllTables(page)
  expect(await page.locator('.source-table').allInnerTexts()).toEqual(['erp.items', 'public."v1.notes"', 'public.customers', 'public.orders'])
  await click('Set a cursor for selected tables…')
  await page.getByText('stays as it is: "v1.notes"').waitFor()
  await check()
  await click('Set for 3 tables')
  await field('Search tables').fill('orders')
  await click('public.orders')
  await field('Target of public.orders').fill('sales')
  expect(await field('Search tables').inputValue()).toBe('orders')
  await box('Pick up new tables').check()
  await page.getByText('orders has its own target name').waitFor()
  await box('Pick up new tables').uncheck()
  await next(page)
  await chooseTarget(page, target.name, 'public')
  expect(await page.getByLabel(/^Target.*v1\.notes/).inputValue()).toBe('v1.notes')
  await next(page)
  await field('Rows per second').pressSequentially('10k')
  await page.getByText('Enter a whole number of up to 9 digits').waitFor()
  await field('Rows per second').fill('50')
  await next(page)
  await page.getByText('At most 50 rows per second').waitFor()
  await start(page)
  removeLater(name)
  await status('Finished')
  await page.getByRole('tab', { name: 'Graph' }).click()
  await expect.poll(() => page.locator('.v-name').allInnerTexts()).toEqual([source.name, target.name])

  source.psql(`DROP TABLE "v1.notes"; UPDATE orders SET v = 'x' WHERE id = 1; INSERT INTO orders VALUES (3, 'c', 3)`)
  await editJob(page, name)
  await page.getByRole('row', { name: 'v1.notes' }).getByText('Not found in the source').waitFor()
  expect(await field('Cursor column').inputValue()).toBe('updated')
  await box('"v1.notes"').uncheck()
  await openStep(page, 'Trigger')
  expect(await field('Rows per second').inputValue()).toBe('50')
  await save()
  await click('Run now')
  await arrives(target, 'sales', 'abc')
  await page.getByText('Run 2').first().waitFor()
  await status('Finished')

  // At this rate, the rows take longer than the test may.
  source.psql("INSERT INTO orders SELECT i, '', i FROM generate_series(4, 50000) i")
  await click('Run now')
  await page
    .getByText(/^[1-9]\d\s*rows\/s$/)
    .first()
    .waitFor()
  await menu('Cancel run…')
  await click('Cancel run')
  await status('Canceled')
  expect(Number(target.psql('SELECT count(*) FROM sales'))).toBeLessThan(50000)
  expect(errors).toEqual([])
})

variation('the duplicate of a CDC job shares neither target nor slot, and the original picks up a new table', async () => {
  const source = addConnection('crm', `${table('orders')} ${table('wages')} ALTER TABLE orders ADD email text DEFAULT 'private'`)
  const target = addConnection('warehouse')
  const staging = addConnection('staging')
  const { host, user, password } = usePostgres()
  const alias = uniqueName('alias')
  const otherAddress = host.replace(/^[^:]+/, name => (name === 'localhost' ? '127.0.0.1' : 'localhost'))
  const login = [`url=jdbc:postgresql://${otherAddress}/${target.name}`, `user=${user}`, `password=${password}`]
  seikan('connection', 'set', alias, '-m', 'cluster', '--type', 'Jdbc', ...login)
  const capture = `Postgres-CDC { connection = ${source.name}, table-names = [orders], table-discovery.interval-millis = 300
    slot.name = ${source.name}, debezium { publication.name = ${source.name} } }`
  const env = 'job.mode = STREAMING, checkpoint.interval = 300, schema-changes = ask'
  const mask = `transform { Mask { table_transform = [{ table_path = "${source.name}.public.orders", columns { email = "null" } }] } }\n`
  const name = saveJob(env, capture, mask + sinkTo(target), '--trigger', 'continuous')
  const slots = 'SELECT count(*) FROM pg_replication_slots WHERE database = current_database()'
  const held = () => source.psql(`SELECT (${slots}), (SELECT count(*) FROM pg_publication)`)
  await arrives(target, 'orders', 'ab')

  const { page, errors } = await open()
  const { click, field, box, menu, save, check } = userOf(page)
  await visit(page, `/saved/${name}`)
  await menu('Duplicate…')
  await field('Target connection').selectOption(alias)
  await click('Duplicate job')
  await page.getByRole('alert').getByText(`public.orders, which may be a target of job ${name}`).waitFor()
  await check()
  await field('Target connection').selectOption(staging.name)
  await click('Duplicate job')
  await page.getByRole('heading', { level: 1, name: `${name}-copy` }).waitFor()
  expect(held()).toBe('1|1')
  await click('Resume')
  await arrives(staging, 'orders', 'ab')
  source.psql("INSERT INTO orders VALUES (3, 'c')")
  await arrives(staging, 'orders', 'abc')
  expect(held()).toBe('2|2')
  await editJob(page, `${name}-copy`)
  expect(await field('Mask of email').inputValue()).toBe('null')
  seikan('job', 'remove', `${name}-copy`, '-m', 'cluster')
  await expect.poll(held).toBe('1|1')

  await visit(page, `/saved/${name}#report`)
  await click('Add tables')
  await box('Pick up new tables').check()
  await save()
  source.psql(`${table('later')} INSERT INTO orders VALUES (4, 'd')`)
  await arrives(target, 'later', 'ab')
  await arrives(target, 'orders', 'abcd')
  source.psql(table('latest')) // the new version is running by now
  await arrives(target, 'latest', 'ab')
  expect(target.psql("SELECT to_regclass('wages')")).toBe('')
  expect([target, staging].map(db => db.psql('SELECT count(email) FROM orders'))).toEqual(['0', '0'])
  expect(errors).toEqual([])
})

variation('the duplicate of a job file keeps its secrets, and has its own cursor', async () => {
  const db = addConnection('files', table('orders'))
  const { host, user, password } = usePostgres()
  const login = `url = "jdbc:postgresql://${host}/${db.name}", user = ${user}, password = "${password}"`
  const sink = `sink { Jdbc { ${login}, generate_sink_sql = true, table = "public.first" } }`
  const name = saveJob('job.mode = BATCH', `Jdbc { ${login}, table_path = orders, incremental_column = id }`, sink)
  const { page, errors } = await open()
  const { click, status, field, menu, check } = userOf(page)
  await visit(page, `/saved/${name}`)
  await click('Run now')
  await status('Finished')
  db.psql("INSERT INTO orders VALUES (3, 'c')")
  await menu('Duplicate…')
  const file = field('Change the target in the job file')
  await file.fill((await file.inputValue()).replace('public.first', 'public.second'))
  await field('Job name').fill(name)
  await click('Duplicate job')
  await page.getByRole('alert').getByText('choose another name').waitFor()
  await check()
  await field('Job name').fill(`${name}-2`)
  await click('Duplicate job')
  await page.getByRole('heading', { level: 1, name: `${name}-2` }).waitFor()
  removeLater(`${name}-2`)
  await click('Run now')
  await status('Finished')
  expect([values(db, 'first'), values(db, 'second')]).toEqual(['ab', 'abc'])
  seikan('job', 'run', name, '-m', 'cluster')
  await arrives(db, 'first', 'abc')
  expect(errors).toEqual([])
})

variation('a run is retried as often as Edit job says, and stopped at its time limit', async () => {
  const source = addConnection('shop', table('orders'))
  const onInsert = (body: string) => `CREATE OR REPLACE FUNCTION hold() RETURNS trigger LANGUAGE plpgsql AS $$BEGIN ${body}; RETURN new; END$$;`
  const target = addConnection(
    'store',
    `CREATE TABLE orders (id int PRIMARY KEY, v text); CREATE SEQUENCE attempts;
    ${onInsert("PERFORM nextval('public.attempts'); RAISE EXCEPTION USING ERRCODE = 'admin_shutdown'")}
    CREATE TRIGGER hold BEFORE INSERT ON orders FOR EACH ROW EXECUTE FUNCTION hold()`,
  )
  const name = saveJob('job.retry.interval.seconds = 0', `Jdbc { connection = ${source.name}, table_list = [{ table_path = orders }] }`, sinkTo(target))
  const { page, errors } = await open()
  const { click, status, field, save, check } = userOf(page)
  await editJob(page, name)
  await openStep(page, 'Trigger')
  await field('Retries').fill('1')
  await check()
  await save()
  await click('Run now')
  await status('Failed')
  expect(target.psql('SELECT last_value FROM attempts')).toBe('2')

  target.psql(onInsert('PERFORM pg_sleep(3600)'))
  await page.getByRole('tab', { name: 'Settings' }).click()
  await click('Change trigger')
  await field('Time limit in minutes').fill('0.05')
  await click('Save trigger')
  await click('Run now')
  await page.getByText('Run 2').first().waitFor()
  await status('Failed')
  await page.getByRole('tab', { name: 'Runs' }).click()
  await page.getByRole('row', { name: 'time limit of 3s' }).waitFor()
  expect(target.psql('SELECT count(*) FROM orders')).toBe('0')
  expect(errors).toEqual([])
})

variation('Backfill leads to a date filter, and then copies the rows of its periods', async () => {
  const source = addConnection(
    'shop',
    `CREATE TABLE orders (id int PRIMARY KEY, v text, day date);
    INSERT INTO orders SELECT i, i, date '2020-02-29' + i FROM generate_series(1, 4) i;
    CREATE TABLE visits (id int PRIMARY KEY, v text, "Seen at" timestamp); INSERT INTO visits SELECT id, v, day + time '23:30' FROM orders;
    CREATE TABLE logins (id int PRIMARY KEY, v text, at timestamp); INSERT INTO logins SELECT * FROM visits;
    CREATE TABLE calls (id int PRIMARY KEY, v text, at timestamptz); INSERT INTO calls SELECT id, v, at AT TIME ZONE 'UTC' FROM logins`,
  )
  const target = addConnection('store')
  const buttons = { orders: '', visits: ' (Seen at is in the schedule’s time zone)', logins: ' (at is in UTC)', calls: '' }
  const list = Object.keys(buttons).map(name => `{ table_path = ${name} }`)
  const tables = `Jdbc { connection = ${source.name}, table_list = [${list.join()}] }`
  const name = saveJob('job.mode = BATCH', tables, sinkTo(target), '--schedule', '0 2 2-4 3 *', '--timezone', 'Asia/Tokyo')
  const { page, errors } = await open()
  const { click, field, menu, save } = userOf(page)
  await visit(page, `/saved/${name}`)
  await menu('Backfill…')
  await page.getByRole('link', { name: 'Add a date filter' }).click()
  for (const [name, zone] of Object.entries(buttons)) {
    await click(`public.${name}`)
    await click(`Only rows of the run’s period${zone}`)
    await page.getByText('Matches 0 of 4 rows').waitFor()
  }
  await save()
  await menu('Backfill…')
  await field('From').fill('2020-03-03')
  await field('Up to and including').fill('2020-03-04')
  await page.getByText('they cover 2020-03-02 02:00 up to 2020-03-04 02:00').waitFor()
  await click('Start 2 runs')
  await page.getByRole('heading', { name: 'Backfill finished: 2 of 2 runs' }).waitFor()
  expect(Object.keys(buttons).map(name => values(target, name))).toEqual(['23', '23', '12', '12'])
  expect(errors).toEqual([])
})
