{{/* This file defines the node pod, which deployment.yaml and pool.yaml share. */}}

{{/* The optional flags of `tombolo node` for .entry, as a YAML map of variables: TOMBOLO_LINK_TIMEOUT sets --link-timeout. The pod omits
a variable that is empty or false, or that extraEnv sets. */}}
{{- define "tombolo.nodeEnv" -}}
{{- $defaults := .root.Values.nodeDefaults -}}
{{- $images := .root.Values.images -}}
TOMBOLO_ALLOWED_HOST_CIDRS: {{ join "," $defaults.allowedHostCIDRs | quote }}
TOMBOLO_ALLOWED_CSI_DRIVERS: {{ join "," $defaults.allowedCSIDrivers | quote }}
TOMBOLO_ALLOWED_TOPOLOGY_KEYS: {{ join "," $defaults.allowedTopologyKeys | quote }}
TOMBOLO_LINK_TIMEOUT: {{ quote $defaults.linkTimeout }}
TOMBOLO_HOST_UPGRADE_LEASE: {{ if not .entry.ssh }}"{{ .root.Release.Namespace }}/{{ include "tombolo.fullname" .root }}-host-upgrades"{{ end }}
TOMBOLO_IMAGES_VIA_CLUSTER: {{ join "," $images.viaCluster | quote }}
TOMBOLO_IMAGES_PAUSE_REPOSITORIES: {{ join "," $images.pauseRepositories | quote }}
TOMBOLO_IMAGES_CREDENTIALS_FILE: {{ if $images.existingSecret }}/etc/tombolo/image-credentials/.dockerconfigjson{{ end }}
TOMBOLO_IMAGES_CA_FILE: {{ if $images.ca }}/etc/tombolo/image-ca/ca.crt{{ end }}
TOMBOLO_POOL_RELEASE_AFTER: {{ if .pool }}{{ include "tombolo.releaseAfterVariable" .entry | quote }}{{ end }}
TOMBOLO_SHARED_WATCH_SECRET: {{ with include "tombolo.sharedWatch" .root }}"{{ $.root.Release.Namespace }}/{{ . }}"{{ end }}
TOMBOLO_OFFLINE: {{ include "tombolo.offline" .entry }}
TOMBOLO_OFFLINE_PERSIST_SECRETS: {{ dig "offline" "persistSecrets" false .entry }}
{{- end -}}

