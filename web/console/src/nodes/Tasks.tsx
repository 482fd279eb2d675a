import { ServerIcon } from 'lucide-react'
import { type CSSProperties, useMemo } from 'react'
import { Link } from 'react-router'

import type { Node } from '../api/client'
import { Empty } from '../components/Blank'
import { Route } from '../components/Route'
import { type Column, Table } from '../components/Table'
import { useFormat } from '../i18n/format'
import { markOf } from './marks'
import { NodeCharts } from './NodeCharts'
import { type Row, rowsOf } from './slots'
import { useText } from './text'

/** The tasks that run on a node with the slots that they use, and its load. */
export function Tasks({ node }: { node: Node }) {
  const t = useText()
  const columns = useColumns()
  return (
    <div className="cols">
      {node.tasks.length ? (
        <Table label={t('tasks')} columns={columns} rows={rowsOf(node)} id={row => row.id} className="compact tasks" />
      ) : (
        <Empty title={t('noTasksYet')} icon={ServerIcon}>
          <p>{node.role === 'master' ? t('noTasksMaster') : t('noTasksHint')}</p>
        </Empty>
      )}
      <NodeCharts node={node} />
    </div>
  )
}

function useColumns(): Column<Row>[] {
  const t = useText()
  const format = useFormat()
  return useMemo(() => {
    const numbers = (show: (task: NonNullable<Row['task']>) => React.ReactNode) =>
      function Cell({ task }: Row) {
        return task && (task.role === 'subtask' ? show(task) : <span className="dim">–</span>)
      }
    return [
      { id: 'slot', title: t('slot'), className: 'dim nowrap', cell: row => row.slots },
      {
        id: 'job',
        title: t('job'),
        className: 'nowrap',
        cell: ({ task }) => {
          if (!task) return <span className="dim">{t('freeSlot')}</span>
          const mark = markOf(task.job_id, task.job_name)
          return (
            <>
              <span className="slot-of" style={{ '--h': mark.color } as CSSProperties} aria-hidden translate="no">
                {mark.letters}
              </span>
              <Link className="name" to={`/jobs/${task.job_id}`} translate="no">
                {task.job_name}
              </Link>
            </>
          )
        },
      },
      { id: 'plugins', title: t('sourceAndSink'), className: 'wide', cell: ({ task }) => task && <Route job={task} /> },
      {
        id: 'subtask',
        title: t('subtask'),
        className: 'right wide2',
        cell: ({ task }) => task && (task.role === 'subtask' ? task.subtask_index : <span className="dim">{t(task.role === 'committer' ? 'committer' : 'coordinator')}</span>),
      },
      { id: 'rows', title: t('rowsPerSHead'), className: 'right', cell: numbers(task => <span className="live">{format.number(task.rows_per_s)}</span>) },
      {
        id: 'busy',
        title: t('busy'),
        className: 'right',
        cell: numbers(task => (
          <span className="done live">
            <span className={task.busy_ratio > 0.9 ? 'meter hot' : 'meter'}>
              <i style={{ width: `${Math.round(task.busy_ratio * 100)}%` }} />
            </span>
            <span className="num">{format.percent(task.busy_ratio)}</span>
          </span>
        )),
      },
    ]
  }, [t, format])
}
