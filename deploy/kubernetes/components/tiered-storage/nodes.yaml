apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: weir-nodes
spec:
  template:
    spec:
      serviceAccountName: weir-nodes
      containers:
        - name: storage
          envFrom:
            - configMapRef: {name: weir-bucket}
          volumeMounts:
            - {name: bucket, mountPath: /etc/weir/bucket, readOnly: true}
      volumes:
        - {name: bucket, secret: {secretName: weir-bucket, defaultMode: 288, optional: true}}
