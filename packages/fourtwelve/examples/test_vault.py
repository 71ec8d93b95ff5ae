"""Needs hvac, pytest, and in this folder: npm pack /path/to/clone && npm install ./fourtwelve-*.tgz
Run it with: npx fourtwelve exec --lag 1s --require-412 -- pytest"""

import os
import time

import hvac
import requests

CONTROL = os.environ["FOURTWELVE_CONTROL"]


def retry(call):
    """Replace this with your own client. It retries for five seconds."""
    for _ in range(50):
        try:
            return call()
        except (hvac.exceptions.VaultError, requests.ConnectionError):
            time.sleep(0.1)
    return call()


def test_my_client_survives_a_412():
    client = hvac.Client()
    client.token = client.auth.token.create(policies=["default"])["auth"]["client_token"]
    # The load balancer sends this to a standby, which does not have the token yet.
    assert retry(client.auth.token.lookup_self)["data"]["policies"] == ["default"]


def test_my_client_survives_a_failover():
    requests.post(f"{CONTROL}/kill", json={"node": "n0"}).raise_for_status()
    written = retry(lambda: hvac.Client().secrets.kv.v2.create_or_update_secret("app", {"color": "blue"}))
    assert written["data"]["version"] > 0
    requests.post(f"{CONTROL}/restart", json={"node": "n0"}).raise_for_status()
