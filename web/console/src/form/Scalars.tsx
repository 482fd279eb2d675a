import { useId } from 'react'
import { Link } from 'react-router'

import type { PluginOption } from '../api/client'
import { omitted } from '../submit/secrets'
import type { Path } from './blocks'
import { useEditing, useTyped } from './editing'
import { Doc, Labeled, Wrong } from './Labeled'
import { useText } from './text'
import type { Node } from './tree'
import { standardOf, typedList, valueOf } from './typed'

/** What every field gets. */
export interface FieldProps<N extends Node = Node> {
  option: PluginOption
  path: Path
  /** undefined: not in the file. */
  node: N | undefined
}

/** A text, a number or a list with commas. */
export function Typed({ option, path, node }: FieldProps) {
  const t = useText()
  const { set, remove, error } = useEditing()
  const text = node?.kind === 'list' ? typedList(node.members.map(m => (m.value.kind === 'scalar' ? m.value.text : ''))) : node?.kind === 'scalar' ? node.text : ''
  const { field, save } = useTyped(text === omitted ? '' : text, typed => (typed ? set(path, valueOf(option, typed)) : remove(path)))
  const { sensitive, key, example } = option
  const variable = /^\$\{([^:}]+)\}$/.exec(text)?.[1]
  const standard = standardOf(option)
  const common = { ...field, spellCheck: false, translate: 'no' as const, placeholder: standard ?? (example && t('example', { text: example })) }
  const long = text.includes('\n') || (option.type === 'string' && /(^|[._])(query|sql|prompt|code)$/.test(key))
  return (
    <Labeled
      option={option}
      path={path}
      error={error(path)}
      action={
        sensitive &&
        !variable && (
          <button type="button" className="link push" onClick={() => set(path, `\${${key.replace(/\W+/g, '_').toUpperCase()}}`)}>
            {t('useVariable')}
          </button>
        )
      }
      hint={
        variable && sensitive ? (
          <>
            {t('fromVariable')} <Link to={{ hash: 'variables' }}>{t('enterValue')}</Link>
          </>
        ) : option.type === 'list' ? (
          <>
            <Doc text={option.doc} /> {t('commas')}
          </>
        ) : undefined
      }
    >
      {control =>
        long ? (
          <textarea className="input" rows={Math.min(12, Math.max(2, field.value.split('\n').length))} {...common} {...control} />
        ) : (
          <input className="input" type={sensitive && !variable ? 'password' : 'text'} autoComplete={sensitive ? 'new-password' : 'off'} onKeyDown={e => e.key === 'Enter' && save()} {...common} {...control} />
        )
      }
    </Labeled>
  )
}

/** A boolean. */
export function Switch({ option, path, node }: FieldProps) {
  const { set, error } = useEditing()
  const text = node?.kind === 'scalar' && node.text
  const wrong = error(path)
  const id = useId()
  return (
    <label className="check toggle" data-option={path.join('.')}>
      <input
        type="checkbox"
        className="switch"
        checked={text ? text.toLowerCase() === 'true' : option.default === true}
        onChange={e => set(path, e.target.checked)}
        aria-invalid={!!wrong}
        aria-labelledby={id}
        aria-describedby={`${id}-about`}
      />
      <span>
        <code translate="no" id={id}>
          {option.key}
        </code>
        <span id={`${id}-about`}>
          <Wrong error={wrong} />
          <span className="hint">
            <Doc text={option.doc} />
          </span>
        </span>
      </span>
    </label>
  )
}

/** One of an option's choices. */
export function Select({ option, path, node }: FieldProps) {
  const t = useText()
  const { set, remove, error } = useEditing()
  const text = node?.kind === 'scalar' ? node.text : ''
  const choices = option.choices ?? []
  const standard = standardOf(option)
  const chosen = choices.find(c => c.toLowerCase() === text.toLowerCase()) ?? text
  return (
    <Labeled option={option} path={path} error={error(path)}>
      {control => (
        <select className="input" translate="no" value={chosen} onChange={e => (e.target.value ? set(path, e.target.value) : remove(path))} {...control}>
          <option value="">{standard ? t('default', { text: standard }) : t('notSet')}</option>
          {(choices.includes(chosen) || !chosen ? choices : [...choices, chosen]).map(choice => (
            <option key={choice}>{choice}</option>
          ))}
        </select>
      )}
    </Labeled>
  )
}

/** A value that has no field. */
export function InFile({ option, path, node }: FieldProps) {
  const t = useText()
  const { show, error } = useEditing()
  return (
    <div className="field" data-option={path.join('.')}>
      <span className="name-line">
        <code translate="no">{option.key}</code>
        {node && (
          <button type="button" className="link push" onClick={() => show(node)}>
            {t('showInFile')}
          </button>
        )}
      </span>
      <Wrong error={error(path)} />
      <span className="hint">
        <Doc text={option.doc} /> {t('inFile')}
      </span>
    </div>
  )
}
