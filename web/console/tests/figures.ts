import { readFileSync, writeFileSync } from 'node:fs'
import { gzipSync } from 'node:zlib'

import type { Page } from 'playwright-core'
import { inject, test } from 'vitest'

import { useBrowser, visit } from './browser'
import { submit } from './cluster'
import { large, talkative } from './jobs'
import { listMany } from './many'
import { median, ms, tell } from './measured'
import { addConnection, seikan } from './postgres'
import { editJob } from './wizard'

const open = useBrowser()
const cluster = inject('cluster')

const sleep = (ms: number) => new Promise(done => setTimeout(done, ms))

test('JavaScript on first load', async () => {
  const { page } = await open()
  const scripts: Promise<number>[] = []
  page.on('response', answer => {
    if (answer.url().endsWith('.js')) scripts.push(answer.body().then(body => gzipSync(body, { level: 9 }).length))
  })
  await visit(page, '/overview')
  await page.locator('canvas').first().waitFor({ timeout: 90_000 }) // the chart's script comes last, with the first values
  const bytes = (await Promise.all(scripts)).reduce((sum, size) => sum + size, 0)
  tell('JavaScript on first load, gzipped', `${Math.round(bytes / 1000)} KB`)
}, 300_000)

const thousandTables = `env { job.mode = BATCH }
source { FakeSource { tables_configs = [${Array.from({ length: 1000 }, (_, i) => `{ row.num = 1, schema { table = t${i}, fields { id = int } } }`).join()}] } }
sink { Console { log.print.data = false } }`

test.each([
  ['job page with 200 vertices', large, 'graph', '[data-vertex]'],
  ['Report tab with 1,000 tables', thousandTables, 'report', '.run-report .name'],
])(
  '%s',
  async (what, file, tab, content) => {
    const job = await submit(cluster, file)
    const { page } = await open()
    await page.addInitScript(content => {
      const look = () => {
        if (!document.querySelector(content)) return requestAnimationFrame(look)
        // The frame after this one is on screen.
        requestAnimationFrame(() => requestAnimationFrame(() => performance.mark('drawn')))
      }
      look()
    }, content)
    const times: number[] = []
    for (let i = 0; i < 6; i++) {
      await page.goto('about:blank')
      await visit(page, `/jobs/${job}#${tab}`)
      await page.waitForFunction(() => performance.getEntriesByName('drawn').length)
      const took = await page.evaluate(tab => {
        const [drawn] = performance.getEntriesByName('drawn')
        const data = performance
          .getEntriesByType('resource')
          .find(e => new URL(e.name).pathname.includes(`/${tab}`) && e.name.includes('/api/')) as PerformanceResourceTiming
        return (drawn?.startTime ?? NaN) - data.responseEnd
      }, tab)
      if (i) times.push(took) // the first visit fills the browser's cache
    }
    tell(`${what}, after its data arrived`, `${ms(median(times))}, at most ${ms(Math.max(...times))}`)
  },
  300_000,
)

test('Edit job with 1,000 tables', async () => {
  const tables = Array.from({ length: 1000 }, (_, i) => `t${1000 + i}`)
  const { name } = addConnection('thousand', tables.map(table => `CREATE TABLE ${table} (id int PRIMARY KEY, v text);`).join(''))
  const target = addConnection('copies')
  writeFileSync(
    `${cluster.dir}/${name}.conf`,
    `env { job.name = ${name}, job.mode = BATCH }
source { Jdbc { connection = ${name}, table_list = [${tables.map(table => `{ table_path = ${table} }`).join()}] } }
sink { Jdbc { connection = ${target.name}, generate_sink_sql = true, table = "public.\${table_name}" } }`,
  )
  seikan('job', 'save', `${cluster.dir}/${name}.conf`, '-m', 'cluster')
  const { page } = await open()
  await editJob(page, name)
  const search = page.getByLabel('Search tables')
  const actions: Record<string, (i: number) => Promise<void>> = {
    'typing in the search': i => search.press(i % 2 ? 'Backspace' : '7'),
    'opening a table': i => page.getByRole('button', { name: `public.${tables[i + 1]}` }).click(),
    'ticking a table': () => page.getByRole('checkbox', { name: 'public.t1003' }).click(),
    'selecting all': () => page.getByRole('checkbox', { name: 'Select all' }).click(),
  }
  for (const [what, act] of Object.entries(actions)) {
    const times: number[] = []
    for (let i = 0; i < 8; i++) times.push(await responseTime(page, () => act(i)))
    tell(`Edit job with 1,000 tables, ${what}`, `${ms(median(times))}, at most ${ms(Math.max(...times))}`)
  }
}, 300_000)

