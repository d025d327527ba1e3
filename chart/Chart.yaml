apiVersion: v2
name: rabbitmq-workers
description: RabbitMQ, producers and consumers in one release, with at-least-once delivery
type: application
version: 0.3.0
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
# It is in charts/runtime, so there is nothing to download.
dependencies:
  - name: runtime
    version: 0.0.0
annotations:
  artifacthub.io/category: streaming-messaging
  artifacthub.io/license: Apache-2.0
  artifacthub.io/prerelease: "true"
  artifacthub.io/changes: |
    - kind: added
      description: 'Chart: the defaults install with no image to build. Workers without
        an image start from the official Python image, and install workers from the chart.
        worker.packageIndex names another index.'
    - kind: added
      description: Your code runs without an image too. workers values bundles its folder,
        with requirements.txt, into worker.code.files. --no-code leaves it out.
    - kind: added
      description: Releases sign the chart and the image with cosign. The image has an
        SBOM and provenance. See Verify a release.
    - kind: added
      description: 'chartproof works on a whole repository. lint, test, coverage, docs
        and diff take several charts or find them. New: --changed-since, --jobs, a shared
        chartproof.yaml, lint --update-baseline, defaults for every case, and chartproof
        dependencies. A library chart is linted and covered through its users.'
    - kind: added
      description: 'chartproof: lint refuses what the API server refuses: pods, workloads,
        Services, quantities, custom resources against their CRDs (--crds), and a release
        too large for its Secret. --server CONTEXT adds a server-side dry run.'
    - kind: added
      description: 'chartproof: lint --deep flips each switch and enum. lint and coverage
        take cases from helm-unittest suites.'
    - kind: added
      description: 'chartproof: diff also tries --reuse-values, and reports objects that
        become invalid. docs describes subcharts'' values, and +subcharts lists them.
        snapshots.pinRandom replaces masks. --version, -h and grouped help.'
    - kind: added
      description: The GitHub action checks every changed chart, and puts the upgrade
        diff in the job summary or a comment.
    - kind: added
      description: 'Workers: workers.App describes a service in one module: several queues
        in one process, typed payloads, a lifespan, a message context and is_shutting_down().
        Start with the tutorial.'
    - kind: added
      description: workers run, which is workers consume with arguments; workers dev,
        workers publish, workers values and python -m workers. Commands also import from
        the current folder.
    - kind: added
      description: workers.testing.MemoryBroker runs a whole app. It, consume, produce
        and workers check capture what code publishes.
    - kind: added
      description: 'Chart: consumer.queues, with a KEDA trigger for each; producer.kind:
        CronJob with schedule and timeZone; queues.NAME.deliveryLimit: 0. These need the
        new worker image.'
    - kind: added
      description: 'Guides: databases, coming from Celery and the API reference.'
    - kind: added
      description: 'Chart: a reconciler makes the broker match the values, or Helm fails
        with the reason. It needs the image python:3.13-slim, and the brokers restart
        once.'
    - kind: added
      description: 'Chart: broker.replicas scales both ways, by upgrade or rollback, with
        the replicas of quorum queues and streams. Growing restarts no broker. With several
        brokers, the reconciler has a sidecar on the broker''s image.'
    - kind: added
      description: 'Chart: broker.persistence.restoreFrom restores the brokers from snapshots
        or cloned claims.'
    - kind: added
      description: Runbooks, to which alerts, guards and doctor point. make drills follows
        them on a cluster.
    - kind: added
      description: make chaos injects random faults into three nodes, and make bench-sizing
        measures scaling. See What Kubernetes does for you.
    - kind: added
      description: 'Chart: doctor, a rollback guard, and the alerts RabbitMQDrift and
        RabbitMQReconcilerMissing. Releases without workers get helm test and the upgrade
        guard.'
    - kind: added
      description: 'Chart: broker.service.ports exposes only those ports, through <fullname>-broker-external.
        Setting or emptying it later changes the address, so the upgrade stops and prints
        the step.'
    - kind: added
      description: 'Chart: broker.allowOtherBroker, and templates in existingSecret, existingClientSecret,
        existingClaim, *ConfigMap and service.alias. See the subchart guide.'
    - kind: added
      description: 'Chart: producer.user, consumer.user and workers.NAME.user give a worker
        its own login, with its queues and the default exchange. List other exchanges
        in its permissions. Entries of workers don''t inherit user.'
    - kind: added
      description: 'Chart: a hook checks handlerCode and sourceCode statically. Turn off
        worker.checkCode if the image''s pull Secret comes with the release.'
    - kind: added
      description: 'Workers: workers check --static and --skip-imports. A refused login
        reports outer whitespace.'
    - kind: added
      description: 'Guides: scale, rename and rotate; migrate from CloudPirates, groundhog2k
        and the Cluster Operator.'
    - kind: added
      description: make status and make logs. KUBERNETES_VERSION selects the local cluster's
        version, and --build runs an image that extends the worker's. Without root, AMQP
        and the management page are published on localhost.
    - kind: added
      description: 'Workers: pip install in an image built FROM the worker''s installs
        for the handlers.'
    - kind: added
      description: workers dump and workers load copy a queue to a file and back.
    - kind: added
      description: workers move warns about a low delivery limit on the source.
    - kind: added
      description: 'Workers: dead letters carry their exception, traceback, attempts,
        time, worker and origin in headers, if MQ_DEAD_LETTER_EXCHANGE or MQ_DEAD_LETTER_ROUTING_KEY
        is set. MQ_DEAD_LETTER_TRACEBACK=false omits the traceback.'
    - kind: added
      description: workers dead list, show, redrive and purge select dead letters by cause,
        id or age.
    - kind: added
      description: 'Workers: MQ_RETRY_DELAY, MQ_RETRY_MAX_DELAY, MQ_DELAYED_RETRY, MQ_THROTTLE_RATE,
        MQ_SINGLE_ACTIVE_CONSUMER, Message.attempt, the root exception WorkersError, and
        the metric workers_dead_lettered_total.'
    - kind: added
      description: workers.publish() accepts mandatory=False and every AMQP property,
        and works under fork and gevent. Publisher is a context manager.
    - kind: added
      description: 'Chart: a queue NAME.retry delays retries on classic queues and before
        RabbitMQ 4.3. Single-active queues keep their order.'
    - kind: added
      description: 'Chart: consumer.deadLetterTraceback, and new dashboard panels.'
    - kind: changed
      description: A published chart names its worker image by digest, unless you set
        worker.image.tag.
    - kind: changed
      description: 'Chart: a rabbitmq-workers image that is only preloaded on the nodes
        needs worker.image.pullPolicy: Never. With NetworkPolicies, workers that install
        packages need networkPolicy.egress.workers. The worker names worker-code and worker-installer
        are reserved.'
    - kind: changed
      description: 'chartproof: run chartproof test --update once. Snapshots pin the chart''s
        version, and store an object that equals the default case''s only there. They
        are in tests/<path of the chart>/snapshots, no longer tests/<name of its folder>/snapshots.
        snapshots.folder in a shared chartproof.yaml replaces the pytest setting chartproof_snapshots.'
    - kind: changed
      description: 'chartproof: import Chart, render, Release and the rest from chartproof.
        The modules chartproof.options, release, render and values are gone.'
    - kind: changed
      description: 'chartproof: a file:// dependency is read from its source, and files
        that git ignores are not part of a chart, for every command. Outside git, a case''s
        files must be in the chart, or under a shared chartproof.yaml.'
    - kind: changed
      description: 'chartproof: lint is quieter, and helm create''s chart passes --strict.
        null-is-handled and the addresses of other releases are notes. Duplicate keys,
        most missing subPaths and missing objects with fixed names are warnings.'
    - kind: changed
      description: 'chartproof: diff -o json has isBumpEnough and skipped for isToldByVersion
        and leftOut. The action''s input chart is charts. It, the GitLab template and
        the pre-commit hooks check every chart by default.'
    - kind: changed
      description: 'Workers: a handler''s annotation decides what it gets. One that is
        annotated with a class of your own, other than a protocol, no longer gets a Message.
        The types Handler and BatchHandler are gone.'
    - kind: changed
      description: workers.publish() sends bytes as application/octet-stream instead of
        text/plain. Sources are unchanged.
    - kind: changed
      description: 'Workers: every metric but workers_ready has the label queue, and log
        lines about failures have that field.'
    - kind: changed
      description: Workers depend on pyyaml, watchfiles and pydantic 2.10.
    - kind: changed
      description: make bench-workers measures what applications call, and no longer has
        Go, PerfTest or stream clients.
    - kind: changed
      description: Users, permissions, policies, bindings, limits and unused exchanges
        that leave the values leave the broker. Queues and virtual hosts stay. Install
        and upgrade wait for the broker even without --wait.
    - kind: changed
      description: The workers' user reads only its consumers' queues, its workers' dead
        letters and the test queue, and writes only to amq.* and the exchanges in the
        values. Other clients that used this login need an entry in users. Any worker
        can still publish to every queue of its virtual host.
    - kind: changed
      description: broker.tls.betweenBrokers is now interNode.
    - kind: changed
      description: 'Chart: RabbitMQ, not the render, judges policies, arguments, patterns
        and exchange types. Rendering still fails on conflicting names, missing references,
        and limits that RabbitMQ would silently ignore.'
    - kind: changed
      description: 'Chart: refuses a swap from another RabbitMQ chart, a colon in a management
        user''s name, a watermark under 64Mi, and the routing keys . and ...'
    - kind: changed
      description: 'Chart: the certificate covers service.alias and the external Service.'
    - kind: changed
      description: 'Chart: dead-letter copies go to NAME.dead by the default exchange,
        unless bindings has the exchange NAME.dead as a source.'
    - kind: changed
      description: 'Chart: hooks and test pods have hashed names; select them by label.
        The test pod has the worker''s init containers, sidecars, labels and annotations.
        Its claims become empty folders, unless env names a TLS file on one.'
    - kind: changed
      description: rabbitmq-migrate stops at non-durable queues.
    - kind: changed
      description: 'Rebuild custom worker images: this chart sets variables that older
        workers refuse.'
    - kind: changed
      description: 'The chart retries failed messages with a delay by default, 20 times
        over 35 minutes. queue.retry.type: disabled restores immediate retries. If you
        set maxDelay below 10000, set minDelay too.'
    - kind: changed
      description: 'Chart: consumers count deliveryLimit themselves, and the broker''s
        limit on their queues is 5 higher.'
    - kind: changed
      description: A consumer's classic queue gets NAME.dead, deliveryLimit and retry.
        Expired messages go to NAME.dead, and a full queue rejects new ones unless you
        set overflow.
    - kind: changed
      description: 'The prefetch is fixed and follows concurrency: 4 x concurrency, or
        2 x concurrency x batch, instead of up to 100. For very fast handlers, raise MQ_PREFETCH
        or consumer.prefetch.'
    - kind: changed
      description: 'Workers: batches default to 50, also with consumer.batch: 0. Async
        handlers run as tasks, up to MQ_CONCURRENCY (100).'
    - kind: changed
      description: Without MQ_DELAYED_RETRY or MQ_RETRY_QUEUE, a failed message waits
        in the worker, 10 seconds at first. MQ_RETRY_DELAY=0 retries at once.
    - kind: changed
      description: 'Workers: after ten failures in a row, a consumer slows first attempts
        to 20 per second and stays ready.'
    - kind: changed
      description: 'Workers: a message with more failed deliveries than MQ_RETRIES runs
        alone. One that outlasts the consumer timeout counts as failed.'
    - kind: changed
      description: Workers log through logging, so Sentry sees each error once, and keep
        extra= fields. failed doesn't repeat a message's traceback. throttled, unthrottled,
        isolating and no_delayed_retry are new events.
    - kind: changed
      description: 'Workers: workers_retried_total counts all retries, not only those
        through a retry queue.'
    - kind: changed
      description: Message.exchange and routing_key are what the broker reports. After
        a retry queue or a move, read original_exchange and original_routing_key.
    - kind: changed
      description: 'Renamed chart values: consumer.threads → consumer.concurrency, producer.window
        → producer.maxUnconfirmed.'
    - kind: changed
      description: 'Renamed variables: MQ_CH → MQ_QUEUE, MQ_THREADS → MQ_CONCURRENCY,
        MQ_WINDOW → MQ_MAX_UNCONFIRMED, MQ_MAX_HELD → MQ_MAX_BUFFER_BYTES, MQ_GRACE →
        MQ_SHUTDOWN_TIMEOUT, MQ_RESUME → MQ_CHECKPOINT_FILE, MQ_RETRY_LIMIT → MQ_RETRIES.
        Only MQ_CH keeps working.'
    - kind: changed
      description: 'Renamed commands: workers redrive → workers dead redrive, its --dry-run
        → workers dead list --each.'
    - kind: changed
      description: 'Renamed API: SomeFailed → PartialBatchFailure. The metric classes
        moved to workers.metrics.'
    - kind: changed
      description: 'Renamed in workers.testing: Fate → MessageResult, fates → results,
        taken → confirmed, delivery_limit and retry_limit → retries, give_back → unroutable,
        patience → timeout, window → max_unconfirmed, threads → concurrency.'
    - kind: changed
      description: 'Renamed metrics: workers_in_hand → workers_in_flight, workers_threads
        → workers_concurrency, workers_paused → workers_throttled, workers_held_seconds_total
        → workers_backpressure_seconds_total, workers_sessions_ended_total → workers_disconnects_total.'
    - kind: changed
      description: 'Renamed log events and headers: rejected and given_up → dead_lettered,
        x-cc → x-original-cc, x-origin → x-original-exchange and x-original-routing-key.'
    - kind: changed
      description: 'The chart refuses more values that lose messages: a policy named after
        a worker''s queue, which replaced its dead-lettering, and a dead-letter or alternate
        exchange that is not in exchanges.'
    - kind: changed
      description: Set broker.memoryWatermark instead of vm_memory_high_watermark.absolute
        in broker.extraConfig.
    - kind: changed
      description: rabbitmq-migrate values prints one line for each value that it leaves
        out.
    - kind: changed
      description: chartproof lint groups findings by rule, and shows three of each kind
        unless they fail the run. --all lists everything, and --explain RULE includes
        an example.
    - kind: changed
      description: chartproof writes a key with a dot or slash in brackets, as in data[app.conf].
        Update waivers whose field matches such a key.
    - kind: changed
      description: 'Workers: the output of check and some errors are reworded.'
    - kind: changed
      description: make test installs the chart beside the other tests instead of after
        them. It now also covers workers under steady load, workers move and chartproof
        release.
    - kind: removed
      description: 'chartproof new --from-workloads: this repository''s chart is that.
        chartproof test --workers: use --jobs, or pytest -n.'
    - kind: removed
      description: chartproof up, down, status and logs, the prove and up sections of
        chartproof.yaml, and --trust. The local cluster now serves only this repository,
        through make up, on prebuilt programs. Run make down before you update a clone.
        CHARTPROOF_CLUSTER is now DEVCLUSTER_NAME, CHARTPROOF_PODS is DEVCLUSTER_POD_NETWORK,
        and downloads go to DEVCLUSTER_CACHE. Only the tests' cluster enforces NetworkPolicies.
    - kind: removed
      description: 'Chart: broker.allowScaleDown, and the manual steps of a scale-down.'
    - kind: removed
      description: workers verify and workers guard. The chart's doctor and upgrade guard
        replace them.
    - kind: removed
      description: 'Workers: the adaptive prefetch, the consumer''s byte limit, and the
        pause after failures with MQ_FAILURE_PAUSE.'
    - kind: removed
      description: 'Chart: consumer.maxHeld, consumer.failurePauseSeconds and consumer.retryLimit.'
    - kind: fixed
      description: 'Workers: with pool="processes", a crashed lifespan could go unnoticed.'
    - kind: fixed
      description: The commands on a repository's page work as printed. The site's values
        tables fit a phone, and the feature comparison is corrected.
    - kind: fixed
      description: 'Chart: a stream could lose its last confirmed messages if all brokers
        stopped and one lost its volume. The empty broker now waits until the others have
        chosen each stream''s writer. On a busy node it could also fail to boot, again
        and again.'
    - kind: fixed
      description: 'chartproof: diff reports a password that an upgrade replaces, and
        a chart always equals itself. Unsorted keys are named as random.'
    - kind: fixed
      description: 'chartproof: a refused case is an error however it is written, a reference
        is no plaintext secret, and a wrapper named like its subchart uses its own schema.
        Two charts no longer share a snapshot folder.'
    - kind: fixed
      description: 'Chart: a broker that lost its volume waits for its peers and rejoins,
        instead of serving as a cluster of its own. If most volumes are lost, the empty
        brokers wait for you. doctor fails for a replica that is offline.'
    - kind: fixed
      description: 'Chart: the write-ahead log follows the memory limit, so a small broker
        with a backlog can start again.'
    - kind: fixed
      description: chartproof lint no longer takes variables and types in a ConfigMap's
        Python files for secrets.
    - kind: fixed
      description: Workers on Python 3.13 accept a private CA without a key usage extension.
    - kind: fixed
      description: 'Chart: a removed TTL stops deleting messages, and a removed user can''t
        log in.'
    - kind: fixed
      description: 'Chart: null unsets a key at any depth. Duplicate pull Secrets and
        host aliases, IPv6 registries, and control characters in the administrator''s
        password work.'
    - kind: fixed
      description: 'Chart: queues get no delivery limit of -1 on RabbitMQ 3.'
    - kind: fixed
      description: 'Chart: every change of passwords, queues, users or definitions reaches
        a running broker.'
    - kind: fixed
      description: 'Chart: a worker''s classic queue or stream, and a consumer of NAME.dead,
        get the right virtual host. vhost: / overrides an external URL.'
    - kind: fixed
      description: 'Chart: an upgrade names the claim that it would leave behind, refuses
        to rename a running node, and accepts an unchanged size such as 2.2Gi.'
    - kind: fixed
      description: 'Chart: false in env overrides the chart''s variable, and a worker''s
        own strategy, probe handler or variable source replaces the inherited one.'
    - kind: fixed
      description: 'Chart: the render catches requests above limits, two IP families without
        a policy, mounts without a path, and more mistakes in broker.extraConfig. It accepts
        username beside a user''s existingSecret.'
    - kind: fixed
      description: 'Chart: the notes warn about any policy that removes a queue''s dead-lettering,
        and list every credential that Argo CD would regenerate.'
    - kind: fixed
      description: 'Workers: with several hosts, an unreadable file in MQ_SECRETS_DIR
        no longer causes a busy loop.'
    - kind: fixed
      description: The GitLab template uses an image with git, so it can install chartproof
        from a repository.
    - kind: fixed
      description: The migration guide no longer cuts off TLS and management clients when
        it switches the Service.
    - kind: fixed
      description: chartproof checks a $ref through the schema's own $id, and lint notes
        each external one that it skips.
    - kind: fixed
      description: chartproof test and diff always treat now as random. diff no longer
        reads 24.04 as SemVer.
    - kind: fixed
      description: value-is-read follows index, with .Values and variables. coverage skips
        more impossible branches.
    - kind: fixed
      description: chartproof no longer crashes on several documents in values.yaml, an
        invalid required or type in a schema, or an option that isn't UTF-8.
    - kind: security
      description: Actions are pinned by commit, and Dependabot updates them. The chartproof
        action needs runner 2.327.1 or later.
    - kind: security
      description: 'chartproof: one loader decides what a chart may read. A very long
        link, a link to an ignored file and a chart at a repository''s root could read
        secrets. chartproof test could run a chart''s Python, and the CI templates a pip.py.'
    - kind: security
      description: 'chartproof: publish refuses a registry that would get the password
        over HTTP, and diff -o markdown escapes what a chart says.'
    - kind: security
      description: chartproof refuses symlinks and case files outside the chart's git
        repository. Without a repository, symlinks must stay in the chart.
    - kind: security
      description: A file:// dependency outside the repository is taken from charts/.
    - kind: security
      description: In a partial clone, chartproof fetches missing files only with GIT_NO_LAZY_FETCH=0.
    - kind: security
      description: chartproof no longer writes archives through symlinks, or follows a
        $recursiveRef or a $ref in a schema that only Helm can parse.
    - kind: security
      description: chartproof diff also hides private keys, secretKey, and passwords that
        look like numbers or placeholders.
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
