// The official Go client: runs CLIENT_TASK, configured as CLIENT_SETTING says.
package main

import (
	"errors"
	"fmt"
	"log"
	"net/http"
	"os"

	"github.com/hashicorp/vault/api"
)

func main() {
	client := must(api.NewClient(configure()))
	logical := client.Logical()
	login := must(logical.Write("auth/userpass/login/alice", map[string]any{"password": "wonderland"}))
	client.SetToken(login.Auth.ClientToken)
	expect(logical.Read("secret/data/given"))("data", "map[color:blue]")
	must(logical.Write("secret/data/app", map[string]any{"data": map[string]any{"color": "green"}}))
	expect(logical.Read("secret/data/app"))("data", "map[color:green]")
	if os.Getenv("CLIENT_TASK") != "everyday" {
		return
	}
	expect(logical.List("secret/metadata"))("keys", "[app given]")
	tokens := client.Auth().Token()
	client.SetToken(must(tokens.Create(&api.TokenCreateRequest{Policies: []string{"app"}})).Auth.ClientToken)
	must(tokens.LookupSelf())
	must(tokens.RenewSelf(0))
	must(0, tokens.RevokeSelf(""))
}

func configure() *api.Config {
	cfg := api.DefaultConfig()
	switch os.Getenv("CLIENT_SETTING") {
	case "bare-config":
		return &api.Config{Address: os.Getenv("VAULT_ADDR")}
	case "follows-redirects":
		cfg.HttpClient.CheckRedirect = func(r *http.Request,
			via []*http.Request) error {
			if len(via) >= 10 || r.URL.Scheme != via[0].URL.Scheme {
				return errors.New("too many redirects, or another scheme")
			}
			return nil
		}
		fallthrough
	case "read-your-writes-retry-5":
		cfg.ReadYourWrites = true
		cfg.MaxRetries = 5
	}
	return cfg
}

func must[T any](value T, err error) T {
	if err != nil {
		log.Fatal(err)
	}
	return value
}

func expect(secret *api.Secret, err error) func(field, wanted string) {
	return func(field, wanted string) {
		if must(secret, err) == nil || fmt.Sprint(secret.Data[field]) != wanted {
			log.Fatalf("%v has no %s %s", secret, field, wanted)
		}
	}
}
