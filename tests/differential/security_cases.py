# SPDX-License-Identifier: Apache-2.0
"""Credentials, ACLs, quotas and delegation tokens; and the users as whom a secured run repeats the
other cases."""

import base64
import hashlib
import hmac

import wire
from transcript import case

ANY = 1
TOPIC, GROUP, CLUSTER, TRANSACTIONAL_ID = 2, 3, 4, 5
MATCH, LITERAL, PREFIXED = 2, 3, 4
ALL, READ, WRITE, DESCRIBE = 2, 3, 4, 8
DENY, ALLOW = 2, 3
MECHANISM = "SCRAM-SHA-256"
SALT = b"sixteen bytes..."
SALTED_PASSWORD = hashlib.pbkdf2_hmac("sha256", b"secret", SALT, 4096)
# What each may do to every resource of a type.
USERS = {
    "nobody": [],
    "viewer": [(kind, DESCRIBE) for kind in (TOPIC, GROUP, TRANSACTIONAL_ID, CLUSTER)],
    "no-topics": [(GROUP, ALL), (TRANSACTIONAL_ID, ALL)],
    "topics-only": [(TOPIC, ALL)],
    "application": [(TOPIC, READ), (TOPIC, WRITE), (GROUP, READ), (TRANSACTIONAL_ID, WRITE)],
    "cluster-only": [(CLUSTER, ALL)],
}


def log_in(connection, definitions, user):
    def authenticate(message):
        fields = {"AuthBytes": message.encode()}
        response = wire.exchange(connection, definitions, "SaslAuthenticate", 2, fields)
        assert not response["ErrorCode"], response
        return response["AuthBytes"].decode()

    wire.exchange(connection, definitions, "SaslHandshake", 1, {"Mechanism": MECHANISM})
    first = f"n={user},r=nonce"
    challenge = authenticate(f"n,,{first}")
    final = f"c=biws,{challenge.split(',')[0]}"
    key = hmac.digest(SALTED_PASSWORD, b"Client Key", "sha256")
    signed = f"{first},{challenge},{final}".encode()
    signature = hmac.digest(hashlib.sha256(key).digest(), signed, "sha256")
    proof = bytes(a ^ b for a, b in zip(key, signature, strict=True))
    authenticate(f"{final},p={base64.b64encode(proof).decode()}")


def credential(name, **more):
    keys = {"Mechanism": 1, "Iterations": 4096, "Salt": SALT, "SaltedPassword": SALTED_PASSWORD}
    return {"Name": name} | keys | more


def acl(kind, name, principal, operation, **more):
    resource = {"ResourceType": kind, "ResourceName": name, "ResourcePatternType": LITERAL}
    entry = {"Principal": principal, "Host": "*", "Operation": operation, "PermissionType": ALLOW}
    return resource | entry | more


def create_users(call):
    call("AlterUserScramCredentials", 0, Upsertions=[credential(user) for user in USERS])
    creations = [
        acl(kind, "kafka-cluster" if kind == CLUSTER else "*", f"User:{user}", operation)
        for user, rights in USERS.items()
        for kind, operation in rights
    ]
    call("CreateAcls", 3, Creations=creations)


@case
def sasl_after_login(t):
    t.ask("SaslHandshake", "unknown mechanism", Mechanism="NONE")
    t.ask("SaslAuthenticate", "without a handshake", AuthBytes=b"x")


@case
def scram_credentials(t):
    def alter(label, **changes):
        t.ask("AlterUserScramCredentials", label, **changes)
        t.settle()

    def describe(label, *names):
        t.ask("DescribeUserScramCredentials", label, Users=[{"Name": name} for name in names])

    user = t.name("u")
    variants = {
        "empty name": {"Name": ""},
        "few iterations": {"Iterations": 4095},
        "many iterations": {"Iterations": 16385},
        "unknown mechanism": {"Mechanism": 0},
        "plain": {},
        "second mechanism": {"Mechanism": 2, "Iterations": 8192, "SaltedPassword": bytes(64)},
    }
    for label, variant in variants.items():
        alter(label, Upsertions=[credential(user, **variant)])
    deletion = {"Name": user, "Mechanism": 1}
    alter("named twice", Upsertions=[credential(user)] * 2)
    alter("set and deleted", Upsertions=[credential(user)], Deletions=[deletion])
    describe("known and unknown", user, t.name("none"))
    describe("named twice", user, user)
    alter("deleted", Deletions=[deletion])
    alter("deleted again", Deletions=[deletion])
    describe("after a deletion", user)


