import { useMemo } from 'react'

import type { JobCheck, Route } from '../api/client'
import { type Column, Table } from '../components/Table'
import { routesOf } from './check'
import { useText } from './text'

/** The problems of a job file, and the target of each table except some. checked is undefined while it loads. */
export function Mapping({ checked, except }: { checked?: JobCheck; except?: ReadonlySet<string> }) {
  const t = useText()
  const columns = useMemo(
    (): Column<Route & { shared: boolean }>[] => [
      { id: 'source', title: t('sourceTable'), cell: route => <span translate="no">{route.source}</span> },
      {
        id: 'target',
        title: t('targetTable'),
        cell: route => (
          <>
            <span translate="no">{route.target}</span> {route.shared && <span className="failed">{t('shared')}</span>}
          </>
        ),
      },
    ],
    [t],
  )
  const routes = checked && routesOf(checked, except).sort((a, b) => Number(b.shared) - Number(a.shared))
  return (
    <>
      {checked?.problems.map((problem, i) => (
        <p key={i} className={`refusal ${problem.warning ? 'waiting' : 'failed'}`} role={problem.warning ? undefined : 'alert'}>
          {problem.message}
          <span className="subline dim">{problem.help ?? problem.expected}</span>
        </p>
      ))}
      {checked?.plan !== null && <Table label={t('mapping')} columns={columns} rows={routes} id={route => `${route.read} ${route.target}`} />}
    </>
  )
}
