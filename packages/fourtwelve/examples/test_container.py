"""Needs hvac, pytest, testcontainers, and the image. In a clone: docker build -t fourtwelve .
Run it with: pytest test_container.py
Our tests run it with podman, not with Docker."""

import hvac
import pytest
from testcontainers.core.container import DockerContainer
from testcontainers.core.wait_strategies import HttpWaitStrategy


@pytest.fixture(scope="module")
def vault():
    container = (
        DockerContainer("fourtwelve")
        .with_env("FOURTWELVE_OPTIONS", "--root-token root --lag 1s --balancer worst-case")
        .waiting_for(HttpWaitStrategy(8200, "/v1/sys/health"))
    )
    # Any free port, but only for this machine. with_exposed_ports(8200) would open it to your network.
    container.ports["8200"] = ("127.0.0.1", None)
    with container:
        yield container


def test_a_new_token_gets_a_412(vault):
    client = hvac.Client(f"http://127.0.0.1:{vault.get_exposed_port(8200)}", token="root")
    # The standbys now apply nothing, however slow this machine is.
    assert vault.exec("fourtwelve ctl hold all").exit_code == 0
    client.token = client.auth.token.create(policies=["default"])["auth"]["client_token"]
    # Replace this with your own client, which should retry.
    with pytest.raises(hvac.exceptions.VaultError, match="required index state not present"):
        client.auth.token.lookup_self()
    assert vault.exec("fourtwelve ctl release all").exit_code == 0
