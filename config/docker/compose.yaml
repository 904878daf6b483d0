# Three brokers on one machine: docker compose --file config/docker/compose.yaml up
#
# Programs on this machine use localhost:9092 (Kafka clients) and ws://localhost:8081 (flotilla/client, and the command
# npx flotilla, which looks there by itself). Containers in the same network use broker-1:9092 and ws://broker-1:8080.
# Each is told addresses that it can reach.

x-environment: &environment
  # Of all brokers. For a cluster of your own, make another one: npx flotilla broker new-id
  FLOTILLA_CLUSTER_ID: JlhB-wI36hBsy41J5lngLA
  FLOTILLA_VOTERS: 1@broker-1:9090,2@broker-2:9090,3@broker-3:9090
  # Nobody is asked who they are. Below, ports are published to this machine only.
  FLOTILLA_CONFIG_ALLOW_UNAUTHENTICATED: 'true'
  FLOTILLA_CONFIG_PEER_HOST: 0.0.0.0
  FLOTILLA_CONFIG_LISTENERS: INTERNAL://:9092,EXTERNAL://:9094
  FLOTILLA_CONFIG_HTTP_LISTENERS: INTERNAL://:8080,EXTERNAL://:8081
  # What `cluster health` and the console advise when a broker is down.
  FLOTILLA_CONFIG_RESTART_COMMAND: docker compose --file config/docker/compose.yaml start broker-{id}

# No image name: Compose builds the services at the same time, and can fail if they all produce the same name.
x-broker: &broker
  build:
    context: ../..
    dockerfile: config/docker/Dockerfile
  restart: unless-stopped
  stop_grace_period: 30s

services:
  broker-1:
    <<: *broker
    hostname: broker-1
    environment:
      <<: *environment
      FLOTILLA_CONFIG_NODE_ID: '1'
      FLOTILLA_CONFIG_ADVERTISED_LISTENERS: EXTERNAL://localhost:9092
      FLOTILLA_CONFIG_ADVERTISED_HTTP_LISTENERS: EXTERNAL://localhost:8081
    ports: ['127.0.0.1:9092:9094', '127.0.0.1:8081:8081']
    volumes: ['broker-1:/var/lib/flotilla']

  broker-2:
    <<: *broker
    hostname: broker-2
    environment:
      <<: *environment
      FLOTILLA_CONFIG_NODE_ID: '2'
      FLOTILLA_CONFIG_ADVERTISED_LISTENERS: EXTERNAL://localhost:9093
      FLOTILLA_CONFIG_ADVERTISED_HTTP_LISTENERS: EXTERNAL://localhost:8082
    ports: ['127.0.0.1:9093:9094', '127.0.0.1:8082:8081']
    volumes: ['broker-2:/var/lib/flotilla']

  broker-3:
    <<: *broker
    hostname: broker-3
    environment:
      <<: *environment
      FLOTILLA_CONFIG_NODE_ID: '3'
      FLOTILLA_CONFIG_ADVERTISED_LISTENERS: EXTERNAL://localhost:9094
      FLOTILLA_CONFIG_ADVERTISED_HTTP_LISTENERS: EXTERNAL://localhost:8083
    ports: ['127.0.0.1:9094:9094', '127.0.0.1:8083:8081']
    volumes: ['broker-3:/var/lib/flotilla']

volumes:
  broker-1:
  broker-2:
  broker-3:
