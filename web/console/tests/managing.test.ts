import { execFileSync } from 'node:child_process'
import { writeFileSync } from 'node:fs'
import { createServer } from 'node:http'
import type { AddressInfo } from 'node:net'
import { text } from 'node:stream/consumers'

import { expect, inject, onTestFinished } from 'vitest'

import { plain, replaceJobFile, settled, useBrowser, variation, visit } from './browser'
import { fits, isAccessible, readsWell } from './checks'
import { program } from './cluster'

const open = useBrowser()

/** Starts a webhook, and returns its URL and the titles of the messages that it has received. */
async function webhook() {
  const titles: string[] = []
  const server = createServer(
    (request, response) => void text(request).then(body => response.end(`${titles.push((JSON.parse(body) as { title: string }).title)}`)),
  )
  await new Promise<void>(done => server.listen(0, '127.0.0.1', done))
  onTestFinished(() => void server.close())
  return { url: `http://127.0.0.1:${(server.address() as AddressInfo).port}/hook`, titles }
}

const languages = ['en', 'zh'] as const

variation.each(languages)('a scheduled job fails, alerts, and is fixed through its file and its connection, in %s', async language => {
  const textsOf = async (part: string) => ((await import(`../src/${part}/${language}.ts`)) as { default: Record<string, string> }).default
  const [alerts, connections, saved, submit] = await Promise.all([textsOf('alerts'), textsOf('connections'), textsOf('saved'), textsOf('submit')])
  const review = await textsOf('review')
  const { page, errors } = await open({ ...plain, language })
  const dialog = page.getByRole('dialog')
  const click = (name = '?') => page.getByRole('button', { name, exact: true }).last().click()
  const field = (label = '?') => dialog.getByLabel(label, { exact: true })
  const check = async () => {
    await settled(page)
    await fits(page)
    await readsWell(page)
    await isAccessible(page)
  }
  const confirm = async (name?: string) => {
    await check()
    await click(name)
    await dialog.getByRole('button', { name, exact: true }).waitFor({ state: 'hidden' })
  }
  const name = `nightly-${language}`
  const path = `${inject('cluster').dir}/${name}`
  writeFileSync(`${path}.csv`, 'id\n1\n')
  for (const table of ['other', 'sales'])
    execFileSync(program, ['copy', `${path}.csv`, `sqlite:${path}-${table}.db/${table}`], { env: { SEIKAN_STATE_DIR: path }, stdio: 'pipe' })
  const file = (table: string) =>
    `env { job.name = "${name}" }\nsource { Jdbc { connection = "${name}", query = "SELECT id FROM ${table}" } }\nsink { Console {} }`

  const hook = await webhook()
  await visit(page, '/alerts')
  await click(alerts.addChannel)
  await field(alerts.name).fill(name)
  await dialog.getByRole('radio', { name: alerts.webhook }).check()
  await field(alerts.url).fill(hook.url)
  await dialog.getByRole('button', { name: alerts.sendTest }).click()
  await expect.poll(() => hook.titles).toContain('[Seikan] Test message')
  await confirm(alerts.saveChannel)

  await visit(page, '/connections')
  await click(connections.add)
  await field(connections.name).fill(name)
  await dialog.getByRole('radio', { name: 'SQLite' }).check()
  await field(connections.file).fill(`${path}-other.db`)
  await confirm(connections.save)

  await visit(page, '/submit')
  await page.locator('input[type=file]').setInputFiles({ name: 'job.conf', mimeType: 'text/plain', buffer: Buffer.from(file('seles')) })
  await page.getByRole('heading', { name }).waitFor()
  await click(submit.saveAsk)
  await dialog.getByText(saved.schedule!, { exact: true }).click()
  await field(saved.repeat).selectOption('custom')
  await field(saved.cron).fill('0 2 29 2 *')
  await confirm(saved.save)
  await click(saved.run)
  await expect.poll(() => hook.titles).toContain(`[Seikan] Job ${name} failed`)

  await visit(page, '/alerts')
  await check()
  await page.getByRole('link', { name }).click()
  await page.getByText('no such table: seles').first().waitFor()
  await check()
  await click(saved.edit)
  await replaceJobFile(page, file('sales'))
  await click(submit.saveAsk)
  await page.getByRole('heading', { name: review.whenYouSave }).waitFor()
  await confirm(review.save)
  await page.locator('.versions li button').nth(1).waitFor()
  await page.locator('.versions li button').first().click()
  for (const table of ['seles', 'sales']) await page.locator('.versions').getByText(`FROM ${table}`).waitFor()
  await check()

  await visit(page, '/connections')
  await check()
  await click(name)
  await field(connections.file).fill(`${path}-sales.db`)
  await confirm(connections.save)
  await confirm(language === 'en' ? 'Run job' : '运行 1 个作业')
  await expect.poll(() => hook.titles).toContain(`[Seikan] Resolved: Job ${name} works again`)

  await visit(page, '/jobs')
  await check()
  await visit(page, `/jobs?q=${name}`)
  const row = page.getByRole('row', { name })
  await row.getByText('0 2 29 2 *').waitFor()
  await row.getByRole('switch').click()
  await row.getByText(saved.paused!, { exact: true }).waitFor()
  expect(errors).toEqual([])
})
