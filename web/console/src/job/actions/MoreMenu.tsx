import { Menu } from '@mantine/core'
import { ArrowRightLeftIcon, CopyIcon, EllipsisIcon, type LucideIcon, RewindIcon, RotateCcwIcon, TerminalIcon } from 'lucide-react'
import { useRef, useState } from 'react'
import { Link } from 'react-router'

import type { JobDetails } from '../../api/client'
import { copyText } from '../../components/Command'
import { useMayOperate, useOutsideGroup } from '../../components/group'
import { notify } from '../../components/Notice'
import { cutoverPath, useCutover } from '../../cutover/state'
import { hashOf } from '../../sql/link'
import { inDialect } from '../../sql/prefix'
import { ResetCursors, ResetOneCursor } from './ResetCursors'
import { useText } from './text'

/** An action of operators, or false in place of one that does not apply. */
type Item = { text: string; icon: LucideIcon; act: () => void } | false

interface Props {
  /** Of the job. */
  name: string
  /** The run on the page. The menu leads to its cutover, if it offers one. */
  shown?: JobDetails
  first: Item[]
  /** The actions that interrupt or delete something. */
  last?: Item[]
  /** The ID of a run of a batch job. With it, the menu offers to reset the job's cursors. */
  batchRun?: string
}

function runsQuery(name: string): string {
  return [
    'SELECT run_no, status, started_at, duration_ms, source_rows, sink_rows, rejected_rows',
    'FROM job_runs',
    `WHERE job_name = '${name.replaceAll("'", "''")}'`,
    'ORDER BY submitted_ms DESC',
  ].join('\n')
}

/** The menu with the rarer actions of a job. */
export function MoreMenu({ name, shown, first, last = [], batchRun }: Props) {
  const t = useText()
  const may = useMayOperate()
  const outside = useOutsideGroup()
  const button = useRef<HTMLButtonElement>(null)
  const [resets, setResets] = useState<'all' | 'one'>()
  const follows = shown?.job_mode === 'STREAMING' && shown.finished_ms === null
  const offersCutover = useCutover(shown?.job_id ?? '', follows).data?.offered
  const sqlLink = `/sql${hashOf(inDialect('postgres', runsQuery(name)))}`
  const reset = { text: t('resetAsk'), icon: RewindIcon, act: () => setResets('all') }
  const resetOne = { text: t('resetOneAsk'), icon: RotateCcwIcon, act: () => setResets('one') }
  const risky = batchRun ? [resetOne, reset, ...last] : last
  const copyID = async (id: string) => {
    button.current?.focus()
    await copyText(id)
    notify(t('copiedID', { id }))
  }
  const itemOf = (item: Item) => {
    if (!item) return null
    const choose = () => {
      button.current?.focus() // a dialog returns the focus there
      item.act()
    }
    return (
      <Menu.Item key={item.text} disabled={!may} onClick={choose} leftSection={<item.icon className="i" aria-hidden />}>
        {item.text}
      </Menu.Item>
    )
  }
  return (
    <>
      <Menu position="bottom-end" offset={4} width={220} returnFocus={false} transitionProps={{ duration: 0 }}>
        <Menu.Target>
          <button ref={button} className="btn icon" aria-label={t('more')}>
            <EllipsisIcon className="i" aria-hidden />
          </button>
        </Menu.Target>
        <Menu.Dropdown>
          {first.map(itemOf)}
          {follows && offersCutover && (
            <Menu.Item component={Link} to={cutoverPath(shown.job_id)} leftSection={<ArrowRightLeftIcon className="i" aria-hidden />}>
              {t('cutOver')}
            </Menu.Item>
          )}
          <Menu.Item component={Link} to={sqlLink} leftSection={<TerminalIcon className="i" aria-hidden />}>
            {t('openInSQL')}
          </Menu.Item>
          {shown && (
            <Menu.Item onClick={() => void copyID(shown.job_id)} leftSection={<CopyIcon className="i" aria-hidden />}>
              {t('copyID')}
            </Menu.Item>
          )}
          {risky.length > 0 && <Menu.Divider />}
          {risky.map(itemOf)}
          {!may && <Menu.Label>{outside ?? t('needsRole')}</Menu.Label>}
        </Menu.Dropdown>
      </Menu>
      {resets === 'all' && batchRun && <ResetCursors name={name} run={batchRun} close={() => setResets(undefined)} />}
      {resets === 'one' && batchRun && <ResetOneCursor name={name} run={batchRun} close={() => setResets(undefined)} />}
    </>
  )
}