@case
def acls(t):
    def matching(**fields):
        everything = {"ResourceTypeFilter": ANY, "PatternTypeFilter": ANY, "Operation": ANY}
        everything |= {"ResourceNameFilter": None, "HostFilter": None, "PermissionType": ANY}
        return everything | {"PrincipalFilter": user} | fields

    user, topic = f"User:{t.name('u')}", t.name("orders")
    variants = {
        "plain": {},
        "again": {},
        "prefixed": {"ResourceName": t.name("o"), "ResourcePatternType": PREFIXED},
        "denied from a host": {"Host": "10.0.0.1", "PermissionType": DENY},
        "group": {"ResourceType": GROUP},
        "empty name": {"ResourceName": ""},
        "other cluster name": {"ResourceType": CLUSTER},
        "principal without a type": {"Principal": "u"},
    }
    for label, variant in variants.items():
        t.ask("CreateAcls", label, Creations=[acl(TOPIC, topic, user, READ) | variant])
    t.settle()
    filters = {
        "all of a user": {},
        "literal": {"PatternTypeFilter": LITERAL, "ResourceNameFilter": topic},
        "match": {"PatternTypeFilter": MATCH, "ResourceNameFilter": topic},
        "topics": {"ResourceTypeFilter": TOPIC},
        "host": {"HostFilter": "10.0.0.1"},
        "operation ALL": {"Operation": ALL},
    }
    for label, fields in filters.items():
        t.ask("DescribeAcls", label, **matching(**fields))
    t.ask("DeleteAcls", "nothing", Filters=[matching(Operation=WRITE)])
    t.ask("DeleteAcls", "denials", Filters=[matching(PermissionType=DENY)])
    t.ask("DeleteAcls", "overlapping", Filters=[matching(ResourceTypeFilter=GROUP), matching()])
    t.settle()
    t.ask("DescribeAcls", "after the deletion", **matching())


@case
def quotas(t):
    def alter(label, entity, key="producer_byte_rate", value=1e9, validates=False, **more):
        names = [{"EntityType": kind, "EntityName": name} for kind, name in entity]
        entry = {"Entity": names, "Ops": [{"Key": key, "Value": value} | more]}
        t.ask("AlterClientQuotas", label, Entries=[entry], ValidateOnly=validates)

    def describe(label, *components, strict=False):
        asked = [
            {"EntityType": kind, "MatchType": m, "Match": name} for kind, m, name in components
        ]
        t.ask("DescribeClientQuotas", label, Components=asked, Strict=strict)

    user, client = ("user", t.name("u")), ("client-id", t.name("c"))
    alter("user", [user])
    alter("user and client", [user, client], "request_percentage", 12.5)
    alter("user and default client", [user, ("client-id", None)], "consumer_byte_rate")
    alter("validated", [user], "controller_mutation_rate", validates=True)
    alter("unknown key", [user], "no_such_rate")
    alter("fraction of a byte", [user], value=1.5)
    alter("zero", [user], value=0)
    alter("no entity", [])
    alter("unknown entity type", [("topic", "t")])
    alter("address and user", [user, ("ip", "10.0.0.1")], "connection_creation_rate")
    alter("bytes of an address", [("ip", "10.0.0.1")])
    alter("connections of a user", [user], "connection_creation_rate")
    t.settle()
    exact = ("user", 0, user[1])
    describe("user", exact)
    describe("user, strict", exact, strict=True)
    describe("default client", exact, ("client-id", 1, None))
    describe("any client", exact, ("client-id", 2, None))
    describe("unknown entity type", ("topic", 2, None))
    describe("user and address", exact, ("ip", 2, None))
    alter("removed", [user], Remove=True)
    t.settle()
    describe("after the removal", exact, strict=True)


@case
def delegation_tokens(t):
    def stable(path):
        return path.endswith(("ErrorCode", "PrincipalName", "PrincipalType"))

    renewer = {"PrincipalType": "User", "PrincipalName": "viewer"}
    own = {"OwnerPrincipalType": None, "OwnerPrincipalName": None, "MaxLifetimeMs": -1}
    token = t.ask("CreateDelegationToken", "own", only=stable, Renewers=[renewer], **own)
    group = renewer | {"PrincipalType": "Group"}
    t.ask("CreateDelegationToken", "a group renews", only=stable, Renewers=[group], **own)
    other = {"OwnerPrincipalType": "User", "OwnerPrincipalName": t.name("u"), "MaxLifetimeMs": -1}
    t.ask("CreateDelegationToken", "for another", 3, only=stable, **other)
    t.settle()
    t.ask("DescribeDelegationToken", "no owners", only=stable, Owners=[])
    for label, key in {"unknown": bytes(64), "own": token["Hmac"], "gone": token["Hmac"]}.items():
        t.ask("RenewDelegationToken", label, only=stable, Hmac=key, RenewPeriodMs=60_000)
        t.ask("ExpireDelegationToken", label, only=stable, Hmac=key, ExpiryTimePeriodMs=-1)
        t.settle()
