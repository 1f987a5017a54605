# One container with Kafka's protocol, the schema registry and the console. It has no
# authentication, so every port is published to this machine alone.
# Clients on this machine use localhost:9092, and other containers weir:19092.
name: weir-standalone

services:
  weir:
    image: ${WEIR_IMAGES:-localhost}/weir-standalone:${WEIR_TAG:-dev}
    environment:
      KAFKA_ADVERTISED_LISTENERS: HOST://127.0.0.1:9092,CONTAINERS://weir:19092
    ports:
      - 127.0.0.1:9092:9092 # Kafka
      - 127.0.0.1:8081:8081 # the schema registry
      - 127.0.0.1:9295:9295 # the console
      - 127.0.0.1:9292:9292 # gRPC, for the weir command
    volumes: ["data:/var/lib/weir"]
    restart: unless-stopped
    mem_limit: 1g
    read_only: true
    cap_drop: [ALL]
    security_opt: [no-new-privileges]

volumes:
  data:
