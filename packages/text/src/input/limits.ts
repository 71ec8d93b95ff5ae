/**
 * Defines the limits on all YAML and JSON that users pass (docs/reference/limits.md#files). Together with the size
 * limit for each kind of file, they bound the time and memory that parsing can take.
 */

/**
 * The maximum nesting depth of YAML. The YAML library is recursive, so deeper input could overflow the stack and crash
 * the process.
 */
export const YAML_DEPTH_MAX = 64
/** The maximum number of values in one YAML document, counted after its aliases are expanded. */
export const YAML_VALUES_MAX = 100_000
/** The maximum number of values in all YAML documents of one file, counted after their aliases are expanded. */
export const YAML_FILE_VALUES_MAX = 1_000_000
/**
 * The maximum number of YAML documents in one file. Documents need their own limit, because an empty document takes
 * only four characters but is much slower to parse than a value.
 */
export const YAML_DOCUMENTS_MAX = 50_000
/** The maximum number of characters in all keys and values of one YAML file, counted after its aliases are expanded. */
export const YAML_EXPANDED_LENGTH_MAX = 67_108_864
/**
 * The maximum number of lexer tokens in one YAML document. This bounds the parser's memory, because it keeps an object
 * for each word, punctuation mark, run of spaces and line. A typical value takes about eight tokens.
 */
export const YAML_TOKENS_MAX = 1_000_000

/**
 * The maximum nesting depth of JSON. The limit is this high because an audit log entry contains the body of a request,
 * which may itself be nested 500 levels deep.
 */
export const JSON_DEPTH_MAX = 1_000
/**
 * The maximum number of values in one JSON text. The limit is higher than for YAML, because a JSON value takes a tenth
 * of the memory, and the largest result file of a `sweep` shard has over a million values.
 */
export const JSON_VALUES_MAX = 5_000_000
