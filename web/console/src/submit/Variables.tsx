import { VariableIcon } from 'lucide-react'

import type { JobCheck } from '../api/client'
import { Empty } from '../components/Blank'
import { Field } from '../components/Field'
import { useText } from './text'

interface Props {
  variables: JobCheck['variables']
  values: Readonly<Record<string, string>>
  set: (name: string, value: string) => void
}

/** The values of the variables in the job file. */
export function Variables({ variables, values, set }: Props) {
  const t = useText()
  if (!variables.length) {
    return (
      <Empty title={t('noVariables')} icon={VariableIcon}>
        <p>{t('noVariablesHint')}</p>
      </Empty>
    )
  }
  return (
    <>
      <p className="dim">{t('variablesHint')}</p>
      {variables.map(v => (
        <Field
          key={v.name}
          label={<code translate="no">{v.name}</code>}
          type={v.secret ? 'password' : 'text'}
          autoComplete={v.secret ? 'new-password' : 'off'}
          spellCheck={false}
          value={values[v.name] ?? ''}
          onChange={e => set(v.name, e.target.value)}
          hint={v.default !== undefined && t('hasDefault', { text: v.secret ? '••••••' : v.default })}
        />
      ))}
    </>
  )
}
