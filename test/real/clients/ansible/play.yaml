# One play without its dash, so that a test can append lines. It uses a module and a lookup.
hosts: localhost
gather_facts: false
tasks:
  - community.hashi_vault.vault_login: { auth_method: userpass, username: alice, password: wonderland }
    register: login
  - ansible.builtin.set_fact:
      secret: "{{ lookup('community.hashi_vault.vault_kv2_get', 'given', token=login.login.auth.client_token) }}"
  - ansible.builtin.assert: { that: secret.secret.color == 'blue' }
