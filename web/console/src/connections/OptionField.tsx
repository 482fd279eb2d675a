import type { ConnectionView, PluginOption } from '../api/client'
import { Field } from '../components/Field'
import { isReference, textOf, type Typed } from './draft'
import { labelOf, needsNoHint } from './labels'
import { useText } from './text'

/** The state of the form, as its fields need it. */
export interface Draft {
  plugin: string
  options: readonly PluginOption[]
  stored?: ConnectionView
  typed: Typed
  type: (values: Typed) => void
  /** The key of the option whose field gets the focus. */
  focused?: string
}

interface Props {
  option: PluginOption
  draft: Draft
  error?: string | false
}

/** The field of an option, with its label if it has one, and otherwise with its key. */
export function OptionField({ option, draft, error }: Props) {
  const t = useText()
  const { plugin, stored, typed, type } = draft
  const label = labelOf(plugin, option.key)
  const hasStoredSecret = option.sensitive && option.key in (stored?.options ?? {}) && !isReference(stored?.options[option.key])
  const value = textOf(option, typed, stored)
  const refers = isReference(value)
  const explained = !label || !(option.sensitive || needsNoHint.includes(label))
  const title = label === 'label_password' && hasStoredSecret ? t('newPassword') : label && t(label)
  return (
    <Field
      label={title ?? <code translate="no">{option.key}</code>}
      type={option.sensitive && !refers ? 'password' : 'text'}
      autoComplete={option.sensitive ? 'new-password' : 'off'}
      spellCheck={false}
      required={option.required && !hasStoredSecret}
      error={error}
      data-autofocus={option.key === draft.focused || undefined}
      hint={refers ? t('reference') : explained && <Description text={option.doc} draft={draft} />}
      placeholder={option.sensitive ? undefined : placeholderOf(option)}
      value={value}
      onChange={e => type({ [option.key]: e.target.value })}
    />
  )
}

function placeholderOf(option: PluginOption): string | undefined {
  if (['string', 'number', 'boolean'].includes(typeof option.default)) return String(option.default)
  return option.example?.replace(/^"(.*)"$/, '$1')
}

/** A description in which backticks mark code. The key of another field becomes its label. */
function Description({ text, draft: { plugin, options } }: { text: string; draft: Draft }) {
  const t = useText()
  return text.split('`').map((part, i) => {
    if (i % 2 === 0) return part
    const isOtherField = options.some(other => other.key === part)
    const label = isOtherField && labelOf(plugin, part)
    return label ? t(label) : <code key={i}>{part}</code>
  })
}
