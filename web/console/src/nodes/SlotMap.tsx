import { type KeyboardEvent, useState } from 'react'

import type { Node } from '../api/client'
import { Legend } from './Legend'
import { NodeRow } from './NodeRow'
import { keyOf, namesOf, slotsOf, usesOf } from './slots'
import { useText } from './text'

/** All nodes with their slots. Pointing at a job dims the others. */
export function SlotMap({ nodes }: { nodes: Node[] }) {
  const t = useText()
  const [picked, pick] = useState<string>()
  const [last, setLast] = useState('') // the slot that had the focus
  const names = namesOf(nodes)
  const keys = nodes.filter(n => n.state !== 'offline').flatMap(n => slotsOf(n).map(slot => keyOf(n, slot)))
  return (
    <>
      <div className="table-wrap">
        {/* The arrow keys move between the slots, which are links. */}
        {/* eslint-disable-next-line jsx-a11y/no-noninteractive-element-interactions */}
        <table className={picked ? 'map picked' : 'map'} data-rove onKeyDown={move}>
          <thead>
            <tr>
              <th>{t('node')}</th>
              <th>{t('slots')}</th>
              <th>{t('subtasks')}</th>
              <th>{t('reserved')}</th>
              <th>{t('cpu')}</th>
              <th>{t('memory')}</th>
              <th className="wide2">{t('disk')}</th>
              <th className="right wide2">{t('uptime')}</th>
            </tr>
          </thead>
          <tbody>
            {nodes.map(node => (
              <NodeRow key={node.node_id} node={node} name={names.get(node.addr) ?? node.addr} picked={picked} pick={pick} stop={keys.includes(last) ? last : keys[0]} focused={setLast} />
            ))}
          </tbody>
        </table>
      </div>
      <Legend uses={usesOf(nodes)} pick={pick} />
    </>
  )
}

/** Moves the focus to the next slot in the direction of an arrow key. */
function move(e: KeyboardEvent<HTMLTableElement>) {
  const slots = [...e.currentTarget.querySelectorAll<HTMLElement>('.slots a')]
  const here = slots.indexOf(e.target as HTMLElement)
  if (here < 0 || !e.key.startsWith('Arrow')) return
  e.preventDefault()
  next(slots, here, e.key)?.focus()
}

function next(slots: HTMLElement[], here: number, key: string): HTMLElement | undefined {
  if (key === 'ArrowRight') return slots[here + 1]
  if (key === 'ArrowLeft') return slots[here - 1]
  const at = slots[here]?.getBoundingClientRect()
  if (!at) return undefined
  // The nearest slot of the next line.
  const down = key === 'ArrowDown'
  const places = slots.map(slot => ({ slot, box: slot.getBoundingClientRect() })).filter(({ box }) => (down ? box.top > at.top : box.top < at.top))
  const line = down ? Math.min(...places.map(p => p.box.top)) : Math.max(...places.map(p => p.box.top))
  const distance = (box: DOMRect) => Math.abs(box.left - at.left)
  return places.filter(p => p.box.top === line).sort((a, b) => distance(a.box) - distance(b.box))[0]?.slot
}
