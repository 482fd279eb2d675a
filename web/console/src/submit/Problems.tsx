import { OctagonXIcon, TriangleAlertIcon } from 'lucide-react'
import { Link } from 'react-router'

import type { JobCheck, JobProblem, Problem } from '../api/client'
import { referenceOf } from '../connectors/path'
import { ErrorCode } from '../manual/ErrorCode'
import { sentences } from './sentences'
import { useText } from './text'

interface Props {
  problems: readonly JobProblem[]
  variables: JobCheck['variables']
  /** What else failed: a title, and why. */
  failures: readonly (readonly [title: string, problem: Problem | undefined])[]
  show: (at: JobProblem) => void
  /** undefined while the text is newer than the problems. */
  fix?: (at: JobProblem) => void
}

/** What is wrong with the job file. Errors come first. */
export function Problems({ problems, variables, failures, show, fix }: Props) {
  const t = useText()
  const failed = failures.flatMap(([title, problem]) => (problem ? [{ title, problem }] : []))
  if (!problems.length && !failed.length) return null
  const unset = (p: JobProblem) => variables.some(v => !v.set && v.name === p.variable)
  const sorted = [...problems.filter(p => !p.warning), ...problems.filter(p => p.warning)]
  return (
    <section className="problems" aria-label={t('problems')}>
      {failed.map(({ title, problem }) => (
        <div className="problem" role="alert" key={title}>
          <OctagonXIcon className="i failed" aria-hidden />
          <div>
            <b>{title}</b>
            <p>{problem.unreachable ? t('unreachable') : problem.message}</p>
          </div>
        </div>
      ))}
      {sorted.map((p, i) => {
        const reference = referenceOf(p)
        return (
        <div className="problem" key={i}>
          {p.warning ? <TriangleAlertIcon className="i waiting" aria-label={t('warning')} /> : <OctagonXIcon className="i failed" aria-label={t('error')} />}
          <button className="place num" onClick={() => show(p)}>
            {t('line', { line: p.line })}
          </button>
          <div>
            <b translate="no">{p.message}</b>
            {p.node && <p>{t('foundOnNode', { node: p.node })}</p>}
            <p>
              {unset(p) ? t('variableHint') : sentences(p.fix ? '' : p.expected, p.help)} {p.code && <ErrorCode code={p.code} />}
            </p>
          </div>
          {reference && <Link to={reference.to}>{reference.name ? t('allOptions', { name: reference.name }) : t('allConnectors')}</Link>}
          {unset(p) && (
            <Link className="btn small" to={{ hash: 'variables' }} replace>
              {t('enterValue')}
            </Link>
          )}
          {p.fix && fix && (
            <button className="btn small" onClick={() => fix(p)}>
              {t('changeTo', { text: p.fix.text })}
            </button>
          )}
        </div>
        )
      })}
    </section>
  )
}
