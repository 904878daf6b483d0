# The number of brokers. Change it with "helm upgrade", because the chart also derives the seeds from it.
replicas: 3
# To lower replicas, first run "flotilla broker remove" for the last brokers, then set this to the new number too.
# Set it back to 0 when you change replicas again.
shrinkTo: 0

# No image is published. Build one from config/docker/Dockerfile and push it to your registry.
image:
  repository: flotilla
  tag: latest
  pullPolicy: IfNotPresent
  pullSecrets: []

# If set, empty brokers only join this cluster and never found a new one, even if all volumes are lost.
clusterId: ''
clusterDomain: cluster.local

# Broker settings by their dotted names, such as "num.partitions: 6". A change restarts the brokers one at a time.
config: {}

# An upgrade is rejected while the cluster is unhealthy. Set this for an upgrade that repairs it, and unset it afterwards.
skipHealthCheck: false

backup:
  # A Secret with AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY, for the bucket in the setting remote.storage.url.
  # Each of its keys becomes a variable of the brokers, which read it when they start.
  secret: ''

# The brokers' service account, for an IAM role in place of backup.secret.
serviceAccount:
  create: false
  # Empty means the name of the StatefulSet with "create", and otherwise the namespace's default account.
  name: ''
  # Such as eks.amazonaws.com/role-arn.
  annotations: {}

# Added to the broker's container and pod, in the format of Kubernetes.
extraEnv: []
extraVolumes: []
extraVolumeMounts: []

# Keeps the pods idle with their volumes mounted, for commands that need a stopped broker. The cluster is down meanwhile.
# Delete all pods after each change of this value.
maintenance: false

storage:
  size: 20Gi
  # Empty means the default storage class.
  className: ''

# A broker sizes itself from limits.memory, or else from requests.memory. See docs/operate/sizing.md.
resources:
  requests:
    cpu: 500m
    memory: 1Gi

# DoNotSchedule keeps a pod pending instead of placing it unevenly.
spread:
  zones: ScheduleAnyway
  nodes: ScheduleAnyway
nodeSelector: {}
tolerations: []
podLabels: {}
podAnnotations: {}
priorityClassName: ''

# Allows only the brokers to connect to the peer port.
networkPolicy: true

tls:
  # A Secret with tls.crt, tls.key and ca.crt, which encrypts all listeners. The certificate must be valid for servers
  # and clients, and name *.RELEASE-brokers.NAMESPACE.svc.cluster.local and every other host that clients use.
  secret: ''

auth:
  # A Secret with one key for each user, whose value is the password. Requires tls.secret.
  usersSecret: ''
  # Allows an installation without usersSecret. Every pod that can reach the brokers may then do everything.
  none: false
  # These users may do everything. Grant permissions to the others with "flotilla acl add".
  superUsers: []
  # The subject of the certificate in tls.secret. The CLI inside the pods authenticates with it as an administrator.
  certificateSubject: CN=broker

# One Service for each broker, for clients outside Kubernetes.
external:
  enabled: false
  # LoadBalancer: clients connect to POD.DOMAIN, on port 9094 (Kafka) or 8081 (WebSocket and HTTP).
  # NodePort: clients connect to POD.DOMAIN, or to the node's IP address if there is no domain.
  type: LoadBalancer
  domain: ''
  # Pod N uses this port + 2N for Kafka clients, and the next one for WebSocket and HTTP.
  firstNodePort: 30090
  annotations: {}
  # Without auth.usersSecret, anyone who can reach these Services may do everything.
  allowUnauthenticated: false

monitoring:
  # Creates a PodMonitor for the Prometheus Operator.
  podMonitor: false
  labels: {}
  # With auth.usersSecret: the user in that Secret that Prometheus logs in as.
  user: prometheus
