import { lazy, Suspense, useState } from 'react'
import { Link } from 'react-router'

import type { Issue } from '../api/client'
import { step } from './step'
import { useText } from './text'

const Cleanups = lazy(() => import('./Cleanups'))

/** The further issues of the jobs of an issue, each as a link to its next step. */
export default function Further({ of: { further, same_cause: several } }: { of: Issue }) {
  const t = useText()
  const [cleanupsOf, setCleanupsOf] = useState<string>()
  if (!further) return null
  return (
    <p className="further-issues">
      <span>{t('further')}</span>
      {further.map(issue => {
        const [to] = step(issue)
        const text = several ? t('furtherOf', { issue: t(issue.kind), count: issue.jobs }) : t(issue.kind)
        return to ? (
          <Link key={issue.kind} to={several && issue.jobs > 1 ? '/jobs?show=attention' : to}>
            {text}
          </Link>
        ) : (
          <button key={issue.kind} type="button" onClick={() => setCleanupsOf(issue.job_name)}>
            {text}
          </button>
        )
      })}
      <Suspense>{cleanupsOf && <Cleanups job={cleanupsOf} close={() => setCleanupsOf(undefined)} />}</Suspense>
    </p>
  )
}
