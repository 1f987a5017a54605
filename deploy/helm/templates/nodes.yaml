{{- $outside := ne .Values.outside.type "None" }}
{{- $locates := or $outside .Values.racks.enabled }}
{{- $tls := include "weir.hasTls" . }}
{{- $secured := include "weir.isSecured" . }}
{{- $console := .Values.console | default dict }}
{{- $oidcSecret := and $console.enabled (dig "oidc" "clientSecretName" "" $console) }}
{{- $registry := .Values.schemaRegistry | default dict }}
{{- $name := include "weir.nodeName" . }}
{{- $tiering := .Values.tieredStorage | default dict }}
{{- $bucketSecrets := include "weir.bucketSecrets" $tiering | fromJson }}
{{- $inside := include "weir.insideListeners" (list $ "$(POD_IP)" $name) }}
{{- include "weir.checkSecurityStep" (list $ "weir-nodes") -}}
# Each storage node has a name of its own, ready or not.
apiVersion: v1
kind: Service
metadata:
  name: weir-nodes
  labels: {{- include "weir.labels" "storage" | nindent 4 }}
    weir/job: weir-storage
spec:
  clusterIP: None
  publishNotReadyAddresses: true
  selector: {{- include "weir.selector" "storage" | nindent 4 }}
  ports:
    {{- include "weir.kafkaPorts" . | trim | nindent 4 }}
    - {name: client, port: 9292, targetPort: client}
    - {name: internal, port: 9293, targetPort: internal}
    - {name: http, port: 9294, targetPort: http}
---
{{ include "weir.budget" (list "weir-nodes" "storage") }}
---
apiVersion: v1
kind: ServiceAccount
metadata:
  name: weir-nodes
  labels: {{- include "weir.labels" "storage" | nindent 4 }}
  {{- with $tiering.serviceAccountAnnotations }}
  annotations: {{- toYaml . | nindent 4 }}
  {{- end }}
automountServiceAccountToken: false
---
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: weir-nodes
  labels: {{- include "weir.labels" "storage" | nindent 4 }}
    {{- include "weir.plaintextLabel" . | nindent 4 }}
    {{- if $outside }}
    weir/outside: "true"
    {{- end }}
  {{- with lookup "apps/v1" "StatefulSet" .Release.Namespace "weir-nodes" }}
  {{- if gt (int .spec.replicas) (int $.Values.nodes.replicas) }}
  annotations:
    # For the guard: the hook weir-decommission has run.
    weir/emptied-at-generation: {{ quote .metadata.generation }}
  {{- end }}
  {{- end }}
