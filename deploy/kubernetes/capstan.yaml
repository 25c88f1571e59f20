# A secure cluster of three nodes. Set the image, and follow docs/operate/kubernetes.md: the pods need the secret
# capstan-certs, and found a cluster only while the config map capstan-founding exists.
---
# One, whatever the number of nodes: a shard with three replicas survives no more.
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: capstan
  labels:
    app.kubernetes.io/name: capstan
spec:
  maxUnavailable: 1
  selector:
    matchLabels:
      app.kubernetes.io/name: capstan
---
apiVersion: v1
kind: ServiceAccount
metadata:
  name: capstan
  labels:
    app.kubernetes.io/name: capstan
---
# For the guards.
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata:
  name: capstan
  labels:
    app.kubernetes.io/name: capstan
rules:
  - apiGroups: [policy]
    resources: [poddisruptionbudgets/status]
    resourceNames: [capstan]
    verbs: [get, patch]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata:
  name: capstan
  labels:
    app.kubernetes.io/name: capstan
roleRef: {apiGroup: rbac.authorization.k8s.io, kind: Role, name: capstan}
subjects:
  - {kind: ServiceAccount, name: capstan}
---
# Gives each pod its name in DNS.
apiVersion: v1
kind: Service
metadata:
  name: capstan-nodes
  labels:
    app.kubernetes.io/name: capstan
spec:
  clusterIP: None
  # A node is ready only after it has found the others.
  publishNotReadyAddresses: true
  selector:
    app.kubernetes.io/name: capstan
  ports:
    - {name: native, port: 7400, targetPort: native}
    - {name: admin, port: 7080, targetPort: admin}
    - {name: sql, port: 7432, targetPort: sql}
---
# For clients: only nodes that serve something.
apiVersion: v1
kind: Service
metadata:
  name: capstan
  labels:
    app.kubernetes.io/name: capstan
spec:
  type: ClusterIP
  selector:
    app.kubernetes.io/name: capstan
  ports:
    - {name: native, port: 7400, targetPort: native}
    - {name: sql, port: 7432, targetPort: sql}
---
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: capstan
  labels:
    app.kubernetes.io/name: capstan
