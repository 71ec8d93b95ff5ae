terraform {
  required_providers {
    vault = { source = "registry.terraform.io/hashicorp/vault", version = "5.9.0" }
  }
}

provider "vault" {
  auth_login_userpass {
    username = "alice"
    password = "wonderland"
  }
}

resource "vault_kv_secret_v2" "app" {
  mount     = "secret"
  name      = "app"
  data_json = jsonencode({ color = "green" })
}
