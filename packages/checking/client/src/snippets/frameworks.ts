/** The configuration snippets for Ansible, Spring and vault-java-driver, which each have their own settings. */

import type { Snippet } from './snippet.ts'

export const FRAMEWORK_SNIPPETS: Readonly<
  Record<'ansibleRetry' | 'javaRetry' | 'javaLoginRetry' | 'springProxy', Snippet>
> = {
  // The snippet lists the statuses, because a plain number of retries would not retry a 429. Ansible's lookups read the
  // variable under `vars`, and its modules read `module_defaults`.
  ansibleRetry: {
    where: 'your Ansible playbook, next to hosts',
    text: `vars:
  ansible_hashi_vault_retries: &retries
    total: 5
    backoff_factor: 0.5
    allowed_methods: null
    status_forcelist: [412, 429, 500, 502, 503]
module_defaults:
  group/community.hashi_vault.vault:
    retries: *retries`,
    tested: 'with community.hashi_vault 7.1',
  },
  javaRetry: {
    where: 'Java, after the login, because version 6 would repeat a wrong password',
    text: '// Needs vault-java-driver 6.2.1. Earlier ones return a 412 as empty data.\nvault.withRetries(5, 1000);',
    tested: 'with vault-java-driver 6.2.1 and 7.0.0',
  },
  javaLoginRetry: {
    where: 'Java, before the login, to retry it after a 5xx',
    text: '// Before version 7, one wrong password then locks the user out.\nloginVault.withRetries(5, 1000);',
    tested: 'with vault-java-driver 6.2.1 and 7.0.0',
  },
  springProxy: {
    where: 'application.properties, with the address of the Proxy',
    text: [
      'spring.cloud.vault.uri=http://127.0.0.1:8100',
      'spring.cloud.vault.fail-fast=true',
      '# The retries of the Proxy can outlast the default of 15 s.',
      'spring.cloud.vault.read-timeout=60000',
    ].join('\n'),
    tested: 'with Spring Cloud Vault 4.3',
  },
}
