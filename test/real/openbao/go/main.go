// OpenBao's Go client: writes a secret, reads it back, logs in, and prints the color that it has read.
// The argument is its consistency: default, strong, or fail.
package main

import (
	"context"
	"fmt"
	"log"
	"os"

	"github.com/openbao/openbao/api/v2"
)

func must[T any](value T, err error) T {
	if err != nil {
		log.Fatal(err)
	}
	return value
}

func main() {
	consistency := os.Args[1]
	config := api.DefaultConfig()
	config.DefaultStrongConsistency = consistency != "default"
	client := must(api.NewClient(config))
	if consistency == "fail" {
		client.SetInconsistent("fail")
	}
	if !must(client.Sys().Health()).Standby {
		log.Fatal("BAO_ADDR must be a standby")
	}

	secrets := client.KVv2("secret")
	must(secrets.Put(context.Background(), "given", map[string]any{"color": "green"}))
	color := must(secrets.Get(context.Background(), "given")).Data["color"]

	// The login comes last, because a standby forwards every request with a token that it does not know.
	login := must(client.Logical().Write("auth/userpass/login/alice", map[string]any{"password": "wonderland"}))
	client.SetToken(login.Auth.ClientToken)
	must(client.Auth().Token().LookupSelf())
	must(client.Auth().Token().RenewSelf(60))
	if err := client.Auth().Token().RevokeSelf(""); err != nil {
		log.Fatal(err)
	}
	fmt.Print(color)
}
