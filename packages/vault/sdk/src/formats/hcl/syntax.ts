/**
 * The syntax tree of policy texts, HCL and JSON alike: tokens, literals, lists, objects, items.
 *
 * Invariant: MAX_NESTING bounds the depth of a tree, so recursion is safe.
 */

/** Real policies need four levels. */
export const MAX_NESTING = 100

/** Lines and columns count from 1, and columns count code points. Line 0 means that the position is unknown. */
export interface Position {
  readonly line: number
  readonly column: number
}

export const NOWHERE: Position = { line: 0, column: 0 }

/** Formats a position as Vault does: `3:14`, or `-` if it is unknown, as for all nodes parsed from JSON. */
export const positionText = ({ line, column }: Position): string => (line > 0 ? `${line}:${column}` : '-')

/** The names of the types are those in Vault's error texts. */
export type TokenType =
  | 'ILLEGAL'
  | 'EOF'
  | 'COMMENT'
  | 'IDENT'
  | 'NUMBER'
  | 'FLOAT'
  | 'BOOL'
  | 'STRING'
  | 'HEREDOC'
  | 'NULL'
  | 'LBRACK'
  | 'RBRACK'
  | 'LBRACE'
  | 'RBRACE'
  | 'COMMA'
  | 'COLON'
  | 'PERIOD'
  | 'ASSIGN'
  | 'ADD'
  | 'SUB'

export type Dialect = 'hcl' | 'json'

export interface Token {
  readonly type: TokenType
  /** The source text, including quotes and escapes. */
  readonly text: string
  readonly position: Position
}

/** `value` is without quotes, escapes and heredoc marks. */
export interface HclLiteral {
  readonly kind: 'literal'
  readonly type: 'NUMBER' | 'FLOAT' | 'BOOL' | 'STRING' | 'HEREDOC'
  readonly value: string
  readonly position: Position
}

export interface HclList {
  readonly kind: 'list'
  readonly elements: readonly HclNode[]
  readonly position: Position
}

export interface HclObject {
  readonly kind: 'object'
  readonly items: readonly HclItem[]
  readonly position: Position
}

export type HclNode = HclLiteral | HclList | HclObject

export interface HclKey {
  readonly name: string
  /** The key as written, including any quotes, such as `path` or `"secret/*"`. */
  readonly raw: string
  readonly position: Position
}

/** `name = value`, or `path "secret/*" { ... }`: an item may have several keys. */
export interface HclItem {
  readonly keys: readonly HclKey[]
  /** The line of `=` (or of JSON's `:`); 0 for a block, which has none. */
  readonly assignLine: number
  readonly value: HclNode
}

export type HclDocument =
  | { readonly kind: 'items'; readonly items: readonly HclItem[] }
  | { readonly kind: 'error'; readonly error: string }
