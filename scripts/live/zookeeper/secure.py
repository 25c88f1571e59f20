"""Logins, grants, a rate limit and a restore on ZooKeeper's port of a secure node."""
import logging
import os
import subprocess
import sys
import time
from collections.abc import Callable

from kazoo.client import KazooClient
from kazoo.exceptions import NoAuthError
from kazoo.handlers.threading import KazooTimeoutError
from kazoo.retry import KazooRetry
from kazoo.security import CREATOR_ALL_ACL, make_digest_acl

PORT, CAPSTAN, WORK = sys.argv[1:]
CERTS, PASSWORD = os.environ["CAPSTAN_CERTS"], os.environ["CAPSTAN_NEW_PASSWORD"]
logging.disable()


def capstan(line: str) -> None:
    subprocess.run([CAPSTAN, *line.split()], check=True, stdout=subprocess.DEVNULL, stdin=subprocess.DEVNULL)


def connect(patience: int = 30, use_ssl: bool = True, **options: object) -> KazooClient:
    client = KazooClient(f"127.0.0.1:{PORT}", timeout=6, use_ssl=use_ssl, ca=f"{CERTS}/ca.crt", **options)
    client.start(patience)
    return client


def fails(error: type[Exception], call: Callable[[], object]) -> None:
    try:
        call()
    except error:
        return
    raise AssertionError(f"no {error.__name__}")


def eventually(holds: Callable[[], object]) -> None:
    end = time.monotonic() + 40
    while not holds():
        assert time.monotonic() < end
        time.sleep(0.1)


capstan("user create ann")
capstan("grant read,write --table zookeeper:tree --prefix /apps/shop/ --to ann")
fails(KazooTimeoutError, lambda: connect(2, use_ssl=False))
nobody = connect()
nobody.add_auth("digest", "ann:wrong")
fails(NoAuthError, lambda: nobody.get_children("/"))

root = connect(certfile=f"{CERTS}/client.root.crt", keyfile=f"{CERTS}/client.root.key")
root.create("/apps/shopping", b"secret", makepath=True)
ann = connect()
ann.add_auth("digest", "shop:only-for-acls")
ann.add_auth("digest", f"ann:{PASSWORD}")
with ann.Lock("/apps/shop/locks/till"):
    ann.set("/apps/shop", b"saved")
fails(NoAuthError, lambda: ann.get("/apps/shopping"))
fails(NoAuthError, lambda: ann.get_children("/apps"))
fails(NoAuthError, lambda: ann.create("/apps/shop", sequence=True))
multi = ann.transaction()
multi.create("/apps/shop/half")
multi.delete("/apps/shopping")
assert isinstance(multi.commit()[1], NoAuthError) and not ann.exists("/apps/shop/half")
ann.create("/apps/shop/bobs", b"x", [make_digest_acl("bob", "b", all=True)])
fails(NoAuthError, lambda: ann.get("/apps/shop/bobs"))
assert root.get("/apps/shop/bobs")[0] == b"x"
ann.create("/apps/shop/own", b"", CREATOR_ALL_ACL)
assert [entry.id.id.split(":")[0] for entry in ann.get_acls("/apps/shop/own")[0]] == ["shop", "CN=ann"]
assert "zk_znode_count" in root.command(b"mntr") and "not executed" in ann.command(b"mntr")
capstan("user create reader --no-password")
capstan("cert create-client reader")
capstan("grant read --table zookeeper:tree --to reader")
scan = subprocess.run([CAPSTAN, "kv", "scan", "--table", "zookeeper:tree", "--user", "reader"], capture_output=True)
assert b"lacks the privilege read on *" in scan.stderr, scan
print("logins, grants and ACLs hold")

capstan("limit set --for-user ann 20")
began = time.monotonic()
for write in [ann.set_async("/apps/shop/locks", bytes(70_000)) for _ in range(100)]:
    write.get()
assert time.monotonic() - began > 3 and ann.exists("/apps/shop/locks").version == 100
print("a rate limit delays calls")

states: list[str] = []
ann.add_listener(states.append)
ann.create("/apps/shop/alive", ephemeral=True)
capstan(f"backup create {WORK}/backups --table zookeeper.*")
lost = ann.set("/apps/shop", b"later")
capstan(f"backup restore {WORK}/backups --table zookeeper.* --replace --yes")
eventually(lambda: "LOST" in states and ann.connected)
assert KazooRetry(max_tries=-1, max_delay=1, deadline=40)(ann.get, "/apps/shop")[0] == b"saved"
assert ann.set("/apps/shop", b"").mzxid > lost.mzxid
eventually(lambda: not ann.exists("/apps/shop/alive"))
print("a restore ends the sessions")

ann.create("/apps/shop/alive", ephemeral=True)
capstan("revoke read,write --table zookeeper:tree --prefix /apps/shop/ --from ann")
eventually(lambda: not ann.connected)
eventually(lambda: root.connected and not root.exists("/apps/shop/alive"))
print("a user without grants loses its session")
