# The findings of kube-score that we accept in the chart's cases, each with its reason.
#   check     kube-score's id
#   says      kube-score's message, or a list of messages
#   about     the containers to waive it for, or the components for a check of pods; all if
#             not given
#   unless    the path of a value; the waiver doesn't apply to cases that turn it on
# A waiver that no case needs fails the tests.
- check: container-resources
  says: CPU limit is not set
  reason: >-
    A limit throttles a broker or worker even while the node has nothing else to do, and a throttled
    broker misses heartbeats. Requests share the processors fairly. `resources` can set one.
- check: container-resources
  says: [CPU request is not set, Memory request is not set, Memory limit is not set]
  about: [tail, plugins, prepare]
  reason: Containers that the case itself brings; the chart passes them on as they are.
- check: container-ephemeral-storage-request-and-limit
  says: [Ephemeral Storage request is not set, Ephemeral Storage limit is not set]
  reason: >-
    Root file systems are read-only and the volumes beside the data hold a few files of settings. A
    limit would have brokers evicted for their logs. `resources` can set one.
- check: container-image-pull-policy
  says: ImagePullPolicy is not set to Always
  reason: >-
    Tags belong to a version and can be pinned by a digest; with Always no pod could start while the
    registry is away. `image.pullPolicy` can set it.
- check: container-security-context-user-group-id
  says: [The container is running with a low user ID, The container running with a low group ID]
  reason: >-
    RabbitMQ's official image has its files owned by 999; on OpenShift the namespace gives the ids,
    and the chart leaves them out.
- check: pod-probes
  says: Container is missing a livenessProbe
  about: [broker]
  reason: >-
    RabbitMQ's own guide has none: a busy broker that is killed comes back with more to do. Readiness
    takes it out of the Service.
- check: pod-networkpolicy
  says: The pod does not have a matching NetworkPolicy
  unless: networkPolicy.enabled
  reason: Policies need a network that obeys them, and to know who is to come in, so they are off by default.
- check: deployment-has-poddisruptionbudget
  says: No matching PodDisruptionBudget was found
  reason: >-
    While all workers of a kind are away messages wait in the queue. `podDisruptionBudget.enabled`
    brings one.
- check: deployment-has-host-podantiaffinity
  says: Deployment does not have a host podAntiAffinity set
  reason: >-
    Workers keep no state: on one node they are as safe as on many, and `affinity` or
    `topologySpreadConstraints` spread those that should be.
- check: horizontalpodautoscaler-replicas
  says: HPA few replicas
  reason: One worker is enough for a quiet queue; `autoscaling.minReplicas` can ask for more.
- check: deployment-replicas
  says: Deployment few replicas
  about: [reconciler]
  reason: Two reconcilers would undo each other's changes. Messages flow while it is away.
- check: deployment-strategy
  says: Deployment update strategy
  about: [reconciler]
  reason: In a rolling update, the old and the new reconciler would undo each other's changes.
