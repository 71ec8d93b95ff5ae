/** Keeps a time on one line with its unit. */

import type { ComponentChildren } from 'preact'

const TIME = /(\d[\d.]* (?:ms|s|min|h)\b)/

export const keepUnits = (text: string): ComponentChildren =>
  text.split(TIME).map((part, at) => (at % 2 === 0 ? part : <span class="with-unit">{part}</span>))
