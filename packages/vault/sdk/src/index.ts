/** What auth methods and secrets engines are written against. Pure. */

export type { PluginContext, PluginEvent, Storage, Servers, StorageKey, StorageReader, TtlLimits } from './context.ts'
export { entrySizeError, pathSizeError } from './entry-size.ts'
export {
  fieldsOf,
  readBool,
  readFloat,
  readInt,
  readIntList,
  readMap,
  readPairs,
  readSeconds,
  readSignedSeconds,
  readString,
  readStringList,
  readStrings,
  uint32,
  validateFields,
  type FieldReader,
  type FieldTable,
  type FieldValues,
} from './fields.ts'
export {
  defineEntries,
  entriesBelow,
  forName,
  type Entries,
  type EntryPaths,
  type NamedHandler,
} from './named-paths.ts'
export {
  errorOutcome,
  TIDY_STARTED,
  wrappedErrorOutcome,
  type Content,
  type CreatedSecret,
  type ErrorResult,
  type Login,
  type Outcome,
  type SecretResult,
} from './outcome.ts'
export {
  isName,
  withTrailingSlash,
  type InputTraits,
  type OperationSpec,
  type PathOperation,
  type PathSpec,
  type RequestPreview,
} from './path-spec.ts'
export type {
  AuthMethod,
  Catalog,
  IssuedToken,
  LeaseTerms,
  Plugin,
  RenewalTerms,
  SecretsEngine,
  StorageChange,
} from './plugin.ts'
export { DEFAULT_POLICY_NAME, equalButDefault, normalizePolicyNames, ROOT_POLICY_NAME } from './policy-names.ts'
export {
  batchConflict,
  NO_TOKEN_PARAMETERS,
  readAddresses,
  readTokenParameters,
  shownTokenParameters,
  TOKEN_PARAMETER_FIELDS,
  type TokenParameters,
} from './token-parameters.ts'
export { defineToolPaths } from './tools.ts'
export {
  findFieldWarnings,
  listMarks,
  quietly,
  unmark,
  warnOfNoEffect,
  withoutEffect,
  withoutEffectIn,
  type FieldWarning,
  type NoEffect,
} from './without-effect.ts'
export { refuseRelativePath } from './relative-path.ts'
