question: Do parts still continue after their presets were renamed?
duration: 2s
clients:
  - { name: old, mitigation: go-1.0.0, routing: random, arrival: { rate: 2/s }, flow: &job [{ post: auth/token/create, body: { policies: [default] }, save: { new: auth.client_token } }, { get: auth/token/lookup-self, token: new }] }
  - { name: new, mitigation: go, routing: random, arrival: { rate: 2/s }, flow: *job }
  - { name: java, routing: random, arrival: { rate: 2/s }, flow: *job }
