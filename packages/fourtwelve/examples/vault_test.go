// Install fourtwelve in this folder first: npm pack /path/to/clone && npm install ./fourtwelve-*.tgz
// Run it with: npx fourtwelve exec --lag 1s --require-412 -- go test
package vault_test

import (
	"net/http"
	"os"
	"strings"
	"testing"
	"time"

	"github.com/hashicorp/vault/api"
)

// Replace this with your own client. It reads VAULT_ADDR and VAULT_TOKEN, and retries a 412 twice.
func newClient(t *testing.T) *api.Client {
	client, err := api.NewClient(api.DefaultConfig())
	if err != nil {
		t.Fatal(err)
	}
	return client
}

func TestMyClientSurvivesA412(t *testing.T) {
	client := newClient(t)
	created, err := client.Auth().Token().Create(&api.TokenCreateRequest{Policies: []string{"default"}})
	if err != nil {
		t.Fatal(err)
	}
	client.SetToken(created.Auth.ClientToken)
	// The load balancer sends this to a standby, which does not have the token yet.
	if _, err := client.Auth().Token().LookupSelf(); err != nil {
		t.Fatal(err)
	}
}

func TestMyClientSurvivesAFailover(t *testing.T) {
	inject(t, "kill")
	defer inject(t, "restart")
	client := newClient(t)
	data := map[string]any{"data": map[string]any{"color": "blue"}}
	_, err := client.Logical().Write("secret/data/app", data)
	for attempt := 1; err != nil && attempt < 50; attempt++ {
		time.Sleep(100 * time.Millisecond)
		_, err = client.Logical().Write("secret/data/app", data)
	}
	if err != nil {
		t.Fatal(err)
	}
}

func inject(t *testing.T, fault string) {
	body := strings.NewReader(`{"node": "n0"}`)
	response, err := http.Post(os.Getenv("FOURTWELVE_CONTROL")+"/"+fault, "application/json", body)
	if err != nil || response.StatusCode != http.StatusOK {
		t.Fatal(fault, response, err)
	}
}