spec:
  # Before you lower this, remove the nodes from the cluster.
  replicas: 3
  serviceName: capstan-nodes
  # The first pod cannot become ready alone, neither in a new cluster nor after all pods have stopped.
  podManagementPolicy: Parallel
  # With Parallel, a rolling update can stop a pod while another is down. Run restart-pods.sh after a change instead.
  updateStrategy:
    type: OnDelete
    rollingUpdate: null
  selector:
    matchLabels:
      app.kubernetes.io/name: capstan
  template:
    metadata:
      labels:
        app.kubernetes.io/name: capstan
      annotations:
        kubectl.kubernetes.io/default-container: capstan
    spec:
      # Up to 90 s for before-stop.sh, and the rest for the node to hand over its leaderships and flush.
      terminationGracePeriodSeconds: 120
      serviceAccountName: capstan
      automountServiceAccountToken: true
      # Their variables would begin with CAPSTAN_, like the node's settings.
      enableServiceLinks: false
      securityContext:
        fsGroup: 999
        fsGroupChangePolicy: OnRootMismatch
        runAsGroup: 999
        runAsNonRoot: true
        runAsUser: 999
        seccompProfile:
          type: RuntimeDefault
      affinity:
        podAntiAffinity:
          requiredDuringSchedulingIgnoredDuringExecution:
            - topologyKey: kubernetes.io/hostname
              labelSelector:
                matchLabels:
                  app.kubernetes.io/name: capstan
      topologySpreadConstraints:
        - topologyKey: topology.kubernetes.io/zone
          maxSkew: 1
          whenUnsatisfiable: ScheduleAnyway
          labelSelector:
            matchLabels:
              app.kubernetes.io/name: capstan
      containers:
        - name: capstan
          # Built from deploy/Containerfile.
          image: registry.example.com/capstan:VERSION
          imagePullPolicy: IfNotPresent
          command: [/opt/capstan/deploy/kubernetes/start-node.sh]
          env:
            - name: POD_NAME
              valueFrom: {fieldRef: {fieldPath: metadata.name}}
            - name: POD_NAMESPACE
              valueFrom: {fieldRef: {fieldPath: metadata.namespace}}
            - name: DOMAIN
              value: capstan-nodes.$(POD_NAMESPACE).svc
            # For the node's zone.
            - name: HOST_NAME
              valueFrom: {fieldRef: {fieldPath: spec.nodeName}}
            - name: POD_ZONE
              valueFrom: {fieldRef: {fieldPath: "metadata.labels['topology.kubernetes.io/zone']"}}
            # Stays the same when the cluster grows.
            - name: FOUNDERS
              value: capstan-0.$(DOMAIN):7400,capstan-1.$(DOMAIN):7400,capstan-2.$(DOMAIN):7400
            - name: MAY_FOUND
              valueFrom: {configMapKeyRef: {name: capstan-founding, key: allowed, optional: true}}
            - name: CAPSTAN_ADVERTISE
              value: $(POD_NAME).$(DOMAIN):7400
            - name: CAPSTAN_LISTEN
              value: 0.0.0.0:7400
            - name: CAPSTAN_CERTS
              value: /certs
            # The rest of the memory is for RocksDB and the page cache.
            - name: CAPSTAN_JAVA_OPTS
              value: "-XX:MaxRAMPercentage=50"
            # For commands under kubectl exec.
            - name: CAPSTAN_SERVER
              value: $(CAPSTAN_ADVERTISE)
          ports:
            - {name: native, containerPort: 7400}
            - {name: admin, containerPort: 7080}
            - {name: sql, containerPort: 7432}
          # No limit for the processor: a throttled node misses heartbeats.
          resources:
            limits:
              memory: 4Gi
            requests:
              cpu: "2"
              memory: 4Gi
          # The admin port opens once the node has a cluster and has read its log. It gets 30 minutes for that.
          startupProbe:
            httpGet: {scheme: HTTPS, port: admin, path: /livez}
            periodSeconds: 5
            timeoutSeconds: 5
            failureThreshold: 360
          # Not /readyz: a restart does not help a node that waits for a majority.
          livenessProbe:
            httpGet: {scheme: HTTPS, port: admin, path: /livez}
            periodSeconds: 10
            timeoutSeconds: 5
            failureThreshold: 6
          # Outlasts an election. With /readyz instead, clients reach only nodes that serve all their tables.
          readinessProbe:
            httpGet: {scheme: HTTPS, port: admin, path: /servingz}
            periodSeconds: 5
            timeoutSeconds: 5
            failureThreshold: 3
          lifecycle:
            preStop:
              exec:
                command: [/opt/capstan/deploy/kubernetes/before-stop.sh]
          terminationMessagePolicy: FallbackToLogsOnError
          securityContext:
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities:
              drop: [ALL]
          volumeMounts:
            - {name: data, mountPath: /data}
            - {name: certs, mountPath: /certs, readOnly: true}
            - {name: tmp, mountPath: /tmp}
        # Keeps evictions from taking a node of the majority while another node is cut off.
        - name: guard
          image: registry.example.com/capstan:VERSION
          imagePullPolicy: IfNotPresent
          command: [/opt/capstan/deploy/kubernetes/guard.sh]
          env:
            - name: POD_NAME
              valueFrom: {fieldRef: {fieldPath: metadata.name}}
            - name: POD_NAMESPACE
              valueFrom: {fieldRef: {fieldPath: metadata.namespace}}
            - name: DOMAIN
              value: capstan-nodes.$(POD_NAMESPACE).svc
          resources:
            limits:
              memory: 128Mi
            requests:
              cpu: 10m
              memory: 32Mi
          securityContext:
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities:
              drop: [ALL]
          volumeMounts:
            - {name: tmp, mountPath: /tmp}
      volumes:
        - name: certs
          secret:
            secretName: capstan-certs
            # 0440: the node refuses a key that every user can read.
            defaultMode: 288
        - name: tmp
          emptyDir: {}
  volumeClaimTemplates:
    - metadata:
        name: data
      spec:
        # Writes wait for fsync, so name a class with SSDs in storageClassName.
        accessModes: [ReadWriteOnce]
        resources:
          requests:
            storage: 100Gi
# Made by scripts/kubernetes-manifest.sh from deploy/helm/capstan: 2901792211 24071
