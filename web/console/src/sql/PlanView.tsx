import { useQuery } from '@tanstack/react-query'

import { api, Problem } from '../api/client'
import { type Step, planOf } from './plan'
import { bodyOf, dialectOf, inDialect } from './prefix'
import { useText } from './text'
import { Trouble } from './Trouble'

/** How the node runs a query, as a tree. */
export function PlanView({ sql }: { sql: string }) {
  const t = useText()
  const explained = inDialect(dialectOf(sql), `EXPLAIN QUERY PLAN\n${bodyOf(sql)}`)
  const { data, error } = useQuery<Step[], Problem>({
    queryKey: ['plan', sql],
    queryFn: async ({ signal }) => planOf((await api.POST('/sql', { body: { sql: explained }, signal })).data ?? { rows: [] }),
    retry: false,
  })
  return (
    <div className="plan" aria-busy={!data && !error}>
      {error ? <Trouble problem={error} /> : data && <Steps steps={data} />}
      {data && scans(data) && <p className="dim">{t('planHint')}</p>}
    </div>
  )
}

const scans = (steps: readonly Step[]): boolean => steps.some(step => step.kind === 'scan' || scans(step.steps))

function Steps({ steps }: { steps: readonly Step[] }) {
  const t = useText()
  const told = { scan: t('scan'), search: t('search'), sort: t('sort'), other: '' }
  return (
    <ul>
      {steps.map((step, i) => (
        <li key={i}>
          <code translate="no">{step.text}</code>
          {step.times > 1 && <span className="badge">{t('times', { count: step.times })}</span>}
          {told[step.kind] && <span className={step.kind === 'scan' ? 'scan' : 'dim'}>{told[step.kind]}</span>}
          {step.steps.length > 0 && <Steps steps={step.steps} />}
        </li>
      ))}
    </ul>
  )
}
