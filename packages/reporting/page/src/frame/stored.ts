/** Keeps preferences in localStorage. Some browsers have none for a local file, and then nothing is kept. */

export function readStored(key: string): string | null {
  try {
    return localStorage.getItem(key)
  } catch {
    return null
  }
}

export function store(key: string, value: string): void {
  try {
    localStorage.setItem(key, value)
  } catch {
    // Without storage, the preference lasts only until the page is closed.
  }
}
