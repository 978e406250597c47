# For kustomize: the label `app` is the name of the StatefulSet. So it follows namePrefix and nameSuffix, also those of
# an overlay, and the Service of one copy does not select the pods of another.
nameReference:
  - kind: StatefulSet
    fieldSpecs:
      - {kind: Service, path: spec/selector/app}
      - {kind: PodDisruptionBudget, path: spec/selector/matchLabels/app}
      - {kind: StatefulSet, path: spec/selector/matchLabels/app}
      - {kind: StatefulSet, path: spec/template/metadata/labels/app}
      - {kind: StatefulSet, path: spec/template/spec/topologySpreadConstraints/labelSelector/matchLabels/app}
      - {kind: NetworkPolicy, path: spec/podSelector/matchLabels/app}
      - {kind: NetworkPolicy, path: spec/ingress/from/podSelector/matchLabels/app}
