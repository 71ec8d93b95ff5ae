auto_auth {
  method "approle" {
    config = {
      role_id_file_path   = "role-id"
      secret_id_file_path = "secret-id"
    }
  }
}

template {
  contents    = "{{ with secret \"secret/web\" }}{{ .Data.data.color }}{{ end }}"
  destination = "rendered"
}
