apiVersion: v2
name: weir
description: Event streaming of the Kafka class, with controllers and storage nodes deployed apart
version: 0.2.0
appVersion: 0.2.0
kubeVersion: ">=1.27.0-0"
