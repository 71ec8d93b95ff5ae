/** The buttons that copy the page's URL, a command or a configuration. */

import type { JSX } from 'preact'
import { useRef, useState } from 'preact/hooks'

const SHOWN_MS = 1_500

interface CopyButtonProps {
  readonly label: string
  /** `name` tells a page's buttons apart for screen readers. */
  readonly name?: string
  readonly getText: () => string
  /** Returns what to do instead, because browsers deny clipboard access to pages from some origins. */
  readonly onDenied: () => string
}

function CopyButton({ label, name, getText, onDenied }: CopyButtonProps): JSX.Element {
  const [result, setResult] = useState<string | null>(null)
  const copy = async (): Promise<void> => {
    try {
      await navigator.clipboard.writeText(getText())
      setResult('Copied')
    } catch {
      setResult(onDenied())
    }
    setTimeout(() => setResult(null), SHOWN_MS)
  }
  return (
    <button type="button" class="copy" aria-label={result ?? name} aria-live="polite" onClick={() => void copy()}>
      {result ?? label}
    </button>
  )
}

/** The URL contains the page's state. */
export const CopyLink = (): JSX.Element => (
  <CopyButton label="Copy link" getText={() => location.href} onDenied={() => 'Copy it from the address bar'} />
)

interface CopyableProps {
  readonly title: string
  readonly text: string
}

/** Shows a text to paste, with a button that copies it. A command wraps, whereas code keeps its lines. */
function Copyable({ title, text, isCommand }: CopyableProps & { readonly isCommand: boolean }): JSX.Element {
  const block = useRef<HTMLPreElement>(null)
  const select = (): string => {
    if (block.current !== null) getSelection()?.selectAllChildren(block.current)
    return 'Selected: copy it'
  }
  return (
    <figure class={isCommand ? 'copyable command' : 'copyable'}>
      <figcaption>
        {title} <CopyButton label="Copy" name={`Copy: ${title}`} getText={() => text} onDenied={select} />
      </figcaption>
      <pre ref={block} tabIndex={isCommand ? undefined : 0}>
        {isCommand ? text.split(/(?<= )/).map((word, at) => <span key={at}>{word}</span>) : text}
      </pre>
    </figure>
  )
}

export const CodeBlock = (props: CopyableProps): JSX.Element => <Copyable {...props} isCommand={false} />

export const CommandBlock = (props: CopyableProps): JSX.Element => <Copyable {...props} isCommand />
