apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization

resources:
  - kubernetes/names.yaml
  - kubernetes/stock.yaml
  - kubernetes/gateway.yaml
  - kubernetes/engines.yaml

# Add newName, with the name of the image in your registry
images:
  - name: czmq-example
    newTag: 0.7.0

configMapGenerator:
  - name: environment
    literals:
      - CZMQ_REMOTE_NAMESERVER=tcp://names-0.names:2012#/etc/czmq/public/names,tcp://names-1.names:2012#/etc/czmq/public/names
  - name: public
    files: [keys/public/names, keys/public/stock, keys/public/gateway, keys/public/engines, keys/public/admin]
  - name: stock-clients
    files: [keys/stock-clients/gateway, keys/stock-clients/admin, keys/stock-clients/stock]
  - name: engines-clients
    files: [keys/engines-clients/admin, keys/engines-clients/engines]

secretGenerator:
  - name: names
    files: [keys/secret/names_secret]
  - name: stock
    files: [keys/secret/stock_secret]
  - name: gateway
    files: [keys/secret/gateway_secret, keys/secret/gateway.json]
  - name: engines
    files: [keys/secret/engines_secret]