{{/* The pod template of `tombolo node` for .entry, which is an entry of nodes or, if .pool is true, of pools. The text is indented for
spec.template. It must not depend on a pool's size, or resizing would restart the pool's pods. The caller resolves .platform and
.priorityClassName once for all entries, because both read the cluster. */}}
{{- define "tombolo.nodePod" }}
{{- $root := .root }}
{{- $pool := default false .pool }}
{{- $defaults := $root.Values.nodeDefaults }}
{{- /* Settings that depend on the platform are variables, which both extraArgs and extraEnv override. */}}
{{- $platformEnv := dict }}
{{- with $root }}
{{- /* The node detects kindnet only if it may list Nodes. With Calico, ExternalIP may be the wrong choice. */}}
{{- $calico := .Capabilities.APIVersions.Has "crd.projectcalico.org/v1" }}
{{- if and (eq $.platform "kind") (not $calico) }}{{ $_ := set $platformEnv "TOMBOLO_NODE_IP_TYPE" "ExternalIP" }}{{ end }}
{{- if include "tombolo.servingCertificate" . }}{{ $_ := set $platformEnv "TOMBOLO_ROTATE_SERVER_CERTIFICATES" "true" }}{{ end }}
{{- if or (include "tombolo.servingCertificate" .) .Values.identity.servingSigner }}{{ $_ := set $platformEnv "TOMBOLO_SERVING_SIGNER_NAME" (include "tombolo.servingSigner" .) }}{{ end }}
{{- range .Values.extraEnv }}{{ $_ := unset $platformEnv .name }}{{ end }}
{{- end }}
{{- with .entry }}
{{- $short := ternary .name (include "tombolo.short" .name) $pool }}
{{- $listens := or $pool (hasPrefix "reverse://" (default "" .link)) }}
{{- $name := printf "%s-%s" (include "tombolo.fullname" $root) $short }}
{{- $features := include "tombolo.nodeNetwork" (dict "root" $root "node" .) | fromYaml }}
{{- $podLabels := dict (ternary "tombolo.dev/pool" "tombolo.dev/node" $pool) $short }}
{{- range .expose }}{{ $_ := set $podLabels (print "expose.tombolo.dev/" .name) "true" }}{{ end }}
{{- $labels := include "tombolo.nodeLabels" (dict "root" $root "entry" . "platform" $.platform) | fromYaml }}
{{- if include "tombolo.offline" . }}{{ $_ := set $labels "tombolo.dev/offline-node" "true" }}{{ end }}
{{- $images := $root.Values.images }}
    metadata:
      labels:
        {{- include "tombolo.selectedLabels" (dict "root" $root "labels" $podLabels) | nindent 8 }}
      annotations:
        {{- $annotations := dict "kubectl.kubernetes.io/default-container" "node" }}
        {{- with $root.Values.kubeletAPI.clientCA }}{{ $_ := set $annotations "checksum/client-ca" (sha256sum . | trunc 16) }}{{ end }}
        {{- include "tombolo.merge" (list $annotations $root.Values.podAnnotations) | nindent 8 }}
    spec:
      serviceAccountName: {{ quote $name }}
      automountServiceAccountToken: false # the projected volume "account" provides the token
      enableServiceLinks: false
      terminationGracePeriodSeconds: 30
      {{- with $.priorityClassName }}
      priorityClassName: {{ . | quote }}
      {{- end }}
      {{- with $root.Values.imagePullSecrets }}
      imagePullSecrets:
        {{- toYaml . | nindent 8 }}
      {{- end }}
      {{- with $root.Values.nodeSelector }}
      nodeSelector:
        {{- toYaml . | nindent 8 }}
      {{- end }}
      tolerations:
        {{- /* Without failover, this gets a named node's pod rescheduled before the pods on its host are evicted. */}}
        {{- include "tombolo.tolerations" (dict "root" $root "seconds" 30) | nindent 8 }}
      affinity:
        {{- include "tombolo.affinity" $root | nindent 8 }}
      {{- if $pool }}
      {{- /* Karpenter puts at most maxSkew pending pods on a new machine, so a skew of 1 would cost a machine per slot. */}}
      topologySpreadConstraints:
        - topologyKey: kubernetes.io/hostname
          maxSkew: 5
          whenUnsatisfiable: ScheduleAnyway
          labelSelector:
            matchLabels:
              {{- include "tombolo.merge" (list (include "tombolo.selector" $root | fromYaml) (dict "tombolo.dev/pool" .name)) | nindent 14 }}
      {{- end }}
      securityContext:
        {{- include "tombolo.podSecurityContext" $root | nindent 8 }}
      containers:
        - name: node
          image: {{ include "tombolo.image" $root | quote }}
          imagePullPolicy: {{ $root.Values.image.pullPolicy }}
          args:
            - node
            {{- with .ssh }}
            # These lists are also in env. A flag overrides its variable, so they are repeated here for extraArgs to append to.
            {{- if .knownHosts }}
            - --host-ssh-known-hosts=/etc/tombolo/known-hosts/known_hosts
            {{- end }}
            {{- range .hostKeys }}
            - {{ include "tombolo.literal" (print "--host-ssh-host-key=" .) }}
            {{- end }}
            {{- range .jumps }}
            - {{ include "tombolo.literal" (print "--host-ssh-jump=" .) }}
            {{- end }}
            {{- end }}
            - --node-ip=$(POD_IP)
            - --port={{ $root.Values.kubeletAPI.port }}
            - --metrics-address=:{{ $root.Values.metrics.port }}
            {{- if or $root.Values.identity.servingCertificate $platformEnv.TOMBOLO_ROTATE_SERVER_CERTIFICATES }}
            - --rotate-server-certificates
            {{- end }}
            {{- range $key := keys $labels | sortAlpha }}
            - {{ printf "--node-labels=%s=%s" $key (get $labels $key) | quote }}
            {{- end }}
            - {{ print "--register-with-taints=" (include "tombolo.registeredTaints" (dict "root" $root "entry" .)) | quote }}
            - --max-pods={{ default $defaults.maxPods .maxPods | int }}
            {{- range $resource, $quantity := .capacity }}
            - {{ printf "--capacity=%s=%s" $resource (toJson $quantity | trimAll "\"") | quote }}
            {{- end }}
            {{- with $root.Values.cluster.dns }}
            - {{ print "--cluster-dns=" (join "," .) | quote }}
            {{- end }}
            {{- with $root.Values.cluster.domain }}
            - {{ print "--cluster-domain=" . | quote }}
            {{- end }}
            {{- with $root.Values.cluster.id }}
            - {{ include "tombolo.literal" (print "--cluster-id=" .) }}
            {{- end }}
            - --log-format={{ $root.Values.logFormat }}
            - --v={{ $root.Values.logLevel | int }}
            {{- range concat $defaults.extraArgs (default list .extraArgs) }}
            - {{ . | quote }}
            {{- end }}
          env:
            - name: POD_IP
              valueFrom:
                fieldRef:
                  fieldPath: status.podIP
            {{- if include "tombolo.failover" $root }}
            - {name: OWN_POD_NAME, valueFrom: {fieldRef: {fieldPath: metadata.name}}}
            - {name: OWN_POD_UID, valueFrom: {fieldRef: {fieldPath: metadata.uid}}}
            - {name: TOMBOLO_OWN_POD, value: "{{ $root.Release.Namespace }}/$(OWN_POD_NAME)/$(OWN_POD_UID)"}
            {{- end }}
            {{- if $pool }}
            - name: TOMBOLO_POOL_SLOT
              valueFrom:
                fieldRef:
                  fieldPath: metadata.labels['apps.kubernetes.io/pod-index']
            - name: POD_REVISION
              valueFrom:
                fieldRef:
                  fieldPath: metadata.labels['controller-revision-hash']
            # Set as variables so that `tombolo token` inherits them under kubectl exec.
            - {name: TOMBOLO_POOL, value: {{ .name | quote }}}
            - {name: TOMBOLO_POOL_SECRET, value: "{{ $root.Release.Namespace }}/{{ include "tombolo.fullname" $root }}-{{ .name }}"}
            - {name: TOMBOLO_IMPERSONATE_NODE, value: "true"}
            {{- else }}
            # Set as variables so that `tombolo check` and `tombolo token create` inherit them under kubectl exec.
            - {name: TOMBOLO_NAME, value: {{ .name | quote }}}
            - {name: TOMBOLO_IMPERSONATE_NODE, value: {{ default false $root.Values.identity.impersonate | quote }}}
            {{- end }}
            - {name: TOMBOLO_CERT_DIR, value: /var/lib/tombolo/certificates}
            {{- if $root.Values.kubeletAPI.clientCAFromCluster }}
            - {name: TOMBOLO_CLIENT_CA_FROM_CLUSTER, value: "true"}
            {{- else if $root.Values.kubeletAPI.clientCA }}
            - {name: TOMBOLO_CLIENT_CA_FILE, value: /etc/tombolo/client-ca/ca.crt}
            {{- end }}
            {{- range $name, $value := $platformEnv }}
            - {name: {{ $name }}, value: {{ quote $value }}}
            {{- end }}
            {{- $network := include "tombolo.clusterNetwork" (dict "root" $root "node" .) }}
            {{- if ne $network "auto" }}
            - {name: TOMBOLO_CLUSTER_NETWORK, value: {{ quote $network }}}
            {{- end }}
            {{- if ne (include "tombolo.podPool" $root) (include "tombolo.defaultPodPool" $root) }}
            - {name: TOMBOLO_POD_NETWORK_POOL, value: {{ include "tombolo.podPool" $root | quote }}}
            {{- end }}
            {{- $env := merge (include "tombolo.nodeEnv" $ | fromYaml) $features.env }}
            {{- range $root.Values.extraEnv }}{{ $env = omit $env .name }}{{ end }}
            {{- range $name, $value := $env }}
            {{- if $value }}
            - {name: {{ $name }}, value: {{ quote $value }}}
            {{- end }}
            {{- end }}
            {{- with .link }}
            - {name: TOMBOLO_HOST, value: {{ include "tombolo.literal" . }}}
            {{- end }}
            {{- if $listens }}
            - {name: TOMBOLO_LISTEN, value: ":8470"}
            {{- end }}
            {{- if $pool }}
            - {name: TOMBOLO_POOL_LISTEN, value: ":8473"}
            {{- end }}
            {{- with .providerIDPrefix }}
            - {name: TOMBOLO_POOL_PROVIDER_ID_PREFIX, value: {{ quote . }}}
            {{- end }}
            {{- with .joinValidity }}
            - {name: TOMBOLO_JOIN_VALIDITY, value: {{ quote . }}}
            {{- end }}
            {{- if .tls }}
            - {name: TOMBOLO_HOST_CA_FILE, value: /etc/tombolo/link/ca.crt}
            - {name: TOMBOLO_HOST_CERT_FILE, value: /etc/tombolo/link/tls.crt}
            - {name: TOMBOLO_HOST_KEY_FILE, value: /etc/tombolo/link/tls.key}
            {{- with .tls.serverName }}
            - {name: TOMBOLO_HOST_SERVER_NAME, value: {{ include "tombolo.literal" . }}}
            {{- end }}
            {{- end }}
            {{- with .ssh }}
            - {name: TOMBOLO_HOST_SSH_KEY_FILE, value: /etc/tombolo/ssh/ssh-privatekey}
            - {name: TOMBOLO_HOST_SSH_BINARY_DIR, value: /usr/local/lib/tombolo}
            {{- if .certificate }}
            - {name: TOMBOLO_HOST_SSH_CERT_FILE, value: /etc/tombolo/ssh/ssh-certificate}
            {{- end }}
            {{- if .knownHosts }}
            - {name: TOMBOLO_HOST_SSH_KNOWN_HOSTS, value: /etc/tombolo/known-hosts/known_hosts}
            {{- end }}
            {{- with .hostKeys }}
            - {name: TOMBOLO_HOST_SSH_HOST_KEY, value: {{ include "tombolo.literal" (join "," .) }}}
            {{- end }}
            {{- with .jumps }}
            - {name: TOMBOLO_HOST_SSH_JUMP, value: {{ include "tombolo.literal" (join "," .) }}}
            {{- end }}
            {{- if .sudo }}
            - {name: TOMBOLO_HOST_SSH_SUDO, value: "true"}
            {{- end }}
            {{- with .policy }}
            - {name: TOMBOLO_HOST_POLICY, value: {{ include "tombolo.literal" . }}}
            {{- end }}
            {{- end }}
            {{- if dig "join" false (default dict .reverse) }}
            - name: TOMBOLO_JOIN_DIR
              value: "/var/lib/tombolo/join/{{ .name }}"
            {{- with .reverse.join.validity }}
            - name: TOMBOLO_JOIN_VALIDITY
              value: {{ . | quote }}
            {{- end }}
            {{- end }}
            {{- with $root.Values.extraEnv }}
            {{- toYaml . | nindent 12 }}
            {{- end }}
          ports:
            - name: kubelet-api
              containerPort: {{ $root.Values.kubeletAPI.port }}
            - name: metrics
              containerPort: {{ $root.Values.metrics.port }}
            {{- if $listens }}
            - name: link
              containerPort: 8470
            {{- end }}
            {{- if $pool }}
            - name: pool
              containerPort: 8473
            {{- end }}
            {{- if $features.peers }}
            - name: peer
              containerPort: {{ include "tombolo.peerPort" $root }}
            {{- end }}
            {{- range .expose }}
            - name: {{ quote .name }}
              containerPort: {{ int .port }}
              protocol: {{ default "TCP" .protocol }}
            {{- end }}
          livenessProbe:
            httpGet:
              path: /healthz
              port: metrics
            periodSeconds: 20
            timeoutSeconds: 5
            failureThreshold: 3
          readinessProbe:
            httpGet:
              path: /readyz
              port: metrics
            periodSeconds: 2 # each step of a rollout waits for the next probe
            timeoutSeconds: 5
            failureThreshold: 8
          resources:
            {{- $resources := ternary $root.Values.poolDefaults.resources $defaults.resources $pool }}
            {{- include "tombolo.resources" (dict "role" "node" "resources" (dig "resources" $resources .)) | nindent 12 }}
          securityContext:
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities:
              drop: [ALL]
          volumeMounts:
            - name: account
              mountPath: /var/run/secrets/kubernetes.io/serviceaccount
              readOnly: true
            - name: certificates
              mountPath: /var/lib/tombolo/certificates
              {{- if and $root.Values.identity.volume $pool }}
              subPathExpr: "{{ .name }}-$(TOMBOLO_POOL_SLOT)"
              {{- else if $root.Values.identity.volume }}
              subPath: {{ .name | quote }}
              {{- end }}
            {{- if dig "join" false (default dict .reverse) }}
            - name: join
              mountPath: /var/lib/tombolo/join
            {{- end }}
            {{- if .tls }}
            - name: link
              mountPath: /etc/tombolo/link
              readOnly: true
            {{- end }}
            {{- with .ssh }}
            - name: ssh
              mountPath: /etc/tombolo/ssh
              readOnly: true
            {{- if .knownHosts }}
            - name: known-hosts
              mountPath: /etc/tombolo/known-hosts
              readOnly: true
            {{- end }}
            {{- end }}
            {{- if and $root.Values.kubeletAPI.clientCA (not $root.Values.kubeletAPI.clientCAFromCluster) }}
            - name: client-ca
              mountPath: /etc/tombolo/client-ca
              readOnly: true
            {{- end }}
            {{- if $images.existingSecret }}
            - name: image-credentials
              mountPath: /etc/tombolo/image-credentials
              readOnly: true
            {{- end }}
            {{- if $images.ca }}
            - name: image-ca
              mountPath: /etc/tombolo/image-ca
              readOnly: true
            {{- end }}
            {{- with $root.Values.extraVolumeMounts }}
            {{- toYaml . | nindent 12 }}
            {{- end }}
      volumes:
        {{- include "tombolo.accountVolume" $root | nindent 8 }}
        - name: certificates
          {{- if $root.Values.identity.volume }}
          {{- toYaml $root.Values.identity.volume | nindent 10 }}
          {{- else }}
          emptyDir:
            medium: Memory
            sizeLimit: 1Mi
          {{- end }}
        {{- if dig "join" false (default dict .reverse) }}
        - name: join
          {{- toYaml .reverse.join.volume | nindent 10 }}
        {{- end }}
        {{- if .tls }}
        - name: link
          secret:
            secretName: {{ .tls.existingSecret | quote }}
            defaultMode: 0440
        {{- end }}
        {{- with .ssh }}
        - name: ssh
          secret:
            secretName: {{ .existingSecret | quote }}
            defaultMode: 0440
        {{- if .knownHosts }}
        - name: known-hosts
          configMap:
            name: "{{ include "tombolo.fullname" $root }}-{{ $short }}-known-hosts"
        {{- end }}
        {{- end }}
        {{- if and $root.Values.kubeletAPI.clientCA (not $root.Values.kubeletAPI.clientCAFromCluster) }}
        - name: client-ca
          configMap:
            name: "{{ include "tombolo.fullname" $root }}-client-ca"
        {{- end }}
        {{- with $images.existingSecret }}
        - name: image-credentials
          secret:
            secretName: {{ quote . }}
            defaultMode: 0440
            optional: true # a missing Secret fails pulls, not the node
        {{- end }}
        {{- if $images.ca }}
        - name: image-ca
          configMap:
            name: "{{ include "tombolo.fullname" $root }}-image-ca"
        {{- end }}
        {{- with $root.Values.extraVolumes }}
        {{- toYaml . | nindent 8 }}
        {{- end }}
{{- end }}
{{- end }}
