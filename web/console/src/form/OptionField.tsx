import type { PluginOption } from '../api/client'
import { nodeAt, type Path } from './blocks'
import { useEditing } from './editing'
import { Entries, Schema } from './Entries'
import { Add, Frame, Remove } from './Frame'
import { inLines, keyIn, shown } from './options'
import { type FieldProps, InFile, Select, Switch, Typed } from './Scalars'
import { useText } from './text'
import type { List, Obj } from './tree'

/** Fields in lines, of which some have two. */
export function Fields({ options, inside, owner }: { options: readonly PluginOption[]; inside: Path; owner: Obj | undefined }) {
  return inLines(options).map(line => {
    const fields = line.map(option => <OptionField key={option.key} option={option} inside={inside} owner={owner} />)
    return line.length > 1 ? (
      <div className="pair" key={line[0]!.key}>
        {fields}
      </div>
    ) : (
      fields
    )
  })
}

interface Props {
  option: PluginOption
  /** The blocks around it. */
  inside: Path
  /** The object that it stands in. */
  owner: Obj | undefined
}

/** The field of an option, by its type and what the file has. */
function OptionField({ option, inside, owner }: Props) {
  const path = [...inside, keyIn(owner, option)]
  const node = owner && nodeAt(owner, path.slice(-1))
  const props = { option, path, node }
  const scalar = !node || node.kind === 'scalar'
  switch (option.type) {
    case 'boolean':
      return !node || (node.kind === 'scalar' && /^(true|false|)$/i.test(node.text)) ? <Switch {...props} /> : <Typed {...props} />
    case 'enum':
      return scalar ? <Select {...props} /> : <InFile {...props} />
    case 'list':
      return scalar || (node.kind === 'list' && node.members.every(m => m.value.kind === 'scalar')) ? <Typed {...props} /> : <InFile {...props} />
    case 'map':
      return !node || node.kind === 'object' ? <Entries {...props} node={node} /> : <InFile {...props} />
    case 'schema':
      return !node || node.kind === 'object' ? <Schema {...props} node={node} /> : <InFile {...props} />
    case 'object':
      return !node || node.kind === 'object' ? <Nested {...props} node={node} /> : <InFile {...props} />
    case 'list of objects':
      return !node || node.kind === 'list' ? <Items {...props} node={node} /> : <InFile {...props} />
    case 'any':
      return <InFile {...props} />
  }
  return scalar ? <Typed {...props} /> : <InFile {...props} />
}

/** The options of an object. */
function Nested({ option, path, node }: FieldProps<Obj>) {
  const { all } = useEditing()
  return (
    <Frame option={option} path={path}>
      <Fields options={shown(option.options ?? [], node, all)} inside={path} owner={node} />
    </Frame>
  )
}

/** A list of objects, each with its fields. */
function Items({ option, path, node }: FieldProps<List>) {
  const t = useText()
  const { all, set, remove } = useEditing()
  const items = node?.members ?? []
  const name = option.key
  return (
    <Frame option={option} path={path}>
      {items.map(({ value }, i) => (
        <div className="item" key={i} role="group" aria-label={`${name} ${i + 1}`}>
          <span className="name-line">
            <span className="dim">{i + 1}</span>
            <Remove label={t('removeItem', { name, number: i + 1 })} remove={() => remove(items.length > 1 ? [...path, i] : path)} />
          </span>
          {value.kind === 'object' ? <Fields options={shown(option.options ?? [], value, all)} inside={[...path, i]} owner={value} /> : <InFile option={{ ...option, doc: '' }} path={[...path, i]} node={value} />}
        </div>
      ))}
      <Add label={t('addItem', { name })} add={() => set([...path, items.length], {})} />
    </Frame>
  )
}
