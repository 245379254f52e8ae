// What outlasts a reload of the tab. A browser may block storage, and an item then lasts only until the reload.

export function readItem(name: string): string | null {
  try {
    return sessionStorage.getItem(name)
  } catch {
    return null
  }
}

export function writeItem(name: string, value: string): void {
  try {
    sessionStorage.setItem(name, value)
  } catch {
    // The page works without it
  }
}
