# One broker in a container. From the root of a checkout:
#
#   docker build --tag flotilla --file config/docker/Dockerfile .
#   docker run --publish 127.0.0.1:9092:9092 --publish 127.0.0.1:8080:8080 --volume flotilla:/var/lib/flotilla \
#     --env FLOTILLA_CONFIG_ALLOW_UNAUTHENTICATED=true --env FLOTILLA_CONFIG_DEFAULT_REPLICATION_FACTOR=1 flotilla
#
# Every setting can come from the environment: http.port is FLOTILLA_CONFIG_HTTP_PORT. compose.yaml has three brokers.

FROM node:26-bookworm-slim AS build
WORKDIR /app
COPY package.json package-lock.json tsconfig.json ./
COPY config/tooling config/tooling
# No package needs its install script, because native code comes prebuilt.
RUN npm ci --ignore-scripts --no-audit --no-fund
COPY src src
RUN npm run build
# The image keeps the optional peer for IAM roles, at its locked version.
RUN peer=@aws-sdk/credential-provider-node \
  && npm pkg set "dependencies.$peer=*" \
  && npm pkg delete "devDependencies.$peer" "peerDependencies.$peer" "peerDependenciesMeta.$peer" \
  && npm prune --omit=dev --ignore-scripts --no-audit --no-fund \
  && test -d "node_modules/$peer"

FROM node:26-bookworm-slim
WORKDIR /app
COPY LICENSE ./
COPY --from=build /app/package.json ./
COPY --from=build /app/node_modules node_modules
COPY --from=build /app/dist dist
RUN ln -s /app/dist/command/main.js /usr/local/bin/flotilla \
  && mkdir --mode 700 /var/lib/flotilla && chown node:node /var/lib/flotilla

# The listeners bind to every address, because --publish and the container's networks decide who can connect.
# The broker formats an empty volume as a single-broker cluster unless FLOTILLA_SEEDS is set. A configuration file
# overrides FLOTILLA_DEFAULT_ variables, and FLOTILLA_CONFIG_ variables override the file.
ENV NODE_ENV=production \
  FLOTILLA_BROKERS=ws://localhost:8080 \
  FLOTILLA_VOTERS=1@localhost:9090 \
  FLOTILLA_CONFIG_DATA_DIR=/var/lib/flotilla \
  FLOTILLA_DEFAULT_HTTP_HOST=0.0.0.0 \
  FLOTILLA_DEFAULT_KAFKA_HOST=0.0.0.0 \
  FLOTILLA_DEFAULT_KAFKA_PORT=9092

# The user "node" by number, which Kubernetes needs for runAsNonRoot.
USER 1000:1000
VOLUME /var/lib/flotilla
EXPOSE 8080 9092
# The broker is healthy when each of its partitions is open and has a leader.
HEALTHCHECK --interval=10s --timeout=5s --start-period=60s \
  CMD ["node", "-e", "fetch('http://127.0.0.1:' + (process.env.FLOTILLA_CONFIG_HTTP_PORT || 8080) + '/readyz').then(({ ok }) => process.exit(ok ? 0 : 1), () => process.exit(1))"]
# On SIGTERM, the broker transfers its leaderships before it exits.
STOPSIGNAL SIGTERM
ENTRYPOINT ["node", "/app/dist/command/main.js"]
CMD ["broker", "start"]
