import { CircleCheckIcon, CircleXIcon, TriangleAlertIcon } from 'lucide-react'
import type { ReactNode } from 'react'

import type { Finding } from '../api/client'
import { Command } from '../components/Command'
import type { Drafted } from './draft'
import { grantsOf } from './targets'
import { useText } from './text'

/** The result of one check. */
export interface Outcome {
  level: 'failed' | 'waiting' | 'finished'
  title: string
  detail?: ReactNode
  /** SQL that solves the problem. The console never runs it. */
  statement?: string
}

const levels = ['failed', 'waiting', 'finished'] as const
const icons = { failed: CircleXIcon, waiting: TriangleAlertIcon, finished: CircleCheckIcon }

const capitalized = (text: string) => text.charAt(0).toUpperCase() + text.slice(1)

function outcomeOf({ warning, message, advice, statement }: Finding): Outcome {
  return { level: warning ? 'waiting' : 'failed', title: capitalized(message), detail: advice && capitalized(advice), statement }
}

/** The problems of a draft and of its targets, except those of change data capture's checks. */
export function useProblems({ error, readiness }: Drafted, target: string): Outcome[] {
  const t = useText()
  const problems = readiness?.findings.map(outcomeOf) ?? []
  if (error) problems.push({ level: 'failed', title: error.message })
  const grants = grantsOf(readiness)
  if (grants.length > 0) {
    const title = t('cannotWrite', { target })
    problems.push({ level: 'failed', title, detail: t('runAsOwner', { connection: target }), statement: grants.join(';\n') })
  }
  return problems
}

/** A list of checks, the worst first, with a button that repeats them. */
export function Findings({ title, outcomes, drafted }: { title: string; outcomes: readonly Outcome[]; drafted: Drafted }) {
  const t = useText()
  const sorted = levels.flatMap(level => outcomes.filter(outcome => outcome.level === level))
  return (
    <div className="wizard-checks">
      <div>
        <h2>{title}</h2>
        <button className="btn small" aria-disabled={drafted.checking} onClick={drafted.checkAgain}>
          {t('checkAgain')}
        </button>
      </div>
      <ul className="checks">
        {sorted.map(({ level, title, detail, statement }, i) => {
          const Icon = icons[level]
          return (
            <li key={i}>
              <span className={`status ${level}`}>
                <Icon className="i" role="img" aria-label={t(`level_${level}`)} />
              </span>
              <div>
                <b>{title}</b>
                {detail && <p>{detail}</p>}
                {statement && <Command text={`${statement};`} />}
              </div>
            </li>
          )
        })}
      </ul>
    </div>
  )
}

/** Findings under a heading that says whether they block the job. Renders nothing without any. */
export function Problems({ outcomes, drafted }: { outcomes: readonly Outcome[]; drafted: Drafted }) {
  const t = useText()
  if (outcomes.length === 0) return null
  const blocks = outcomes.some(outcome => outcome.level === 'failed')
  return <Findings title={t(blocks ? 'cannotRun' : 'warnings')} outcomes={outcomes} drafted={drafted} />
}
