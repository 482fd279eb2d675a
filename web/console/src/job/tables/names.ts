const list = /^((?:"(?:[^"\\\n]|\\.)*"|[^"#/\n])*?"?table-names"?\s*[=:]\s*\[)(\s*)/m

/** Adds tables to the first table-names of a job file and keeps its layout. Returns undefined if there is no such list. */
export function withTables(text: string, names: readonly string[]): string | undefined {
  return list.test(text) ? text.replace(list, (_, start: string, space: string) => start + space + names.map(name => `${JSON.stringify(name)},${space || ' '}`).join('')) : undefined
}
