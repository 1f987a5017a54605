{{- include "weir.checkSecurityStep" (list $ "weir-controllers") -}}
# The controllers find each other by name before they are ready: publishNotReadyAddresses.
apiVersion: v1
kind: Service
metadata:
  name: weir-controllers
  labels: {{- include "weir.labels" "controller" | nindent 4 }}
    weir/job: weir-controller
spec:
  clusterIP: None
  publishNotReadyAddresses: true
  selector: {{- include "weir.selector" "controller" | nindent 4 }}
  ports:
    - {name: grpc, port: 9190, targetPort: grpc}
    - {name: http, port: 9194, targetPort: http}
---
# An address that never changes, where any controller says where the others are: cluster DNS may
# tell the address of a pod's predecessor for half a minute.
apiVersion: v1
kind: Service
metadata:
  name: weir-controller-seeds
  labels: {{- include "weir.labels" "controller" | nindent 4 }}
spec:
  publishNotReadyAddresses: true
  selector: {{- include "weir.selector" "controller" | nindent 4 }}
  ports:
    - {name: grpc, port: 9190, targetPort: grpc}
---
{{ include "weir.budget" (list "weir-controllers" "controller") }}
---
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: weir-controllers
  labels: {{- include "weir.labels" "controller" | nindent 4 }}
spec:
  serviceName: weir-controllers
  {{- include "weir.set" (list $ "controller" .Values.controllers) | nindent 2 }}
      containers:
        - name: controller
          {{- include "weir.container" (list $ "weir-controller") | nindent 10 }}
          env:
            {{- include "weir.variables" (list $ 9194) | nindent 12 }}
            - {name: WEIR_ADVERTISE_DIRECT, value: "$(POD_IP):9190"}
            {{- if include "weir.hasTls" . }}
            {{- include "weir.securityVariables" (list $ "http=SASL_SSL" "http") | nindent 12 }}
            {{- end }}
          args:
            # The number behind the last dash of the host name: weir-controllers-2 is controller 2.
            - --id=auto
            - --listen=0.0.0.0:9190
            - --advertise=$(POD_NAME).weir-controllers:9190
            # A folder within the volume: its root may hold lost+found.
            - --data=/var/lib/weir/data
            {{- with .Values.controllers.flags }}{{ include "weir.flags" . | trim | nindent 12 }}{{ end }}
          ports:
            - {name: grpc, containerPort: 9190}
            - {name: http, containerPort: 9194}
          # Ready says: takes part in the quorum, so that another may be replaced.
          {{- include "weir.probes" . | nindent 10 }}
          resources: {{- toYaml .Values.controllers.resources | nindent 12 }}
          volumeMounts:
            - {name: data, mountPath: /var/lib/weir}
      {{- if include "weir.hasTls" . }}
            {{- include "weir.secretMount" "tls" | nindent 12 }}
      volumes:
        {{- include "weir.secretVolume" (list "tls" "weir-tls-controller") | nindent 8 }}
      {{- end }}
