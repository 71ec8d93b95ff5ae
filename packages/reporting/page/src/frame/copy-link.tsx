/** A button that copies the URL, which contains the page's state. */

import type { JSX } from 'preact'
import { useState } from 'preact/hooks'

const SHOWN_MS = 1_500

export function CopyLink(): JSX.Element {
  const [result, setResult] = useState<string | null>(null)
  const copy = async (): Promise<void> => {
    try {
      await navigator.clipboard.writeText(location.href)
      setResult('Copied')
    } catch {
      // Browsers deny clipboard access to pages from some origins.
      setResult('Copy it from the address bar')
    }
    setTimeout(() => setResult(null), SHOWN_MS)
  }
  return (
    <button type="button" onClick={() => void copy()}>
      {result ?? 'Copy link'}
    </button>
  )
}
