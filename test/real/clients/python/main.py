"""hvac, the Python client: runs CLIENT_TASK.

CLIENT_LINES is Python that changes the client. CLIENT_SETTING "retry-recipe" uses the session from hvac's
documentation (Advanced Usage, "Retrying Failed Requests").
"""

import os

import hvac
import requests
from requests.adapters import HTTPAdapter
from urllib3.util import Retry


def session():
    if os.environ.get("CLIENT_SETTING") != "retry-recipe":
        return None
    retry = Retry(total=3, backoff_factor=0.1, status_forcelist=[412, 500, 502, 503], raise_on_status=False)
    made = requests.Session()
    made.mount("http://", HTTPAdapter(max_retries=retry))
    return made


def expect(found, wanted):
    if found != wanted:
        raise AssertionError(f"{found!r}, not {wanted!r}")


def color(name):
    return secrets.read_secret_version(path=name, raise_on_deleted_version=True)["data"]["data"]["color"]


client = hvac.Client(session=session())
exec(os.environ.get("CLIENT_LINES", ""), {"client": client})
secrets = client.secrets.kv.v2

client.auth.userpass.login("alice", "wonderland")
expect(color("given"), "blue")
secrets.create_or_update_secret(path="app", secret={"color": "green"})
expect(color("app"), "green")

if os.environ["CLIENT_TASK"] == "everyday":
    expect(secrets.list_secrets(path="")["data"]["keys"], ["app", "given"])
    client.token = client.auth.token.create(policies=["app"])["auth"]["client_token"]
    client.auth.token.lookup_self()
    client.auth.token.renew_self()
    client.auth.token.revoke_self()
