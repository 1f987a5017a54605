# As people write it for confluentinc/cp-kafka, with a second container that creates a topic.
services:
  kafka:
    image: localhost/weir-standalone:dev
    ports: ["127.0.0.1:9092:9092"]
    environment:
      KAFKA_BROKER_ID: 1
      KAFKA_ZOOKEEPER_CONNECT: zookeeper:2181
      KAFKA_ADVERTISED_LISTENERS: PLAINTEXT://kafka:29092,PLAINTEXT_HOST://localhost:9092
      KAFKA_LISTENER_SECURITY_PROTOCOL_MAP: PLAINTEXT:PLAINTEXT,PLAINTEXT_HOST:PLAINTEXT
      KAFKA_LOG_RETENTION_HOURS: 24
    volumes: ["data:/var/lib/kafka"]
    healthcheck:
      test: [CMD, kafka-topics, --bootstrap-server, "kafka:29092", --list]
      retries: 30

  topics:
    image: localhost/weir-standalone:dev
    profiles: [setup]
    entrypoint: [/bin/sh, -ec]
    command:
      - |
        cub kafka-ready -b kafka:29092 1 30
        kafka-topics --bootstrap-server kafka:29092 --create --if-not-exists --topic payments \
          --partitions 2 --replication-factor 1 --config cleanup.policy=compact

volumes:
  data:
