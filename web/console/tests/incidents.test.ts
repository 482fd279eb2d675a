import type { Locator } from 'playwright-core'
import { expect, inject, onTestFinished } from 'vitest'

import type { SavedJob } from '../src/api/client'
import { settled, useBrowser, variation, visit } from './browser'
import { fits, isAccessible, readsWell } from './checks'
import { addConnection, seikan, usePostgres } from './postgres'

const open = useBrowser()
const origin = new URL(inject('cluster').url).origin

variation('at most four clicks lead from an incident to its corrected connection and its jobs running', async () => {
  const count = 18
  const source = addConnection('fin', 'CREATE TABLE items (id int PRIMARY KEY); INSERT INTO items VALUES (1), (2)')
  const target = addConnection('wh')
  const { name } = source
  source.psql(`CREATE ROLE ${name} LOGIN SUPERUSER PASSWORD 'first-secret'`)
  const options = [`url=jdbc:postgresql://${usePostgres().host}/${name}`, `user=${name}`, 'password=first-secret']
  seikan('connection', 'set', name, '-m', 'cluster', '--type', 'Jdbc', ...options)
  const { page, errors } = await open()
  const post = async (path: string, data: object) => {
    const answer = await page.request.post(`${origin}/api/v1${path}`, { data, headers: { Origin: origin } })
    expect(answer.ok(), await answer.text()).toBe(true)
  }

  // Each job copies to a table with its own name. The last one is paused after it has failed.
  const jobs = Array.from({ length: count }, (_, n) => `${name}_job_${n + 10}`)
  const paused = `${name}_paused`
  const all = [...jobs, paused]
  for (const job of all) {
    const text = `source { Jdbc { connection = "${name}", table_path = "public.items" } }
sink { Jdbc { connection = "${target.name}", table = "public.${job}", generate_sink_sql = true } }`
    await post('/saved-jobs', { name: job, text, trigger: 'schedule', schedule: '0 0 29 2 *' })
    onTestFinished(() => void seikan('job', 'remove', job, '-m', 'cluster'))
  }
  const failedJobs = async () => {
    const saved = (await (await page.request.get(`${origin}/api/v1/saved-jobs`)).json()) as SavedJob[]
    return saved.filter(job => all.includes(job.name) && job.health.failing_since_ms).map(job => job.name)
  }
  source.psql(`ALTER ROLE ${name} PASSWORD 'second-secret'; SELECT pg_terminate_backend(pid) FROM pg_stat_activity WHERE usename = '${name}'`)
  await post('/saved-job-actions', { action: 'run', names: all })
  await expect.poll(failedJobs).toEqual(all)
  await post(`/saved-jobs/${paused}/actions`, { action: 'pause' })

  const status = page.getByRole('row', { name }).getByRole('cell').first()
  await visit(page, `/connections?q=${name}`)
  await status.getByText('Failing').waitFor()

  await visit(page, '/overview')
  const incident = page.getByRole('listitem').filter({ hasText: `${count} jobs cannot sign in to ${name} since` })
  await incident.waitFor()
  await settled(page)
  expect(await page.locator('main').getByText(jobs[0]!, { exact: true }).count()).toBe(1)
  await fits(page)
  await readsWell(page)
  await isAccessible(page)

  let clicks = 0
  const click = async (within: Locator, button: string | RegExp) => {
    await within.getByRole('button', { name: button, exact: true }).click()
    clicks++
  }
  const dialog = page.getByRole('dialog')
  await click(incident, 'Edit connection')
  await dialog.getByLabel('New password').and(page.locator(':focus')).waitFor()
  await page.keyboard.type('second-secret')
  await click(dialog, 'Save connection')
  await dialog.getByText(paused).waitFor()
  await page.getByText(new RegExp(`^${name} passed its test at .*, and ${count} jobs have yet to succeed$`)).waitFor()
  await click(dialog, `Run ${count} jobs`)
  for (const job of jobs) await expect.poll(() => target.query(`SELECT count(*) FROM ${job}`)).toBe('2')
  expect(clicks).toBeLessThanOrEqual(4)
  console.log(`${clicks} clicks to the corrected connection and its ${count} jobs running`)

  await expect.poll(failedJobs).toEqual([paused])
  await visit(page, `/connections?q=${name}`)
  await status.getByText('Connected').waitFor()
  expect(errors).toEqual([])
})
