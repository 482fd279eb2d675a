import { UnplugIcon } from 'lucide-react'
import { type CSSProperties, useState } from 'react'
import { Link } from 'react-router'

import type { Node } from '../api/client'
import { Status } from '../components/Status'
import { Age } from '../components/Time'
import { useFormat } from '../i18n/format'
import { mayAct, useAccess } from '../shell/access'
import { Confirm } from './Confirm'
import { markOf } from './marks'
import { Share } from './Share'
import { keyOf, type Slot, shownSlots, slotsOf } from './slots'
import { useText } from './text'

interface Props {
  node: Node
  name: string
  /** The job whose slots are marked. */
  picked?: string
  pick: (jobID?: string) => void
  /** The key of the slot that Tab goes to. */
  stop?: string
  focused: (key: string) => void
}

/** A node in the slot map. */
export function NodeRow(props: Props) {
  const { node, name } = props
  const t = useText()
  const format = useFormat()
  if (node.state === 'offline') return <OfflineRow node={node} name={name} />
  const { mem_used_bytes: used, mem_total_bytes: memory, disk_free_bytes: free, disk_total_bytes: disk } = node
  return (
    <tr>
      <td className="nd">
        <Link className="name" to={`/nodes/${node.addr}`} translate="no">
          {name}
        </Link>
        {node.is_master && <span className="tag">{t('master')}</span>}
        {node.state === 'draining' && <span className="tag">{t('draining')}</span>}
        <span className="sub num">{node.slots ? t('usedOf', { used: node.slots_used, all: node.slots }) : t('usedSlots', { count: node.slots_used })}</span>
      </td>
      <td className="sl">
        <Slots {...props} />
        {node.unreachable_servers && (
          <p className="unreachable">
            <Status state="waiting" icon={UnplugIcon}>
              {t('unreachable', { servers: node.unreachable_servers.join(', ') })}
            </Status>
            <span className="sub">{t('unreachableHint')}</span>
          </p>
        )}
      </td>
      <Usage usage={node.usage} />
      <td className="mt">{node.cpu_ratio != null && <Share of={node.cpu_ratio} from={0.7} text={format.percent(node.cpu_ratio)} />}</td>
      <td className="mt">{used != null && memory ? <Share of={used / memory} from={0.9} text={format.bytes(used)} /> : null}</td>
      <td className="mt wide2">{free != null && disk ? <Share of={1 - free / disk} from={0.85} text={format.percent(1 - free / disk)} /> : null}</td>
      <td className="right wide2">{node.started_ms != null && <Age since={node.started_ms} />}</td>
    </tr>
  )
}

/** The cells for a node's subtasks against its share, and for the memory that its jobs have reserved. */
function Usage({ usage }: { usage: Node['usage'] }) {
  const t = useText()
  const format = useFormat()
  if (!usage) return <td className="usage" colSpan={2} />
  return (
    <>
      <td className="usage num" data-name={t('subtasks')}>
        {format.number(usage.subtasks)}
        <span className="sub">{t('share', { share: usage.share.toFixed(1) })}</span>
      </td>
      <td className="usage num" data-name={t('reserved')}>
        {format.bytes(usage.reserved_bytes)}
        {usage.memory_bytes > 0 && <span className="sub">{t('of', { size: format.bytes(usage.memory_bytes) })}</span>}
      </td>
    </>
  )
}

function Slots({ node, name, picked, pick, stop, focused }: Props) {
  const t = useText()
  const used = slotsOf(node)
  const free = node.state === 'online' ? Math.max(0, node.slots - node.slots_used) : 0
  if (!used.length && !free) return <span className="dim">{node.role === 'master' ? t('noTasks') : t('unusedNode')}</span>
  const show = (slot: Slot) => {
    const { number, task } = slot
    const key = keyOf(node, slot)
    const mark = markOf(task.job_id, task.job_name)
    return (
      <li key={number}>
        <Link
          to={`/jobs/${task.job_id}`}
          className={picked === task.job_id ? 'on' : undefined}
          style={{ '--h': mark.color } as CSSProperties}
          title={t('slotOf', { job: task.job_name, slot: number })}
          tabIndex={key === stop ? 0 : -1}
          onFocus={() => {
            focused(key)
            pick(task.job_id)
          }}
          onBlur={() => pick()}
          onPointerEnter={() => pick(task.job_id)}
          onPointerLeave={() => pick()}
          translate="no"
        >
          {mark.letters}
          <span className="sr">{t('slotOfNode', { job: task.job_name, node: name, slot: number })}</span>
        </Link>
      </li>
    )
  }
  return (
    <ul className="slots">
      {used.slice(0, shownSlots).map(show)}
      {Array.from({ length: Math.min(free, Math.max(0, shownSlots - used.length)) }, (_, i) => (
        <li key={`free${i}`} className="free" title={t('freeSlot')} />
      ))}
      {used.length > shownSlots && (
        <li className="more">
          <Link to={`/nodes/${node.addr}`}>{t('moreSlots', { count: used.length - shownSlots })}</Link>
        </li>
      )}
    </ul>
  )
}

function OfflineRow({ node, name }: { node: Node; name: string }) {
  const t = useText()
  const format = useFormat()
  const may = mayAct(useAccess().data, 'admin')
  const [removing, setRemoving] = useState(false)
  const waiting = node.tasks[0]
  const command = <code>seikan doctor</code>
  return (
    <tr className="node-offline">
      <td className="nd">
        <Link className="name" to={`/nodes/${node.addr}`} translate="no">
          {name}
        </Link>
        <Status state="waiting" icon={UnplugIcon}>
          {t('offline')}
        </Status>
        {node.offline_since_ms != null && <span className="sub">{t('since', { time: format.time(node.offline_since_ms) })}</span>}
      </td>
      <td colSpan={5} className="why">
        <p className="row">
          <span>{waiting ? t.rich('waitsForNode', { command, job: <Link to={`/jobs/${waiting.job_id}`}>{waiting.job_name}</Link> }) : t.rich('runDoctor', { command })}</span>
          {may && (
            <button className="btn small danger" onClick={() => setRemoving(true)}>
              {t('removeShort')}
              <span className="sr"> {name}</span>
            </button>
          )}
        </p>
        <Confirm node={node} action="remove" title={t('removeTitle', { node: name })} keep={t('keepNode', { node: name })} text={t('removeIt', { node: name })} done={t('removeDone', { node: name })} opened={removing} close={() => setRemoving(false)} />
      </td>
      <td className="wide2" />
      <td className="wide2" />
    </tr>
  )
}
