/** From this lag on, someone should look at a job, in milliseconds. */
export const highLag = 30000

/** What went wrong, without where: for cells that show a few words. */
export function cause(error: string): string {
  return withoutOption(shortError(error).replace(/^.*?, line \d+(, column ("[^"]*"|\d+))?: /, ''))
}

/** An error, in English or Chinese, without the option that it begins with and that option's place in the job file. */
export function withoutOption(error: string): string {
  return error.replace(/^(\S+:\d+:\d+: )?(option "[^"]+" of \w+ [\w-]+: |[^"：]+ 的选项 "[^"]+"：)/, '')
}

/** An error without the number of its pipeline, for which lists have no room. */
export function shortError(text: string): string {
  return text.replace(/^pipeline \d+: /, '')
}
