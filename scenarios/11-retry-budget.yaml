# The Go client retries twice, after 1.0 to 1.5s and 2.0 to 3.0s: enough for a lag of 3s, too little for 4.5s.
question: Do retries on 412 help when the lag is six seconds?
answer:
  The Go client's default of two retries does not help, because the client gives up after 3 to 4.5s. With four retries,
  the request succeeds after six to nine seconds.
topology: { standbys: 1 }
lag: 6s
duration: 30s
steps:
  - { node: n0, post: auth/token/create, body: { policies: [default] }, save: { tok: auth.client_token }, expect: 200 }
  - node: n1
    get: auth/token/lookup-self
    token: tok
    mitigation: go
    expect: { status: 412, after: 3s, within: 4600ms }
clients:
  - name: two-retries
    sessions: 20
    arrival: { rate: 1/s }
    mitigation: go
    flow: &first-use
      - { node: n0, post: auth/token/create, body: { policies: [default] }, save: { tok: auth.client_token } }
      - { node: n1, get: auth/token/lookup-self, token: tok }
  - name: four-retries
    sessions: 20
    arrival: { rate: 1/s }
    mitigation: go
    retry: { max: 4 }
    flow: *first-use
expect:
  thresholds:
    failed_412{client:four-retries}: [count==0]
    latency{client:four-retries}: [max<10s]
  must_happen:
    [
      'failed_412{client:two-retries} >= 30',
      'recovered_412{client:two-retries} == 0',
      'recovered_412{client:four-retries} >= 30',
    ]
