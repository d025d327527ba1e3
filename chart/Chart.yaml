apiVersion: v2
name: rabbitmq-workers
description: RabbitMQ, producers and consumers in one release, with at-least-once delivery
type: application
version: 0.2.0
# The RabbitMQ release; the broker's image tag follows it.
appVersion: "4.3.6"
# The -0 allows vendor suffixes, as in 1.33.4-gke.1.
kubeVersion: ">=1.29.0-0"
# Original artwork: a queue between two arrows.
icon: data:image/svg+xml;base64,PHN2ZyB4bWxucz0iaHR0cDovL3d3dy53My5vcmcvMjAwMC9zdmciIHZpZXdCb3g9IjAgMCA2NCA2NCI+PHJlY3Qgd2lkdGg9IjY0IiBoZWlnaHQ9IjY0IiByeD0iMTIiIGZpbGw9IiMxZjJhNDQiLz48ZyBmaWxsPSJub25lIiBzdHJva2U9IiNmZjhhM2QiIHN0cm9rZS13aWR0aD0iNCIgc3Ryb2tlLWxpbmVjYXA9InJvdW5kIj48cGF0aCBkPSJNOCAzMmgxMk00NCAzMmgxMiIvPjxwYXRoIGQ9Im0xNSAyNyA1IDUtNSA1TTUxIDI3bDUgNS01IDUiLz48L2c+PGcgZmlsbD0iI2ZmOGEzZCI+PHJlY3QgeD0iMjQiIHk9IjE3IiB3aWR0aD0iMTYiIGhlaWdodD0iNiIgcng9IjIiLz48cmVjdCB4PSIyNCIgeT0iMjkiIHdpZHRoPSIxNiIgaGVpZ2h0PSI2IiByeD0iMiIvPjxyZWN0IHg9IjI0IiB5PSI0MSIgd2lkdGg9IjE2IiBoZWlnaHQ9IjYiIHJ4PSIyIi8+PC9nPjwvc3ZnPg==
maintainers:
  - name: The maintainers of rabbitmq-workers
keywords:
  - rabbitmq
  - amqp
  - messaging
  - queue
  - worker
  - producer
  - consumer
