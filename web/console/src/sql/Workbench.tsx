import { closeCompletion } from '@codemirror/autocomplete'
import type { EditorView } from '@codemirror/view'
import { TerminalIcon } from 'lucide-react'
import { useCallback, useEffect, useRef, useState } from 'react'
import { useLocation, useNavigate } from 'react-router'

import type { Problem } from '../api/client'
import { keyOf, queries, useGet } from '../api/queries'
import { Empty } from '../components/Blank'
import { Editor, insert, replace } from '../editor/Editor'
import { goTo, mark } from '../editor/marks'
import { Answer, type Pane } from './Answer'
import { AskBar } from './AskBar'
import { gapAfter } from './complete'
import { language } from './language'
import { hashOf, queryOf } from './link'
import { keepPast, pastOf, withQuery } from './past'
import { placeOf } from './place'
import { type Outcome, useRun } from './run'
import { Side } from './Side'
import { useSlow } from './slow'
import { useText } from './text'
import { Trouble } from './Trouble'

const extensions = language(() => queries.getQueryData(keyOf('/sql/schema')))

/** What the page had when the user left it. */
const left: { text?: string; outcome?: Outcome; pane?: Pane } = {}

/** The editor with the schema beside it and the result below. */
export function Workbench({ user }: { user: string }) {
  const t = useText()
  const schema = useGet('/sql/schema')
  const place = useLocation()
  const navigate = useNavigate()
  const linked = queryOf(place.hash)
  const [first] = useState(() => linked ?? left.text ?? `-- ${t('starterTitle')}\n${starter}`)
  const [text, setText] = useState(first)
  const [view, setView] = useState<EditorView>()
  const [pane, setPane] = useState(left.pane ?? 'table')
  const [planned, setPlanned] = useState(first)
  const [past, setPast] = useState(() => pastOf(user))
  const [sideOpen, setSideOpen] = useState(false)
  const [failed, setFailed] = useState<Problem>()
  // What is shown belongs to the text, unless a link has brought another one.
  const { outcome, since, run, cancel, clear } = useRun(left.outcome && (!linked || linked === left.outcome.sql) ? left.outcome : undefined)
  const slow = useSlow(!!since)
  useEffect(() => {
    Object.assign(left, { text, outcome, pane })
  }, [text, outcome, pane])

  useEffect(() => keepPast(user, past), [user, past])

  const hash = useRef(place.hash) // the last one that this page knows
  useEffect(() => {
    if (place.hash === hash.current) return
    hash.current = place.hash
    const other = queryOf(place.hash)
    if (!view || other === undefined) return
    replace(view, other)
    clear()
  }, [place.hash, view, clear])

  const ask = useCallback(
    async (sql: string) => {
      if (!sql.trim()) return
      setFailed(undefined)
      setPlanned(sql)
      setPast(now => withQuery(pastOf(user, now), sql, Date.now()))
      // A link to the page has the query, and so has the page after a reload.
      hash.current = hashOf(sql)
      void navigate({ hash: hash.current }, { replace: true, preventScrollReset: true })
      if (view) {
        closeCompletion(view)
        mark(view, [])
      }
      const problem = (await run(sql))?.problem
      const at = problem && placeOf(problem)
      if (view && at && view.state.doc.toString() === sql) mark(view, [{ ...at, text: problem.message }])
    },
    [navigate, run, user, view],
  )
  const open = useCallback(
    (sql: string) => {
      if (view) replace(view, sql)
      setSideOpen(false)
      void ask(sql)
    },
    [ask, view],
  )
  const put = useCallback(
    (name: string) => {
      setSideOpen(false)
      if (view) insert(view, before => gapAfter(before) + name)
    },
    [view],
  )
  const choose = useCallback(
    (next: Pane) => {
      if (next === 'plan') setPlanned(view?.state.doc.toString() ?? '')
      setPane(next)
    },
    [view],
  )
  const problem = failed ?? (slow ? undefined : outcome?.problem)
  const at = problem && placeOf(problem)
  return (
    <div className="sql full">
      <h1 className="sr">{t('title')}</h1>
      <Side
        schema={schema}
        past={past}
        opened={sideOpen}
        insert={put}
        ask={open}
        clear={() => setPast([])}
      />
      <div className="work">
        <div className="ask">
          <AskBar text={text} running={slow} run={() => void ask(text)} cancel={cancel} sideOpen={sideOpen} toggleSide={() => setSideOpen(!sideOpen)} />
          <Editor label={t('query')} text={first} onText={setText} onRun={() => void ask(text)} onView={setView} extensions={extensions} />
        </div>
        {problem && (
          <Trouble problem={problem} place={at} go={() => view && at && goTo(view, at)} />
        )}
        <Answer outcome={outcome} since={slow ? since : undefined} pane={pane} choose={choose} planned={planned} failed={setFailed}>
          {!problem && (
            <Empty title={t('noResult')} icon={TerminalIcon}>
              <p>{t('noResultHint')}</p>
            </Empty>
          )}
        </Answer>
      </div>
    </div>
  )
}

const starter = `SELECT job_name, status, submitted_at, duration_ms / 1000.0 AS took_s, sink_rows
FROM job_runs
ORDER BY submitted_ms DESC
LIMIT 100`
