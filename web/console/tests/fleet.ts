import { execFileSync } from 'node:child_process'
import { existsSync } from 'node:fs'
import { resolve } from 'node:path'

import { vi } from 'vitest'

import { end, start } from './cluster'
import { freePorts } from './ports'

/** A node with many saved jobs, for benchmarks and screenshots. */
export interface Fleet {
  /** The URL of its console. */
  url: string
  /** The session of an admin. */
  session: { name: string; value: string }
  /** Calls the node's API: a POST if there is a body. Throws unless the node accepts the request. */
  call: <T>(path: string, body?: object) => Promise<T>
  stop: () => Promise<void>
}

/** Starts a node that keeps its state in dir. */
async function startFleet(dir: string): Promise<Fleet> {
  const [port, http] = await freePorts(2)
  const ports = existsSync(dir) ? [] : ['--port', `${port}`, '--http-port', `${http}`] // a node keeps its ports
  const args = ['dev', '--nodes', '1', '--dir', dir, ...ports]
  const [node, link] = await start(args, output => (output.includes('\nstop:') ? /^console: (\S+)/m.exec(output)?.[1] : undefined))
  const { origin } = new URL(link)
  const signedIn = await fetch(link, { redirect: 'manual' })
  const [, name = '', value = ''] = /^([^=]+)=([^;]+)/.exec(signedIn.headers.getSetCookie()[0] ?? '') ?? []
  const headers = { 'Content-Type': 'application/json', Cookie: `${name}=${value}` }
  const call = async <T>(path: string, body?: object) => {
    const answer = await fetch(origin + path, body ? { method: 'POST', headers, body: JSON.stringify(body) } : { headers })
    const text = await answer.text()
    if (!answer.ok) throw new Error(`${path}: ${answer.status} ${text}`)
    return JSON.parse(text) as T
  }
  return { url: `${origin}/console`, session: { name, value }, call, stop: () => end(node) }
}

const teams = ['sales', 'billing', 'stock', 'support', 'web']
const subjects = ['orders', 'customers', 'invoices', 'returns', 'sessions', 'prices', 'tickets']

/** A daily schedule that starts nothing in the next ten hours. */
function distantSchedule(n: number) {
  const hour = (new Date().getUTCHours() + 11 + (n % 6)) % 24
  return { trigger: 'schedule', schedule: `${(n * 5) % 60} ${hour} * * *`, timezone: 'UTC' }
}

/** Saves the jobs of a fleet that succeed, unless the node has them, and returns their names. */
async function saveJobs(fleet: Fleet, count: number): Promise<string[]> {
  const known = new Set(await savedNames(fleet))
  const names: string[] = []
  for (let n = 0; n < count; n++) {
    const team = teams[n % teams.length]!
    const table = `${subjects[n % subjects.length]}_${n}`
    const name = `${team}-${table}`
    names.push(name)
    if (known.has(name)) continue
    const text = `env { job.mode = BATCH }
source { FakeSource { row.num = 20, schema { table = "${team}.${table}", fields { id = int } } } }
sink { Console { log.print.data = false } }`
    await fleet.call('/api/v1/saved-jobs', { name, text, labels: [team], ...distantSchedule(n) })
  }
  return names
}

/** The names of all saved jobs. */
export async function savedNames(fleet: Fleet): Promise<string[]> {
  const jobs = await fleet.call<{ name: string }[]>('/api/v1/saved-jobs')
  return jobs.map(job => job.name)
}

/** The number of runs in the history. */
export async function countRuns(fleet: Fleet): Promise<number> {
  const { rows } = await fleet.call<{ rows: [[number]] }>('/api/v1/sql', { sql: 'SELECT count(*) FROM job_runs' })
  return Number(rows[0][0])
}

const startsAtOnce = 25
/** Further runs are copies of these. */
const mostRealRuns = 1200

/** Runs each of the jobs once, and waits for the end. */
async function runJobs(fleet: Fleet, names: string[]) {
  const isIdle = async () => (await fleet.call<unknown[]>('/running-jobs')).length === 0
  for (let i = 0; i < names.length; i += startsAtOnce) {
    const some = names.slice(i, i + startsAtOnce)
    await Promise.all(some.map(name => fleet.call(`/api/v1/saved-jobs/${name}/actions`, { action: 'run' })))
    await vi.waitUntil(isIdle, { interval: 100, timeout: 300_000 })
  }
}

/** Starts a node with saved jobs that have at least a number of runs. It adds nothing to a folder that has them. */
export async function startWithRuns(dir: string, jobs: number, runs: number): Promise<Fleet> {
  const fleet = await startFleet(dir)
  const names = await saveJobs(fleet, jobs)
  while ((await countRuns(fleet)) < Math.min(runs, mostRealRuns)) await runJobs(fleet, names)
  const missing = runs - (await countRuns(fleet))
  if (missing <= 0) return fleet
  await fleet.stop()
  execFileSync('go', ['run', './appliance/testbed/manyruns', `${dir}/node-1/state`, `${missing}`], { cwd: resolve(import.meta.dirname, '../../..') })
  return startFleet(dir)
}

/** Adds 50 jobs that have failed for three reasons: a rejected login, a missing table and a server that is down. */
export async function addFailures(fleet: Fleet, postgres: URL) {
  const [closedPort] = await freePorts(1)
  const login = { url: `jdbc:postgresql://${postgres.host}${postgres.pathname}`, user: postgres.username, password: postgres.password }
  const reasons = [
    { connection: 'fin', jobs: 18, options: { ...login, password: 'changed-since' } },
    { connection: 'shop', jobs: 20, options: login },
    { connection: 'crm', jobs: 12, options: { ...login, url: `jdbc:postgresql://127.0.0.1:${closedPort}/crm` } },
  ]
  const known = new Set(await savedNames(fleet))
  for (const { connection, jobs, options } of reasons) {
    await fleet.call('/api/v1/connections', { name: connection, plugin: 'Jdbc', options, force: true, move_jobs: true })
    const names = Array.from({ length: jobs }, (_, n) => `${connection}-${subjects[n % subjects.length]}_${n}`)
    for (const [n, name] of names.entries()) {
      if (known.has(name)) continue
      const text = `env { job.mode = BATCH, job.retry.times = 0 }
source { Jdbc { connection = ${connection}, table_path = "public.ledger" } }
sink { Console {} }`
      await fleet.call('/api/v1/saved-jobs', { name, text, labels: [connection], ...distantSchedule(n) })
    }
    await runJobs(fleet, names)
  }
}
