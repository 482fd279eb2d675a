import { expect, inject, test } from 'vitest'

import { looksOf, plain, settled, useBrowser, variation, visit } from './browser'
import { fits, isAccessible, readsWell, worksByKeyboard } from './checks'

const open = useBrowser()

interface ManualPage {
  page: string
  title: string
  sections: { anchor: string }[]
}

variation('every page of the manual opens, and every link in it leads somewhere', async () => {
  const { page, errors } = await open()
  await visit(page, '/manual')
  const api = new URL(inject('cluster').url).origin + '/api/v1'
  const pages = (await (await page.request.get(`${api}/manual`)).json()) as ManualPage[]
  const plugins = (await (await page.request.get(`${api}/plugins`)).json()) as { kind: string; name: string }[]
  const known = new Set(['/console/manual', '/console/manual/options', ...plugins.map(({ kind, name }) => `/console/manual/options/${kind}/${name}`)])
  const links = new Map<string, string>()
  const heading = () => page.locator('article h1').allTextContents()
  for (const { page: name, title } of pages) {
    const previous = await heading()
    // A reload for each page would take most of the time of this test.
    await page.evaluate(path => {
      history.pushState(null, '', path)
      dispatchEvent(new PopStateEvent('popstate'))
    }, `/console/manual/${name}`)
    await expect.poll(async () => (await heading()).some(text => !previous.includes(text))).toBe(true)
    await expect.poll(() => page.title()).toBe(`${title} · Seikan`)
    for (const id of await page.locator('article [id]').evaluateAll(all => all.map(e => e.id))) known.add(`/console/manual/${name}#${id}`)
    known.add(`/console/manual/${name}`)
    for (const to of await page.locator('main a').evaluateAll(all => all.map(a => (a as HTMLAnchorElement).href)))
      links.set(to.replace(new URL(api).origin, ''), name)
  }
  const dead = [...links].filter(([to]) => !known.has(to) && !to.startsWith('https://') && to !== '/api/v1/openapi.json')
  expect(dead, 'links that lead nowhere, and the pages that have them').toEqual([])
  expect(pages.length).toBeGreaterThan(20)
  expect(errors).toEqual([])
})

variation('the manual is easy to read on every screen', async () => {
  for (const [n, path] of ['/manual', '/manual/job-files#variables', '/manual/error-codes', '/manual?q=restore'].entries()) {
    for (const look of looksOf(n + 1)) {
      const { page, errors } = await open(look)
      await visit(page, path)
      await page.locator('.manual-main a').first().waitFor()
      await isAccessible(page)
      await fits(page)
      await readsWell(page)
      if (n === 1) await worksByKeyboard(page)
      expect(errors).toEqual([])
      await page.context().close()
    }
  }
})

test('errors lead to their cause and fix, and pages to their part of the manual', async () => {
  const { page, errors } = await open()
  await visit(page, '/manual/error-codes#CFG-012')
  const row = page.locator('[id="CFG-012"].on')
  await row.waitFor()
  expect((await row.boundingBox())!.y).toBeLessThan(800)
  await visit(page, `/jobs/${inject('jobs').orders}?section=checkpoints#graph`)
  expect(await page.getByRole('link', { name: 'Manual: help on this page' }).getAttribute('href')).toBe('/console/manual/jobs#restore-a-job')
  await page.locator('main').focus()
  await page.keyboard.press('?')
  await page.getByRole('dialog', { name: 'Keyboard shortcuts' }).waitFor()
  await isAccessible(page)
  expect(errors).toEqual([])
})

test('an address of an earlier manual leads to its section', async () => {
  const { page, errors } = await open(plain)
  await visit(page, '/manual/operating#drain-a-node')
  await expect.poll(() => page.url()).toContain('/console/manual/cluster#drain-a-node')
  await page.getByRole('heading', { name: /^Drain a node/ }).waitFor()
  expect(errors).toEqual([])
})

variation('an option is found from every page', async () => {
  const { page, errors } = await open(plain)
  await visit(page, '/events')
  await page.keyboard.press('/')
  await page.keyboard.type('typed faster than the page follows')
  expect(await page.getByRole('searchbox').inputValue()).toBe('typed faster than the page follows')
  await page.keyboard.press('Control+k')
  await page.keyboard.type('jdbc')
  await page.getByRole('link', { name: 'Jdbc Sink', exact: true }).waitFor()
  await isAccessible(page)
  await page.keyboard.press('Control+a')
  await page.keyboard.type('generate sink sql')
  await page.getByRole('link', { name: 'generate_sink_sql Option · Jdbc sink' }).click()
  await page.locator('tr.target', { hasText: 'generate_sink_sql' }).waitFor()
  expect(errors).toEqual([])
})

variation('a question leads to its section, from every page', async () => {
  const { page, errors } = await open(plain)
  await visit(page, '/jobs')
  await page.keyboard.press('Control+k')
  await page.keyboard.type('how do I drain a node')
  await page.getByRole('link', { name: /^Drain a node/ }).waitFor()
  await page.keyboard.press('Enter')
  await page.getByRole('heading', { name: /^Drain a node/ }).waitFor()
  await settled(page)
  expect(new URL(page.url()).pathname + new URL(page.url()).hash).toBe('/console/manual/cluster#drain-a-node')
  const top = await page.evaluate(() => document.getElementById('drain-a-node')!.getBoundingClientRect().top)
  expect(top).toBeGreaterThan(0)
  expect(top, 'the page may end before the heading reaches the top').toBeLessThan(page.viewportSize()!.height / 2)
  expect(errors).toEqual([])
})
