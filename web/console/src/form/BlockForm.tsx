import { SearchIcon, Trash2Icon } from 'lucide-react'
import { useEffect, useRef, useState } from 'react'

import type { Plugin } from '../api/client'
import type { Draft } from '../submit/draft'
import { type Block, type Path } from './blocks'
import { BlockIcon } from './BlockIcon'
import { Connection } from './Connection'
import { type Editing, EditingContext } from './editing'
import en from './en'
import { flowOptions } from './flow'
import { Wrong } from './Labeled'
import { Fields } from './OptionField'
import { grouped, shown, withExamples } from './options'
import type { Spotted } from './problems'
import { type Text, useText } from './text'

/** The group of the options that say where a system is. */
const connection = 'Connection'

interface Props {
  draft: Draft
  block: Block
  spec: Plugin | undefined
  problems: readonly Spotted[]
  /** The job has several sources, transforms or sinks, so that each names what it reads. */
  several: boolean
  editing: Editing
  /** The block was just added. */
  focus: boolean
  remove: () => void
}

/** The options of a block. */
export function BlockForm({ draft, block, spec, problems, several, editing, focus, remove }: Props) {
  const t = useText()
  const [all, setAll] = useState(false)
  const [search, setSearch] = useState('')
  const form = useRef<HTMLDivElement>(null)
  useEffect(() => {
    if (!focus) return
    const timer = setTimeout(() => {
      const fields = [...(form.current?.querySelectorAll<HTMLElement>('[data-option] :is(input, select, textarea, button)') ?? [])]
      const first = fields.find(f => f.ariaRequired) ?? fields[0]
      first?.focus()
    }, 50) // after the dialog has returned the focus to its button
    return () => clearTimeout(timer)
  }, [focus])
  const name = block.kind === 'env' ? t('job') : block.name
  const options = [...(spec ? withExamples(spec) : []), ...flowOptions(block.kind, several, t)]
  const visible = shown(options, block.body, all, search)
  const groups = grouped(visible)
  const errors = problems.filter(p => !p.problem.warning)
  const error = (path: Path) => {
    const at = path.join('.')
    const found = errors.find(p => p.at === at)
    return found && say(t, found)
  }
  const missing = [...new Set(errors.flatMap(p => p.missing ?? []))]
  return (
    <div className="block-form" ref={form}>
      <header className="form-head">
        <BlockIcon kind={block.kind} name={block.name} />
        <h2 translate={block.kind === 'env' ? undefined : 'no'}>{name}</h2>
        {block.kind !== 'env' && <span className="dim">{t(block.kind)}</span>}
        {options.length > shown(options, block.body, false).length && (
          <button type="button" className="link push" onClick={() => setAll(!all)}>
            {all ? t('mainOptions') : t('allOptions', { count: options.length })}
          </button>
        )}
        {block.kind !== 'env' && (
          <button type="button" className="btn quiet small icon" onClick={remove} aria-label={t('remove', { name })} title={t('remove', { name })}>
            <Trash2Icon className="i" aria-hidden />
          </button>
        )}
      </header>
      {!spec && <p className="dim">{t('unknownHint', { name })}</p>}
      {missing.length > 0 && (
        <p className="missing" role="status">
          {t.rich('missing', {
            names: missing.map(key => (
              <button key={key} type="button" className="link" onClick={e => focusOn(e.currentTarget.closest('.block-form'), key)}>
                <code translate="no">{key}</code>
              </button>
            )),
          })}
        </p>
      )}
      <Wrong error={error([])} />
      {all && (
        <div className="search">
          <SearchIcon className="i" aria-hidden />
          <input className="input" type="search" aria-label={t('searchOptions')} placeholder={t('searchOptions')} value={search} onChange={e => setSearch(e.target.value)} />
        </div>
      )}
      <EditingContext value={{ ...editing, all, error }}>
        {groups.map(group => (
          <section key={group.title}>
            {(group.title || groups.length > 1) && <h3>{group.title ? titleOf(t, group.title) : t('other')}</h3>}
            <Fields options={group.options} inside={[]} owner={block.body} />
            {spec?.connects && group.title === connection && <Connection draft={draft} block={block} />}
          </section>
        ))}
      </EditingContext>
      {!groups.length && <p className="dim">{t('noOption')}</p>}
    </div>
  )
}

/** Moves the focus to the field of an option. */
function focusOn(form: Element | null, key: string) {
  form?.querySelector<HTMLElement>(`[data-option$=${CSS.escape(key)}] :is(input, select, textarea, button)`)?.focus()
}

/** The API has the headings in English only. */
function titleOf(t: Text, group: string): string {
  const key = `group ${group}`
  return key in en ? t(key as 'group Table') : group
}

/** What is wrong, as short as it can be said beside the field. */
function say(t: Text, { problem, missing }: Spotted): string {
  if (missing) return missing.length > 1 ? t('enterOne', { names: missing.join(', ') }) : t('enter')
  return (problem.brief ?? problem.message).replace(/^./, first => first.toUpperCase())
}

