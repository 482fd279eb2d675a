import { useEffect, useId, useRef, useState } from 'react'

import { entryOf, type Path } from './blocks'
import { useEditing, useTyped } from './editing'
import { Add, Frame, Remove } from './Frame'
import { Wrong } from './Labeled'
import { type FieldProps, InFile } from './Scalars'
import { useText } from './text'
import type { Entry, Obj } from './tree'

/** Keys with values. */
export function Entries({ option, path, node }: FieldProps<Obj>) {
  const t = useText()
  return (
    <Frame option={option} path={path}>
      <Rows path={path} entries={node?.members ?? []} first="" newKey="name" labels={[n => t('key', { number: n }), n => t('value', { number: n }), name => t('removeEntry', { name }), t('addEntry')]} />
    </Frame>
  )
}

const types = ['string', 'boolean', 'tinyint', 'smallint', 'int', 'bigint', 'float', 'double', 'decimal(10, 2)', 'date', 'time', 'timestamp', 'bytes', 'array<string>', 'map<string, string>']

/** The columns of rows. */
export function Schema({ option, path, node }: FieldProps<Obj>) {
  const t = useText()
  const id = useId()
  const fields = node && entryOf(node, 'fields')?.entry.value
  const columns = node && entryOf(node, 'columns')?.entry.value
  return (
    <Frame option={option} path={path}>
      {columns || (fields && fields.kind !== 'object') ? (
        <InFile option={{ ...option, key: columns ? 'columns' : 'fields', doc: '' }} path={[...path, 'columns']} node={columns ?? fields} />
      ) : (
        <Rows
          path={[...path, 'fields']}
          entries={fields?.members ?? []}
          first="string"
          newKey="column"
          suggestions={id}
          labels={[n => t('column', { number: n }), n => t('columnType', { number: n }), name => t('removeColumn', { name }), t('addColumn')]}
        />
      )}
      <datalist id={id}>
        {types.map(type => (
          <option key={type}>{type}</option>
        ))}
      </datalist>
    </Frame>
  )
}

interface RowsProps {
  path: Path
  entries: readonly Entry[]
  /** The value of a new entry. */
  first: string
  /** The beginning of its key. */
  newKey: string
  /** The ID of a datalist for values. */
  suggestions?: string
  labels: [key: (n: number) => string, value: (n: number) => string, remove: (name: string) => string, add: string]
}

function Rows({ path, entries, first, newKey, suggestions, labels }: RowsProps) {
  const { set } = useEditing()
  const [added, setAdded] = useState<string>()
  const add = () => {
    let n = entries.length + 1
    while (entries.some(e => e.key === `${newKey}_${n}`)) n++
    setAdded(`${newKey}_${n}`)
    set([...path, `${newKey}_${n}`], first)
  }
  return (
    <>
      {entries.map((entry, i) => (
        <Row key={i} entry={entry} path={path} index={i} labels={labels} suggestions={suggestions} focus={entry.key === added} next={i === entries.length - 1 ? add : undefined} last={entries.length === 1} />
      ))}
      <Add label={labels[3]} add={add} />
    </>
  )
}

interface RowProps extends Pick<RowsProps, 'labels' | 'path' | 'suggestions'> {
  entry: Entry
  index: number
  /** It was just added. */
  focus: boolean
  /** Adds another row on Enter. */
  next?: () => void
  last: boolean
}

function Row({ entry, path, index, labels, suggestions, focus, next, last }: RowProps) {
  const { set, remove, rename, error } = useEditing()
  const own = [...path, index]
  const value = entry.value.kind === 'scalar' ? entry.value.text : '…'
  const key = useTyped(entry.key, typed => typed.trim() && rename(own, typed.trim()))
  const typed = useTyped(value, typed => set(own, typed))
  const wrong = error([...path, entry.key])
  const name = useRef<HTMLInputElement>(null)
  const first = useRef(focus)
  useEffect(() => {
    if (first.current) name.current?.focus()
    if (first.current) name.current?.select()
  }, [])
  const common = { className: 'input', translate: 'no' as const, spellCheck: false, autoComplete: 'off', 'aria-invalid': !!wrong }
  return (
    <>
      <div className="row-of-map">
        <input
          {...common}
          {...key.field}
          aria-label={labels[0](index + 1)}
          ref={name}
        />
        <input
          {...common}
          {...typed.field}
          aria-label={labels[1](index + 1)}
          list={suggestions}
          readOnly={entry.value.kind !== 'scalar'}
          onKeyDown={e => {
            if (e.key !== 'Enter') return
            typed.save()
            next?.()
          }}
        />
        <Remove label={labels[2](entry.key)} remove={() => remove(last ? path : own)} />
      </div>
      <Wrong error={wrong} />
    </>
  )
}
