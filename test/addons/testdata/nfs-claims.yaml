apiVersion: v1
kind: PersistentVolume
metadata: {name: share}
spec:
  capacity: {storage: 1Gi}
  accessModes: [ReadWriteMany]
  mountOptions: [nfsvers=4.1, noatime]
  nfs: {server: <server>, path: /srv/share}
---
apiVersion: v1
kind: PersistentVolumeClaim
metadata: {name: share}
spec:
  accessModes: [ReadWriteMany]
  volumeName: share
  resources: {requests: {storage: 1Gi}}
---
apiVersion: v1
kind: PersistentVolume
metadata: {name: version3}
spec:
  capacity: {storage: 1Gi}
  accessModes: [ReadWriteMany]
  mountOptions: [nfsvers=3]
  nfs: {server: <server>, path: /srv/share}
---
apiVersion: v1
kind: PersistentVolumeClaim
metadata: {name: version3}
spec:
  accessModes: [ReadWriteMany]
  volumeName: version3
  resources: {requests: {storage: 1Gi}}
