import { Field } from '../components/Field'
import { changedValues, ofPeriod, type Values } from './parameters'
import { useText } from './text'

const formats = new Map(ofPeriod.map(name => [name, 'YYYY-MM-DD HH:MM:SS+00:00'])).set('run_time', 'HH:MM:SS')

interface Props {
  defaults: Values
  entered: Values
  enter: (values: Values) => void
}

/** A field for each parameter. Those that differ from their default are marked. */
export function ParameterFields({ defaults, entered, enter }: Props) {
  const t = useText()
  const changed = changedValues(entered, defaults)
  const hintOf = (name: string, value: string) => {
    if (name === 'run_date') return t('defaultToday')
    if (name === 'run_time') return t('defaultNow')
    if (ofPeriod.includes(name)) return t('defaultPeriod')
    return value ? t('defaultIs', { value }) : t('defaultEmpty')
  }
  return Object.entries(defaults).map(([name, value]) => (
    <Field
      key={name}
      label={<code translate="no">{name}</code>}
      className={Object.hasOwn(changed, name) ? 'input mono edited' : 'input mono'}
      hint={hintOf(name, value)}
      placeholder={formats.get(name) ?? value}
      value={entered[name] ?? value}
      onChange={e => enter({ ...entered, [name]: e.target.value })}
    />
  ))
}
