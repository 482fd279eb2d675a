import { useCallback, useRef, useState } from 'react'
import { useNavigate } from 'react-router'

import { api, type Effect, type JobDetails, type JobProblem, Problem } from '../api/client'
import { get, keyOf, queries } from '../api/queries'
import type { useCheck } from './check'
import { type Draft, fileOf } from './draft'

/** The job whose file was edited, if a new job would lose its position. */
export interface Edited {
  job: JobDetails
  /** What resuming it does; undefined: it can't be resumed. */
  resuming?: Effect
}

/** What the user has decided so far. */
interface Decided {
  /** The edited job resumes with the new file. false: a new job starts from the beginning. */
  resume?: boolean
  /** Existing data may be deleted. */
  deletes?: boolean
  /** It does not matter that somebody else has started the job. */
  anyway?: boolean
}

/** What the user has to decide before the job starts. */
export type Question = { edited: Edited } | { deletes: readonly string[]; resume: boolean } | { changed: string; newer: string | undefined }

export type Submission = ReturnType<typeof useSubmit>

/** Submits a job file, calls done and opens the job's page. It asks before a position is lost or data is deleted. */
export function useSubmit(draft: Draft, { planned, planCurrent, makePlan }: ReturnType<typeof useCheck>, show: (at: JobProblem | undefined) => void, done: () => void) {
  const navigate = useNavigate()
  const [running, setRunning] = useState(false)
  const [asked, setAsked] = useState<{ question: Question; decided: Decided }>()
  const [failure, setFailure] = useState<{ problem: Problem; text: string }>()
  const busy = useRef(false) // a second Ctrl Enter must not start a second job

  /** Returns the next question, or starts the job if there is none. */
  const advance = useCallback(
    async (decided: Decided): Promise<Question | undefined> => {
      let plan = planCurrent ? planned?.plan : undefined
      if (!plan) {
        const checked = await makePlan()
        plan = checked?.answer?.plan ?? undefined
        if (!plan) return void show(checked?.answer?.problems.find(p => !p.warning))
      }
      const edited = draft.basedOn && decided.resume === undefined ? await editedJob(draft.basedOn) : undefined
      if (edited) return { edited }
      const deletes = plan.vertices.flatMap(v => v.deletes ?? [])
      if (deletes.length && !decided.deletes) return { deletes, resume: !!decided.resume }
      const { data } = await api.POST('/jobs', { body: { ...fileOf(draft), restore: decided.resume ? draft.basedOn : undefined, latest_run: decided.anyway ? undefined : draft.latestRun } })
      if (!data) return undefined
      // A job that was resumed has a new file and a new run under its old ID.
      for (const path of ['/jobs/{job}/config', '/jobs/{job}/runs'] as const) queries.removeQueries({ queryKey: keyOf(path, { params: { path: { job: data.job_id } } }) })
      done()
      await navigate(`/jobs/${data.job_id}`)
      return undefined
    },
    [draft, planCurrent, planned, makePlan, show, done, navigate],
  )

  const proceed = async (decided: Decided) => {
    if (busy.current) return
    busy.current = true
    setRunning(true)
    setFailure(undefined)
    setAsked(undefined)
    try {
      const question = await advance(decided)
      if (question) setAsked({ question, decided })
    } catch (error) {
      const problem = error instanceof Problem ? error : new Problem(0, { detail: String(error) })
      if (problem.body.code === 'changed_meanwhile') setAsked({ question: { changed: problem.message, newer: problem.body.newer_job_id }, decided })
      else setFailure({ problem, text: draft.text })
    }
    busy.current = false
    setRunning(false)
  }
  return {
    submit: () => proceed({}),
    running,
    question: asked?.question,
    /** Continues with the answer to the question. */
    answer: (decided: Decided) => void proceed({ ...asked?.decided, ...decided }),
    cancel: () => setAsked(undefined),
    failure: failure?.text === draft.text ? failure.problem : undefined,
  }
}

/** Reads the present state of a job. undefined: it has no position to lose, or it has been deleted. */
async function editedJob(id: string): Promise<Edited | undefined> {
  const path = { job: id }
  const job = await get('/jobs/{job}', { params: { path } }).catch((error: unknown) => {
    if (error instanceof Problem && error.status === 404) return undefined
    throw error
  })
  if (job?.actions.includes('restore')) {
    const effect = await get('/jobs/{job}/effect', { params: { path, query: { action: 'restore' } } })
    return { job, resuming: effect.allowed ? effect : undefined }
  }
  return job?.job_mode === 'STREAMING' && job.state !== 'finished' ? { job } : undefined
}
