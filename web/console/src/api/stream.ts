/** The one event stream of a page. Its URL names the topics that components listen to. */

export type Connection = 'connecting' | 'live' | 'lost'

type Listen = (data: string, id: string) => void

/** The node sends a ping this often, in milliseconds. */
const pingEvery = 2000
/** After this many missed pings, values are shown as old. */
const missed = 3

const listeners = new Map<string, Set<Listen>>()
const watchers = new Set<() => void>()
let source: EventSource | undefined
let open = ''
let planned: ReturnType<typeof setTimeout> | undefined

let connection: Connection = 'connecting'
let node = ''
let heard = 0 // when the node was last heard; 0: not yet
let age = 0 // seconds since then; 0: values are fresh

function tell() {
  watchers.forEach(call => call())
}

/** Notes that the node has answered. */
export function hear() {
  heard = Date.now()
  if (age) {
    age = 0
    tell()
  }
}

function change(to: Connection) {
  if (to === 'live') hear()
  if (to === connection) return
  connection = to
  tell()
}

function connect() {
  planned = undefined
  const topics = [...listeners.keys()].sort().join(',')
  const wording = document.documentElement.lang.startsWith('zh') ? 'zh' : 'en'
  const url = `/api/v1/stream?topics=${encodeURIComponent(topics)}&wording=${wording}`
  if (url === open && source && source.readyState !== EventSource.CLOSED) return
  source?.close()
  source = undefined
  open = url
  if (!topics) return
  const next = new EventSource(url)
  source = next
  next.onopen = () => change('live')
  next.onerror = () => {
    if (next !== source) return
    change('lost')
    // The browser reconnects unless the answer was an error.
    if (next.readyState === EventSource.CLOSED) plan(5000)
  }
  next.addEventListener('ping', (event: MessageEvent<string>) => {
    node = event.data
    change('live')
  })
  for (const topic of listeners.keys()) {
    next.addEventListener(topic, (event: MessageEvent<string>) => {
      change('live')
      listeners.get(topic)?.forEach(listen => listen(event.data, event.lastEventId))
    })
  }
}

function plan(after: number) {
  clearTimeout(planned)
  planned = setTimeout(connect, after)
}

// A node that hangs keeps its connections open, so silence counts, too. Hidden pages may sleep.
setInterval(() => {
  if (!source || !heard || document.hidden) return
  const silent = Date.now() - heard
  const now = silent > (missed + 1) * pingEvery ? Math.floor(silent / 1000) : 0
  if (now === age) return
  age = now
  tell()
  if (now % 10 === 0) reconnect()
}, 1000)

/** Listens to a topic until the returned function is called. */
export function listen(topic: string, call: Listen): () => void {
  const all = listeners.get(topic) ?? new Set()
  listeners.set(topic, all.add(call))
  plan(20) // a page's components listen at the same time: one connection for all
  return () => {
    all.delete(call)
    if (!all.size && listeners.get(topic) === all) listeners.delete(topic)
    plan(500) // the next page often needs the same topic
  }
}

/** Connects again now. */
export function reconnect() {
  source?.close()
  source = undefined
  connect()
}

export function watchStream(call: () => void): () => void {
  watchers.add(call)
  return () => watchers.delete(call)
}

export const streamNow = {
  connection: () => connection,
  /** Address of the node that sends. */
  node: () => node,
  /** Seconds since the node was last heard; 0 while values are fresh. */
  age: () => age,
  heard: () => heard,
}