/** The time from the click or key press that act causes until the next frame is drawn. */
async function responseTime(page: Page, act: () => Promise<void>): Promise<number> {
  const measured = await page.evaluateHandle(() => ({
    took: new Promise<number>(done => {
      // A task that is queued in a frame's callback runs after the frame is painted.
      const measure = ({ timeStamp }: Event) => requestAnimationFrame(() => setTimeout(() => done(performance.now() - timeStamp)))
      for (const type of ['click', 'input']) addEventListener(type, measure, { once: true, capture: true })
    }),
  }))
  await act()
  return measured.evaluate(({ took }) => took)
}

test('log line', async () => {
  const job = await submit(cluster, talkative)
  const { page } = await open()
  await visit(page, `/jobs/${job}#logs`)
  await page.locator('.log li').first().waitFor()
  const delays = await page.evaluate(async () => {
    const seen = new Map<string, number>()
    const began = Date.now()
    const look = () => {
      for (const time of document.querySelectorAll<HTMLTimeElement>('.log time')) {
        const at = Date.parse(time.dateTime)
        if (at > began && !seen.has(time.dateTime)) seen.set(time.dateTime, Date.now() - at)
      }
    }
    const watcher = setInterval(look, 10)
    await new Promise(done => setTimeout(done, 30_000))
    clearInterval(watcher)
    return [...seen.values()]
  })
  tell('log line visible after it was written', `${ms(median(delays))}, at most ${ms(Math.max(...delays))}`)
}, 300_000)

test('scrolling 5,000 jobs', async () => {
  await cancelAll() // the processor time of jobs is not the console's
  const { page } = await open()
  await listMany(page, 5000)
  await visit(page, '/jobs#runs')
  await scroll(page, 20) // loads all of them
  const frames = await scroll(page, 20)
  tell(
    'frames over 50 ms while scrolling through 5,000 jobs in 20 s',
    `${((100 * frames.filter(f => f > 50).length) / frames.length).toFixed(1)}% of ${frames.length}`,
  )
}, 300_000)

async function cancelAll() {
  const { origin } = new URL(cluster.url)
  const jobs = (await (await fetch(`${origin}/running-jobs`)).json()) as { jobId: string }[]
  await Promise.all(jobs.map(({ jobId }) => fetch(`${origin}/stop-job`, { method: 'POST', body: JSON.stringify({ jobId }) })))
}

/** Scrolls from the top to the end and returns the duration of each frame. */
function scroll(page: Page, seconds: number): Promise<number[]> {
  return page.evaluate(async seconds => {
    scrollTo(0, 0)
    const frames: number[] = []
    const way = document.documentElement.scrollHeight - innerHeight
    const began = performance.now()
    for (let before = began; ;) {
      const now = await new Promise<number>(requestAnimationFrame)
      frames.push(now - before)
      before = now
      const part = (now - began) / seconds / 1000
      if (part >= 1) return frames
      scrollTo(0, part * way)
    }
  }, seconds)
}

test('100 open consoles', async () => {
  const { name, value } = inject('session')
  const headers = { cookie: `${name}=${value}` }
  const list = (await (await fetch(`${new URL(cluster.url).origin}/api/v1/nodes`, { headers })).json()) as { nodes: { addr: string; is_master: boolean }[] }
  const master = cluster.nodes.find(n => n.addr === list.nodes.find(m => m.is_master)?.addr)
  if (!master) throw new Error('no master')
  const load = async () => {
    const before = cpu(master.pid)
    await sleep(20_000)
    return (cpu(master.pid) - before) / 20
  }
  const job = await submit(cluster, talkative)
  const pages = ['jobs?sort=-started', 'nodes', `job:${job}`, `job:${job},graph:${job}`] // the sidebar of each shows the overview's counts
  const idle = await load()
  const all = new AbortController()
  for (let i = 0; i < 100; i++) {
    void fetch(`${master.url}/api/v1/stream?topics=overview,${pages[i % pages.length]}`, { headers, signal: all.signal })
      .then(async answer => {
        const reader = answer.body?.getReader()
        while (reader && !(await reader.read()).done);
      })
      .catch(() => undefined)
  }
  await sleep(3000)
  const busy = await load()
  all.abort()
  tell('100 open consoles, load on the master', `${(100 * Math.max(0, busy - idle)).toFixed(1)}% of a core`)
}, 300_000)

/** The CPU time that a process has used, in seconds. */
function cpu(pid: number): number {
  const fields = readFileSync(`/proc/${pid}/stat`, 'utf8')
    .replace(/^.*\) /, '')
    .split(' ')
  return (Number(fields[11]) + Number(fields[12])) / 100
}
