/**
 * Handles placeholders whose values a Kubernetes file does not contain: Flux and envsubst variables, and Go templates.
 */

import { isJsonObject, type JsonValue } from '@fourtwelve/protocol'

const VARIABLE_WITH_DEFAULT = /\$\{\w{1,200}:?[=-]([^{}\n]{0,200})\}/g

/**
 * Replaces each variable that has a default with that default. For example, `${nodes:=5}` and `${nodes:-5}` become 5.
 */
export const fillDefaults = (text: string): string => text.replaceAll(VARIABLE_WITH_DEFAULT, '$1')

/**
 * Whether a value is or contains a variable or a template. A mapping with an empty key counts too, because the YAML
 * parser reads an unquoted `{{ .Values.nodes }}` that way.
 */
export const isPlaceholder = (value: JsonValue | undefined): boolean =>
  typeof value === 'string' ? /\$[{(\w]|\{\{/.test(value) : isJsonObject(value) && Object.hasOwn(value, '')

/**
 * Matches a configuration line whose meaning depends on a placeholder: a line that is only a template or a variable,
 * such as a condition or a loop, or that sets a key to one.
 */
const UNEVALUATED = /^[ \t]*(?:[\w-]+[ \t]*=[ \t]*"?)?(?:\{\{[^{}\n]*\}\}|\$\{\w+\})"?[ \t]*$/m

/**
 * Whether a configuration has a line or a whole value that is only a template, or only a variable without a default. A
 * placeholder that is part of a longer string does not count.
 */
export const hasUnevaluatedLine = (text: string): boolean => UNEVALUATED.test(fillDefaults(text))

/**
 * Replaces the placeholders in a configuration, so that it can be parsed. Variables get their defaults. A line that is
 * then only a placeholder, or sets a key to one, becomes empty. Any other Go template becomes the word `template`. The
 * line numbers stay the same.
 */
export const removePlaceholders = (text: string): string =>
  fillDefaults(text)
    .replaceAll(new RegExp(UNEVALUATED, 'gm'), '')
    .replaceAll(/\{\{[^{}\n]*\}\}/g, 'template')

/**
 * Whether the storage backend of a configuration depends on a placeholder: its type is a variable or a template, or
 * there are several `storage` blocks for a condition to choose from.
 */
export const hasVariableStorage = (text: string): boolean =>
  /^[ \t]*storage[ \t]+"[^"\n]*[${]/m.test(text) || (text.match(/^[ \t]*storage[ \t]+"/gm)?.length ?? 0) > 1
