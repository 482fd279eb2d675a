import type { Page } from 'playwright-core'
import { expect, inject, test } from 'vitest'

import { settled, useBrowser, visit } from './browser'

const open = useBrowser()
const { orders } = inject('jobs')
const paths = ['/submit', '/connectors/sink/Jdbc', '/sql', '/nodes', '/manual', `/jobs/${orders}#tables`, '/jobs']

/** The console's own stylesheets in a page. Those of uPlot and React Flow may still be loading when the page has settled. */
async function stylesheets(page: Page) {
  const all = await page.evaluate(() => [...document.styleSheets].map(sheet => sheet.href ?? ''))
  return all.filter(href => href && !/\/(Plot|Canvas)-/.test(href))
}

/** The selectors in some stylesheets that match an element of the page, at any width. */
function matching(page: Page, sheets: string[]) {
  return page.evaluate(sheets => {
    const selectors = (rules: CSSRuleList): string[] =>
      [...rules].flatMap(rule => (rule instanceof CSSMediaRule ? selectors(rule.cssRules) : rule instanceof CSSStyleRule ? [rule.selectorText] : []))
    return [...document.styleSheets]
      .filter(sheet => sheets.includes(sheet.href ?? ''))
      .flatMap(sheet => selectors(sheet.cssRules))
      .filter(selector => document.querySelector(selector.replace(/::[\w-]+/g, '')))
  }, sheets)
}

test('no page is styled by the pages that were opened before it', async () => {
  const { page, errors } = await open()
  const alone = []
  for (const path of paths) {
    await visit(page, path)
    alone.push({ path, title: await page.title(), own: await stylesheets(page) })
  }
  // The second round shows each page with the stylesheets of all others.
  for (const { path, title, own } of [...alone, ...alone]) {
    await page.evaluate(path => {
      history.pushState(null, '', `/console${path}`)
      dispatchEvent(new PopStateEvent('popstate'))
    }, path)
    await expect.poll(() => page.title()).toBe(title)
    await settled(page)
    const foreign = (await stylesheets(page)).filter(href => !own.includes(href))
    expect.soft(await matching(page, foreign), `rules of other pages that match in ${path}`).toEqual([])
  }
  expect(errors).toEqual([])
})
