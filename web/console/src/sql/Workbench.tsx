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
import { bodyOf, type Dialect, dialectOf, inDialect } from './prefix'
import { type Outcome, useRun } from './run'
import { Side } from './Side'
import { useSlow } from './slow'
import { useText } from './text'
import { Trouble } from './Trouble'

/** What the page had when the user left it. */
const left: { text?: string; dialect?: Dialect; outcome?: Outcome; pane?: Pane } = {}

const extensions = language(
  () => queries.getQueryData(keyOf('/sql/schema')),
  () => left.dialect,
)

/** The editor with the schema beside it and the result below. */
export function Workbench({ user }: { user: string }) {
  const t = useText()
  const schema = useGet('/sql/schema')
  const place = useLocation()
  const navigate = useNavigate()
  const linked = queryOf(place.hash)
  const [first] = useState(() => linked ?? left.text ?? inDialect('postgres', `-- ${t('starterTitle')}\n${starter}`))
  const [body, setBody] = useState(bodyOf(first))
  const [dialect, setDialect] = useState(first.trim() ? dialectOf(first) : 'postgres')
  const [followed, setFollowed] = useState(linked) // the last link that has set the dialect
  if (linked !== followed) {
    setFollowed(linked)
    if (linked) setDialect(dialectOf(linked))
  }
  const text = inDialect(dialect, body)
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
    Object.assign(left, { text, dialect, outcome, pane })
  }, [text, dialect, outcome, pane])

  useEffect(() => keepPast(user, past), [user, past])

  const hash = useRef(place.hash) // the last one that this page knows
  useEffect(() => {
    if (place.hash === hash.current) return
    hash.current = place.hash
    const other = queryOf(place.hash)
    if (!view || other === undefined) return
    replace(view, bodyOf(other))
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
      const at = problem && placeOf(problem, sql)
      if (view && at && view.state.doc.toString() === bodyOf(sql)) mark(view, [{ ...at, text: problem.message }])
    },
    [navigate, run, user, view],
  )
  const open = useCallback(
    (sql: string) => {
      if (view) replace(view, bodyOf(sql))
      setDialect(dialectOf(sql))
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
      if (next === 'plan') setPlanned(inDialect(dialect, view?.state.doc.toString() ?? ''))
      setPane(next)
    },
    [view, dialect],
  )
  const problem = failed ?? (slow ? undefined : outcome?.problem)
  const at = problem && placeOf(problem, outcome?.sql)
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
          <AskBar
            text={text}
            dialect={dialect}
            setDialect={setDialect}
            running={slow}
            run={() => void ask(text)}
            cancel={cancel}
            sideOpen={sideOpen}
            toggleSide={() => setSideOpen(!sideOpen)}
          />
          <Editor label={t('query')} text={bodyOf(first)} onText={setBody} onRun={() => void ask(text)} onView={setView} extensions={extensions} />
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

const starter = `SELECT job_name, status, submitted_at, finished_at - started_at AS took, sink_rows
FROM job_runs
ORDER BY submitted_ms DESC
LIMIT 100`