annotations:
  artifacthub.io/category: streaming-messaging
  artifacthub.io/license: Apache-2.0
  artifacthub.io/prerelease: "true"
  artifacthub.io/changes: |
    - kind: added
      description: 'Chart: a RabbitMQ cluster and any number of producers and consumers
        in one release, with profiles for development, high availability and an external
        broker.'
    - kind: added
      description: 'Chart: queues, exchanges, bindings, policies and users from values.
        Topology changes and password rotations apply without a restart.'
    - kind: added
      description: 'Chart: TLS on every listener, network policies, Ingress and HTTPRoute,
        External Secrets, HPA and KEDA autoscaling, Prometheus alerts and Grafana dashboards.'
    - kind: added
      description: 'Chart: invalid values and unsafe upgrades fail before anything changes.
        helm test checks login, TLS, permissions, cluster size and delivery.'
    - kind: added
      description: rabbitmq-migrate converts values from Bitnami, CloudPirates, groundhog2k
        and the Cluster Operator, and definitions from RabbitMQ 3.8 to 4.3.
    - kind: added
      description: 'Workers: workers produce and workers consume deliver at least once,
        with threaded, process, async and batch handlers, timeouts, delayed retries, deduplication
        and tracing.'
    - kind: added
      description: 'Workers: resumable sources, outbox support, and workers.publish()
        for web apps and scripts.'
    - kind: added
      description: 'Workers: workers check and workers.testing run handlers without a
        broker. workers redrive replays dead letters.'
    - kind: added
      description: 'Workers: workers move moves messages to another broker, in order,
        and resumes after a kill.'
    - kind: added
      description: 'Chart: broker.service.alias keeps the Service name of a previous broker
        working.'
    - kind: added
      description: chartproof lint finds broken references, unused values and invalid
        objects. It supports waivers, caches results, and reports as text, JSON, SARIF,
        JUnit or GitHub annotations.
    - kind: added
      description: chartproof test and a pytest plugin snapshot every rendered object.
        chartproof coverage shows untested template branches.
    - kind: added
      description: chartproof diff previews an upgrade and checks its version bump.
    - kind: added
      description: chartproof new creates a chart, docs generates its values tables, and
        graph draws its objects.
    - kind: added
      description: chartproof package, sign, verify, publish and release ship reproducible,
        signed charts to a folder, git branch or OCI registry.
    - kind: added
      description: chartproof up runs a chart on a local Kubernetes, with or without Docker,
        and checks that no message is lost.
    - kind: added
      description: 'Any chart can have chartproof up build its images and run its own
        check, with prove: COMMAND and up: in chartproof.yaml. Allow them with --trust.'
    - kind: added
      description: A GitHub action, a GitLab template, pre-commit hooks, and migration
        guides for Bitnami's chart, helm-unittest and custom render_chart helpers.
    - kind: added
      description: A release tag publishes the worker image, the chart and the wheels.
        The published chart uses that image by default.
    - kind: added
      description: Five runnable examples, and a documentation site with search (make
        site).
    - kind: changed
      description: Upgrading from an earlier checkout restarts the brokers once, because
        their start scripts changed.
    - kind: changed
      description: Object names change if the release name is longer than 45 characters.
        Set fullnameOverride to keep the old ones.
    - kind: changed
      description: An install fails immediately if the worker image has no registry. Set
        worker.image.registry, or worker.image.pullPolicy=Never for an image that is already
        on the nodes.
    - kind: changed
      description: The chart's errors, warnings, alert texts and dashboard titles are
        reworded. Alert names are the same.
    - kind: changed
      description: Rebuild custom worker images that are based on an earlier worker image.
    - kind: changed
      description: A worker's extraInitContainers start before wait-for-broker. Entries
        in workers no longer inherit conflicting settings, such as another module's code.
    - kind: changed
      description: Workers use pika 1.5.2. Consumers start with one message per handler
        and prefetch more if handlers are fast.
    - kind: changed
      description: Workers depend on opentelemetry-api, so the opentelemetry extra is
        gone. TraceContext.parent and Consumed.batches are removed.
    - kind: changed
      description: chartproof graph --output svg requires Graphviz.
    - kind: changed
      description: chartproof logs follows all pods unless you name a component.
    - kind: changed
      description: chartproof lint tries the likeliest values first, so --strict may report
        new warnings. It also warns about an outdated Chart.lock and numbers printed as
        1e+06. Many messages are reworded.
    - kind: changed
      description: Pods start faster. Workers no longer compile Python at each start,
        wait-for-broker retries at least every 3 seconds, and a broker no longer runs
        rabbitmqctl to see that it has started.
    - kind: changed
      description: chartproof new writes a README and a requirements.txt. The GitLab template
        requires CHARTPROOF, the URL to install from.
    - kind: fixed
      description: 'Chart: two ways to lose messages. A policy without a priority could
        override a queue''s limits, and a lost connection could drop dead letters on RabbitMQ
        4.3.'
    - kind: fixed
      description: 'Chart: brokers no longer start empty on another node''s volume, and
        upgrades that would rename nodes are rejected.'
    - kind: fixed
      description: 'Chart: a bad definition, missing user Secret or missing plugin no
        longer stops a broker. helm test reports it.'
    - kind: fixed
      description: 'Chart: deadLetter.enabled: false on a worker''s queue and an alert
        threshold of 0 take effect. A consumer on a stream, a null worker setting and
        x-queue-master-locator are rejected.'
    - kind: fixed
      description: 'Chart: the upgrade guard works when all workers have custom images,
        and two aliases with the same part-of label can be upgraded.'
    - kind: fixed
      description: 'Chart: subchart aliases, numeric names and null entries work, and
        Argo CD no longer shows drift in volume claims.'
    - kind: fixed
      description: 'Workers: busy consumers no longer disconnect every 30 seconds.'
    - kind: fixed
      description: 'Workers: if a handler turns slow, its consumer requeues prefetched
        messages after 10 seconds instead of holding them until the consumer timeout.'
    - kind: fixed
      description: 'Workers: poison messages no longer block or dead-letter healthy ones.
        Undecodable properties, sys.exit in a handler and proxy resets no longer stop
        a worker.'
    - kind: fixed
      description: 'Workers: producers respect MQ_MAX_HELD, so large bodies don''t exhaust
        memory.'
    - kind: fixed
      description: 'Workers: retries keep their exchange and routing key, single-active-consumer
        queues work, and handler output is logged immediately.'
    - kind: fixed
      description: chartproof misread templates on Debian 12's Python 3.11.2, so coverage
        missed branches.
    - kind: fixed
      description: chartproof reports an invalid GIT_CONFIG_COUNT, and lints deeply nested
        values quickly.
    - kind: fixed
      description: chartproof release updates snapshots that contain the chart's version,
        instead of failing.
    - kind: fixed
      description: chartproof publish accepts a version that a registry already has with
        the same files.
    - kind: fixed
      description: chartproof up no longer rebuilds an image when only ignored files change.
    - kind: fixed
      description: chartproof docs keeps the first description of a values.yaml with a
        byte order mark.
    - kind: fixed
      description: A failing chartproof test suggests an update command that works without
        pytest settings.
    - kind: fixed
      description: chartproof handles subcharts, multi-document values files and large
        --set integers as Helm does. lint and diff report fewer false positives.
    - kind: fixed
      description: chartproof up works with --context and after a reboot. chartproof down
        --release NAME removes only that release, not the cluster.
    - kind: security
      description: 'Chart: credentials stay off the node''s disk, and no annotation is
        derived from the Erlang cookie.'
    - kind: security
      description: chartproof guards against path traversal, symlinks, reference cycles
        and terminal escape codes in untrusted charts. It doesn't fetch external schema
        references, limits registry responses to 4 MiB, and runs no programs from a repository's
        settings except hooks during a release.
    - kind: security
      description: chartproof keeps rendered output and URL credentials out of errors.
        Only the owner can read cluster and release state on disk.
    - kind: security
      description: chartproof diff limits the memory that a download can use.
    - kind: security
      description: The embedded Kubernetes enforces PodSecurity restricted and never admits
        privileged pods.
  artifacthub.io/images: |
    - name: rabbitmq
      image: docker.io/library/rabbitmq:4.3.6-management
    - name: python
      image: docker.io/library/python:3.13-slim
  artifacthub.io/links: |
    - name: RabbitMQ
      url: https://www.rabbitmq.com
  artifacthub.io/recommendations: |
    - url: https://artifacthub.io/packages/helm/kedacore/keda
    - url: https://artifacthub.io/packages/helm/cert-manager/cert-manager
    - url: https://artifacthub.io/packages/helm/prometheus-community/kube-prometheus-stack
