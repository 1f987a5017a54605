# SPDX-License-Identifier: Apache-2.0
"""Subscriptions to the metrics of clients, and their pushes."""

import hashlib

from transcript import case

CLIENT_METRICS = 16
SET, DELETE = 0, 1


@case
def client_metrics(t):
    resource = {"ResourceType": CLIENT_METRICS, "ResourceName": t.name("s")}
    instance = {"ClientInstanceId": hashlib.sha256(t.prefix.encode()).digest()[:16]}

    def change(operation, settings):
        configs = [{"Name": k, "ConfigOperation": operation, "Value": v} for k, v in settings]
        return [resource | {"Configs": configs}]

    refused = {"interval.ms": "5", "match": "user=a", "no.such": "1"}
    for key, value in refused.items():
        t.ask("IncrementalAlterConfigs", key, Resources=change(SET, [(key, value)]))
    settings = [("metrics", "a.,b."), ("interval.ms", "60000"), ("match", "client_id=di.*")]
    t.ask("IncrementalAlterConfigs", "subscribes", Resources=change(SET, settings))
    t.settle()
    t.ask("DescribeConfigs", "subscription", Resources=[resource | {"ConfigurationKeys": None}])
    t.ask("ListConfigResources", "subscriptions", ResourceTypes=[CLIENT_METRICS])

    def without_ids(path):
        return not path.endswith("Id")

    got = t.ask("GetTelemetrySubscriptions", "subscribed", only=without_ids, **instance)
    push = instance | {"SubscriptionId": got["SubscriptionId"]}
    last = push | {"Terminating": True}
    t.ask("PushTelemetry", "no instance id")
    with t.one_connection():
        t.ask("PushTelemetry", "first", **push)
        t.ask("PushTelemetry", "early", **push)
        t.ask("PushTelemetry", "last", **last)
        t.ask("PushTelemetry", "after the last", **push)
    other = {"ClientInstanceId": instance["ClientInstanceId"][::-1]}
    t.ask("PushTelemetry", "unknown subscription", **push | other)
    t.call("IncrementalAlterConfigs", 1, Resources=change(DELETE, settings))
    t.settle()
    t.ask("GetTelemetrySubscriptions", "not subscribed", only=without_ids)
