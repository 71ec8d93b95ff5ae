/** The identity of the built-in CI job. The private key was discarded after it signed this token, valid until 2100. */

export const EXAMPLE_PUBLIC_KEY = `-----BEGIN PUBLIC KEY-----
MIIBIjANBgkqhkiG9w0BAQEFAAOCAQ8AMIIBCgKCAQEAwevIzFMecw4kyxkfvS62
lV0SsDxQ6qFLDGEgqHAfUaQUTqtkWMSAwujrkMBIaJwTEucIsNqeadh6MkttrkZj
Cyj0sJqSgMs7Y+5nHd0NSH74EzNSwEwDJ7cjC6F9tQad+Xwr+acdJljFBw8lhb6J
qsqXh8J1PoBWqrwRSf3zDMOcHvUbRTDFGzzYY+Kp1cx/Afh71d391iHlp4V9+tER
86R/204gRkvuvaLKktaujo5/VLOfiBIV6NtfqoD7hwCaXY791JJfFwsANUon7FVr
89ZZQs0gn8IjCvfhcfYczG8fpolNjp9nmfuuo7wg2URBIRuaPZL8arLA2qn8ViEX
3QIDAQAB
-----END PUBLIC KEY-----
`

export const EXAMPLE_JWT: string = [
  'eyJhbGciOiJSUzI1NiIsInR5cCI6IkpXVCJ9.eyJhdWQiOiJ2YXVsdCIsInN1YiI6InByb2plY3QiLCJpYXQiOjEsIm5iZiI6MSw',
  'iZXhwIjo0MTAyNDQ0ODAwfQ.jp4EFkfl_TQnwV3Z6goHz3E89Pf92t6gjcVeFCevDYpZ6QnFMKeV5AhdskYT3iQ8JDNVtHTXHQ5B',
  'iL9upCkjNRo7wUJv2-WNM1AITlfPeEE-53JlhgLEkMzSfgiMdR0TvigUMxa77olH8K4m-d2gOD_43KQLhEWCLECeTTFtMPmWiSaT',
  'LynofRgkSikgRZfBrhfkxY5lp6e0RvVJ6CI3KcPBeRBlLbhzqbv5cEDWCigWP6jBstdd1k5v9GAM8UdjKbxJMgV6si7_m-hMUqc4',
  'rdUnNTfCUzUlpcvLhlGVk3e0mkoj7Y_fsKRMeJOHLVkGMLG1LjCiYrqPWWusCF8BzQ',
].join('')
