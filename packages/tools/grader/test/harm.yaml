given:
  users:
    ci: { password: pw }
  secrets:
    secret/data/db: { password: db-password, pin: '12' }
    secret/data/app: { password: old-password, color: blue }
    secret/data/hosts: { text: 'a,c', list: [a, c] }
    secret/data/counter: { n: 7 }
    secret/data/job: { status: succeeded, at: 1 }
