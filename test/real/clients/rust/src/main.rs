//! vaultrs, the Rust client: runs CLIENT_TASK.

use std::collections::HashMap;
use std::env;
use vaultrs::api::token::requests::CreateTokenRequest;
use vaultrs::auth::userpass;
use vaultrs::client::{Client, VaultClient, VaultClientSettingsBuilder};
use vaultrs::error::ClientError;
use vaultrs::{kv2, token};

#[tokio::main(flavor = "current_thread")]
async fn main() {
    if let Err(error) = run().await {
        eprintln!("{error}");
        std::process::exit(1);
    }
}

async fn run() -> Result<(), ClientError> {
    let settings = VaultClientSettingsBuilder::default().build();
    let mut vault = VaultClient::new(settings.expect("settings of a client"))?;
    let login = userpass::login(&vault, "userpass", "alice", "wonderland").await?;
    vault.set_token(&login.client_token);
    assert_eq!(color(&vault, "given").await?, "blue");
    let green = HashMap::from([("color", "green")]);
    kv2::set(&vault, "secret", "app", &green).await?;
    assert_eq!(color(&vault, "app").await?, "green");
    if env::var("CLIENT_TASK").as_deref() != Ok("everyday") {
        return Ok(());
    }
    assert_eq!(kv2::list(&vault, "secret", "").await?, ["app", "given"]);
    let mut request = CreateTokenRequest::builder();
    request.policies(vec!["app".to_owned()]);
    let child = token::new(&vault, Some(&mut request)).await?;
    vault.set_token(&child.client_token);
    token::lookup_self(&vault).await?;
    token::renew_self(&vault, None).await?;
    token::revoke_self(&vault).await
}

async fn color(vault: &VaultClient, name: &str) -> Result<String, ClientError> {
    let mut data: HashMap<String, String> = kv2::read(vault, "secret", name).await?;
    Ok(data.remove("color").unwrap_or_default())
}
