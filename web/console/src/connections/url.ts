/** The parts of a database server's JDBC URL. system is empty for other URLs. */
export function partsOf(url: string) {
  const [, system = '', host = '', database = '', parameters = ''] = /^jdbc:(postgresql|mysql|mariadb):\/\/([^/?]*)\/?([^?]*)(.*)$/.exec(url) ?? []
  return { system, host, database, parameters }
}

/** The reverse of partsOf. */
export const urlOf = ({ system, host, database, parameters }: ReturnType<typeof partsOf>) => (system ? `jdbc:${system}://${host}/${database}${parameters}` : '')

/** The options in a pasted URL. Its login moves to the fields for it, so that the password is not shown. */
export function pasted(text: string): Record<string, string> {
  const [, system, login, rest] = /^(?:jdbc:)?(postgres|postgresql|mysql|mariadb):\/\/(?:([^/?]*)@)?(.*)$/.exec(text.trim()) ?? []
  if (!system) return { url: text }
  const [user, ...password] = (login?.split(':') ?? []).map(part => new URLSearchParams(`v=${part.replace(/[+&]/g, encodeURIComponent)}`).get('v'))
  return { url: `jdbc:${system === 'postgres' ? 'postgresql' : system}://${rest}`, ...(user && { user }), ...(password.length > 0 && { password: password.join(':') }) }
}
