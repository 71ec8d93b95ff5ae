/** The formats that Vault reads and writes: Go's values, HCL, JOSE and RSA. Pure. */

export { areWithin, boundAddresses, cidrError, isInBlocks } from './go/addresses.ts'
export { decodeGoBase64 } from './go/base64.ts'
export {
  parseInt64,
  parseMicros,
  parseSeconds,
  weakBool,
  weakInt,
  weakString,
  weakStringMap,
  type Result,
} from './go/decode.ts'
export { matchesGlob } from './go/glob.ts'
export { errorList, goDuration, goQuote, goText, goTime, parseRfc3339, rfc3339Nano } from './go/text.ts'
export { validateVersion } from './go/version.ts'
export { HASHES, type Hash } from './hashes.ts'
export { goTypeOf, HclDecoder, withoutFirstKey } from './hcl/decode.ts'
export { parseHcl } from './hcl/parse-hcl.ts'
export { parseHclJson } from './hcl/parse-json.ts'
export type { HclDocument, HclItem } from './hcl/syntax.ts'
export { hasCertificate, parsePublicKey, type PublicKey } from './jose/public-key.ts'
export { ANY_CLAIMS, registeredClaimsError, type ExpectedClaims } from './jose/registered-claims.ts'
export {
  jwkOf,
  newSigningKey,
  publicKeyOf,
  SIGNING_ALGORITHMS,
  signToken,
  type SigningAlgorithm,
  type SigningKey,
} from './jose/signing-key.ts'
export { describeMalformedToken, isSignedBy, parseToken, type SignedToken } from './jose/token.ts'
export { isAlgorithm } from './jose/verify-signature.ts'
export {
  applyRsaPrivate,
  applyRsaPublic,
  completeRsaKey,
  generateRsaKey,
  readRsaNumber,
  type RsaJwk,
} from './rsa/keys.ts'
export { findPssSalt, padOaep, padPkcs1, padPkcs1Signature, padPss, unpadOaep, unpadPkcs1 } from './rsa/padding.ts'