spec:
  serviceName: weir-nodes
  {{- include "weir.set" (list $ "storage" .Values.nodes) | nindent 2 }}
      {{- if or $locates $tiering.bucket }}
      serviceAccountName: weir-nodes
      {{- end }}
      containers:
        - name: storage
          {{- include "weir.container" (list $ "weir-storage") | nindent 10 }}
          env:
            {{- include "weir.variables" (list $ 9294) | nindent 12 }}
            {{- if $console.enabled }}
            {{- include "weir.consoleVariables" . | nindent 12 }}
            {{- end }}
            {{- if $registry.enabled }}
            - {name: WEIR_SCHEMA_REGISTRY_LISTEN, value: "0.0.0.0:8081"}
            {{- end }}
            {{- if $tiering.bucket }}
            {{- include "weir.bucketVariables" $tiering | nindent 12 }}
            {{- end }}
            {{- if $locates }}
            - {name: WEIR_CONFIG, value: /run/weir/location.conf}
            {{- end }}
            {{- if $tls }}
            - name: POD_NAMESPACE
              valueFrom: {fieldRef: {fieldPath: metadata.namespace}}
            {{- $protocols := "secure=SASL_SSL,client=SASL_SSL,http=SASL_SSL" }}
            {{- if and $outside $secured }}{{ $protocols = print $protocols ",outside=SASL_SSL" }}{{ end }}
            {{- include "weir.securityVariables" (list $ $protocols "client,http") | nindent 12 }}
            {{- include "weir.adminVariables" . | nindent 12 }}
            {{- end }}
          args:
            # The number behind the last dash of the host name: weir-nodes-2 is node 2.
            - --id=auto
            {{- if $tls }}
            - --kafka_listen={{ include "weir.insideListeners" (list $ "0.0.0.0" "0.0.0.0") }}{{ if $outside }},outside=0.0.0.0:9094{{ end }}
            {{- else }}
            - --kafka_listen={{ ternary "kafka=0.0.0.0:9092,outside=0.0.0.0:9094" "0.0.0.0:9092" $outside }}
            {{- end }}
            - --client_listen=0.0.0.0:9292
            - --internal_listen=0.0.0.0:9293
            # The cluster tells all who ask where a node is, at once. Of a name they would learn from
            # cluster DNS, which may tell the address of the pod before it for half a minute.
            {{- if not $outside }}
            - --advertise_kafka={{ if $tls }}{{ $inside }}{{ else }}$(POD_IP):9092{{ end }}
            {{- end }}
            - --advertise_client={{ if $tls }}{{ $name }}{{ else }}$(POD_IP){{ end }}:9292
            - --advertise_internal=$(POD_IP):9293
            - --data=/var/lib/weir/data
            - --controllers={{ include "weir.controllers" . }}
            {{- with .Values.nodes.flags }}{{ include "weir.flags" . | trim | nindent 12 }}{{ end }}
          ports:
            {{- if $tls }}
            - {name: secure, containerPort: 9093}
            {{- end }}
            {{- if not $secured }}
            - {name: kafka, containerPort: 9092}
            {{- end }}
            - {name: client, containerPort: 9292}
            - {name: internal, containerPort: 9293}
            - {name: http, containerPort: 9294}
            {{- if $console.enabled }}
            - {name: console, containerPort: 9295}
            {{- end }}
            {{- if $registry.enabled }}
            - {name: schema-registry, containerPort: 8081}
            {{- end }}
            {{- if $outside }}
            - {name: outside, containerPort: 9094}
            {{- end }}
          # Ready says: active, and in sync with all that lies here since it started, so that another
          # may be replaced. Nodes that are down make no other unready, nor does a lost quorum.
          {{- include "weir.probes" . | nindent 10 }}
          resources: {{- toYaml .Values.nodes.resources | nindent 12 }}
          volumeMounts:
            - {name: data, mountPath: /var/lib/weir}
            {{- if $tls }}
            {{- include "weir.secretMount" "tls" | nindent 12 }}
            {{- include "weir.secretMount" "admin" | nindent 12 }}
            {{- end }}
            {{- if $oidcSecret }}
            {{- include "weir.secretMount" "oidc" | nindent 12 }}
            {{- end }}
            {{- range $volume, $_ := $bucketSecrets }}
            {{- include "weir.secretMount" $volume | nindent 12 }}
            {{- end }}
      {{- if $locates }}
            - {name: location, mountPath: /run/weir, readOnly: true}
      initContainers:
        - name: locate
          {{- include "weir.container" (list $ "weir-storage") | nindent 10 }}
          command: [weir-locate, --out=/run/weir/location.conf]
          env:
            {{- include "weir.podVariables" . | nindent 12 }}
            - name: POD_NAMESPACE
              valueFrom: {fieldRef: {fieldPath: metadata.namespace}}
            - name: NODE_NAME
              valueFrom: {fieldRef: {fieldPath: spec.nodeName}}
            {{- if .Values.racks.enabled }}
            - {name: RACK_LABEL, value: {{ quote .Values.racks.label }}}
            {{- end }}
            {{- if $outside }}
            - {name: OUTSIDE_SERVICE, value: $(POD_NAME)-outside}
            {{- end }}
            {{- if and $outside $tls }}
            - {name: INSIDE_LISTENERS, value: {{ quote $inside }}}
            {{- end }}
            {{- with .Values.outside.host }}
            - {name: OUTSIDE_HOST, value: {{ quote . }}}
            {{- end }}
          terminationMessagePolicy: FallbackToLogsOnError
          {{- include "weir.smallResources" . | nindent 10 }}
          volumeMounts:
            - {name: location, mountPath: /run/weir}
            - {name: account, mountPath: /var/run/secrets/kubernetes.io/serviceaccount, readOnly: true}
      {{- end }}
      {{- if or $locates $tls $bucketSecrets }}
      volumes:
      {{- end }}
      {{- range $volume, $secret := $bucketSecrets }}
        {{- include "weir.secretVolume" (list $volume $secret) | nindent 8 }}
      {{- end }}
      {{- if $tls }}
        {{- include "weir.secretVolume" (list "tls" "weir-tls-node") | nindent 8 }}
        {{- include "weir.secretVolume" (list "admin" "weir-tls-admin") | nindent 8 }}
      {{- end }}
      {{- if $oidcSecret }}
        {{- include "weir.secretVolume" (list "oidc" $oidcSecret) | nindent 8 }}
      {{- end }}
      {{- if $locates }}
        - {name: location, emptyDir: {}}
        - name: account
          projected:
            sources:
              - serviceAccountToken: {path: token}
              - configMap: {name: kube-root-ca.crt}
      {{- end }}
