/** Saves data as a file. */
export function download(data: Blob, name: string) {
  const link = Object.assign(document.createElement('a'), { href: URL.createObjectURL(data), download: name })
  link.click()
  setTimeout(() => URL.revokeObjectURL(link.href), 60_000) // the browser may still be reading it
}
