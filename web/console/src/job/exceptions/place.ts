import type { Exception } from '../../api/client'

/** Where an error happened: its message without the root cause and the plugin, which have their own places on the page. */
export function placeOf({ message, root_cause: cause, vertex }: Pick<Exception, 'message' | 'root_cause' | 'vertex'>): string {
  const context = message.endsWith(cause) ? message.slice(0, -cause.length).replace(/[:：\s]+$/, '') : message
  const [first = ''] = /^.*?(?:: |：|$)/.exec(context) ?? []
  const namesPlugin = !!vertex && first.split(/[^\w-]+/).includes(vertex)
  return namesPlugin ? context.slice(first.length) : context
}
