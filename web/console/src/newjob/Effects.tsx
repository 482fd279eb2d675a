import { CheckIcon, InfoIcon, TriangleAlertIcon, XIcon } from 'lucide-react'

import type { Guided, Readiness } from '../api/client'
import { useFormat } from '../i18n/format'
import { useSystem } from './system'
import { existingRows } from './targets'
import { useText } from './text'

const icons = { finished: CheckIcon, waiting: TriangleAlertIcon, failed: XIcon, dim: InfoIcon }
/** So many tables are named in a sentence. */
const named = 3

interface Props {
  job: Guided
  readiness: Readiness
  /** Draft.kept_rows. */
  keptRows?: string
}

/** What starting a new job does to its source and targets. */
export function Effects({ job, readiness: { targets, checks }, keptRows }: Props) {
  const t = useText()
  const format = useFormat()
  const effects: [keyof typeof icons, string][] = []
  const created = targets.filter(target => target.state === 'missing').length
  const creates = useSystem(job.target)?.kind === 'files' ? 'createsFolders' : 'creates'
  if (created > 0) effects.push(['finished', t(creates, { count: created, target: job.target })])

  const { filled, rows } = existingRows(targets)
  const deleted = [...new Set(targets.flatMap(target => target.deletes ?? []))]
  if (deleted.length > 0) effects.push(['failed', t('deletes', { targets: format.list(deleted) })])
  if (job.existing === 'replace') effects.push(['waiting', t('replace_hint')])
  else if (deleted.length === 0) effects.push(['finished', t('emptiesNothing')])
  if (filled.length > 0 && job.existing !== 'replace') {
    const tables = filled.length > named ? t('someTargets', { count: filled.length }) : format.list(filled.map(target => target.name))
    const state = t(rows ? 'alreadyHaveAbout' : 'alreadyHave', { count: filled.length, tables, rows: format.compact(rows) })
    const kept = (['overwritten', 'merged', 'added'] as const).find(how => how === keptRows) ?? 'unknown'
    effects.push(['waiting', `${state} ${t(job.existing === 'stop' ? 'stop_hint' : `keep_${kept}`)}`])
  }

  const stricter = targets.flatMap(target => target.stricter?.map(column => `${target.name}.${column}`) ?? [])
  if (stricter.length > 0) effects.push(['waiting', t('stricterColumns', { count: stricter.length, example: stricter[0]! })])
  effects.push(job.max_rejected ? ['waiting', t('rejects', { count: job.max_rejected })] : ['finished', t('noRejects')])
  if (checks.some(check => check.code === 'replication_slots')) effects.push(['dim', t('createsSlot', { source: job.source })])
  return (
    <ul className="effects">
      {effects.map(([level, text]) => {
        const Icon = icons[level]
        return (
          <li key={text}>
            <Icon className={`i ${level}`} aria-hidden />
            <span>{text}</span>
          </li>
        )
      })}
    </ul>
  )
}
