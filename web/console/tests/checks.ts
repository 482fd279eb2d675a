import { readFileSync } from 'node:fs'
import { createRequire } from 'node:module'

import type axe from 'axe-core'
import type { Page } from 'playwright-core'
import { expect } from 'vitest'

const axeSource = readFileSync(createRequire(import.meta.url).resolve('axe-core/axe.min.js'), 'utf8')

/** Asserts that axe finds nothing. */
export async function isAccessible(page: Page) {
  if (!(await page.evaluate(() => 'axe' in window))) await page.evaluate(`${axeSource};undefined`) // the page's security policy allows no script from outside
  const found = await page.evaluate(async () => {
    const { violations } = await (window as unknown as { axe: typeof axe }).axe.run(document, { resultTypes: ['violations'] })
    return violations.map(v => `${v.id}: ${v.help}: ${v.nodes.map(n => n.html.slice(0, 200)).slice(0, 3).join(' | ')}`)
  })
  expect(found, `axe on ${page.url()}`).toEqual([])
}

/** Asserts that only frames scroll sideways, not the page. */
export async function fits(page: Page) {
  const wide = await page.evaluate(() => {
    const { clientWidth, scrollWidth } = document.documentElement
    if (scrollWidth <= clientWidth) return []
    return [...document.querySelectorAll('body *')].filter(e => e.getBoundingClientRect().right > clientWidth + 1).map(e => e.outerHTML.slice(0, 120)).slice(-3)
  })
  expect(wide, `wider than the window on ${page.url()}`).toEqual([])
}

/** Asserts that texts are complete and name no vertex as the engine does, and that data with markup has become text. */
export async function readsWell(page: Page) {
  const text = await page.locator('body').innerText()
  expect(text.match(/.*(\{\{\w|\bundefined\b|\bNaN\b|\[object).*/g), `text on ${page.url()}`).toBeNull()
  expect(await page.locator('img[src="x"]').count(), `markup that became elements on ${page.url()}`).toBe(0)
  if (/^\/console\/(sql|manual)\b/.test(new URL(page.url()).pathname)) return // they show the engine's own names
  const logs = await page.locator('.log-frame').count()
  const outsideLogs = logs ? await page.evaluate(textOutsideLogs) : text
  expect(outsideLogs.match(/.*\b(Source|Transform|Sink)\[\d+\]-.*/g), `names of vertices on ${page.url()}`).toBeNull()
}

function textOutsideLogs(): string {
  const body = document.body.cloneNode(true) as HTMLElement
  body.querySelectorAll('.log-frame').forEach(log => log.remove())
  return body.textContent ?? ''
}

const controls = 'a[href], button, input, select, textarea, summary, [tabindex="0"]'

/**
 * Asserts that the Tab key reaches every control and shows where it is. Of a group that the arrow keys move in, such as tabs,
 * one member is enough.
 */
export async function worksByKeyboard(page: Page) {
  const count = await page.evaluate(controls => {
    const seen = new Set<Element>()
    const dim: string[] = []
    const present = [...document.querySelectorAll(controls)] // a live page may add controls behind the focus at any time
    Object.assign(window, { seen, dim, present })
    const shows = (e: Element) => parseFloat(getComputedStyle(e).outlineWidth) >= 2 && getComputedStyle(e).outlineStyle !== 'none'
    document.addEventListener('focusin', ({ target }) => {
      const e = target as HTMLElement
      if (!seen.has(e) && e.matches(':focus-visible') && !shows(e)) dim.push(e.outerHTML.slice(0, 160))
      seen.add(e)
    })
    if (document.activeElement instanceof HTMLElement) document.activeElement.blur()
    return present.length
  }, controls)
  const walk = async () => {
    for (let i = 0; i < count + 3; i++) await page.keyboard.press('Tab')
    return page.evaluate(() => {
      const { seen, dim, present } = window as unknown as { seen: Set<Element>; dim: string[]; present: HTMLElement[] }
      const groups = '[role="tablist"], [role="menu"], [data-rove], .canvas'
      const reached = new Set([...seen].map(e => e.closest(groups)).filter(Boolean))
      const missed = present.filter(
        e => e.checkVisibility({ visibilityProperty: true }) && !e.matches(':disabled, [type="hidden"]') && !e.closest('[inert], [aria-hidden="true"]') && !seen.has(e) && !reached.has(e.closest(groups)),
      )
      return { missed: missed.map(e => e.outerHTML.slice(0, 160)).slice(0, 5), dim: dim.slice(0, 5) }
    })
  }
  let { missed, dim } = await walk()
  if (missed.length) ({ missed, dim } = await walk()) // an open page changes, so a control may have moved behind the focus
  expect(missed, `not reached by Tab on ${page.url()}`).toEqual([])
  expect(dim, `without a focus ring on ${page.url()}`).toEqual([])
}
