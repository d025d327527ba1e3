# What an API server does with an object. tests/cluster/test_api_server.py asks a real one.
# Each item of `accepted` and `refused` replaces fields of the valid `object`, at the path `at`.
- name: container
  object: &deployment
    apiVersion: apps/v1
    kind: Deployment
    spec:
      selector: {matchLabels: {app: web}}
      template: &template
        metadata: {labels: {app: web}}
        spec:
          containers: [{name: web, image: web}]
          volumes: [{name: data}]
  at: [spec, template, spec, containers, 0]
  accepted:
    - {imagePullPolicy: ""}
    - resources: {limits: {memory: 128Mi, cpu: 0.5}, requests: {memory: 1e6, cpu: 500m}}
    - resources: {limits: {memory: "1E", cpu: " 1 "}, requests: {memory: "12e6", cpu: Mi}}
    - resources: {limits: {cpu: 100u}, requests: {cpu: 900u}}
    - resources: {limits: {cpu: null}, requests: {memory: 1Gi}}
    - resources: {limits: {example.com/gpu: 1}, requests: {example.com/gpu: "1"}}
    - ports: [{containerPort: 65535, hostPort: 0, name: h2c, protocol: UDP}]
    - env: [{name: A, value: "", valueFrom: {fieldRef: {fieldPath: "metadata.labels['a']"}}}]
    - readinessProbe: {tcpSocket: {port: http}, successThreshold: 2, periodSeconds: 0}
    - livenessProbe: {grpc: {port: 80}, httpGet: null}
    - lifecycle: {preStop: {sleep: {seconds: 1}}}
    - volumeMounts: [{name: data, mountPath: /a, subPath: a..b/..c}]
    - env: [{name: A, valueFrom: {resourceFieldRef: {resource: limits.cpu, divisor: 1m}}}]
    - env: [{name: A, valueFrom: {resourceFieldRef: {resource: limits.cpu, divisor: 1000m}}}]
    - env: [{name: A, valueFrom: {resourceFieldRef: {resource: requests.memory, divisor: 1024Ki}}}]
    - env: [{name: A, valueFrom: {resourceFieldRef: {resource: requests.ephemeral-storage, divisor: "0"}}}]
    - env: [{name: A, valueFrom: {resourceFieldRef: {resource: limits.hugepages-2Mi, divisor: 1}}}]
    - env: [{name: A, valueFrom: {secretKeyRef: {name: a.b, key: .A_b-c}}}]
    - envFrom: [{secretRef: {name: a.b-}}]
    - readinessProbe: {httpGet: {port: 80, httpHeaders: [{name: X-Api-2, value: ""}]}}
    - {terminationMessagePolicy: "", workingDir: "", ports: [{containerPort: 1, name: "", protocol: ""}]}
  refused:
    - {image: ""}
    - {image: null}
    - {imagePullPolicy: always}
    - {terminationMessagePolicy: Log}
    - resources: {limits: {memory: 128MiB}}
    - resources: {limits: {memory: 1K}}
    - resources: {limits: {memory: 1e3Mi}}
    - resources: {limits: {cpu: ""}}
    - resources: {limits: {cpu: -1}}
    - resources: {limits: {cpu: null}, requests: {cpu: 100m}}
    - resources: {limits: {mem: 1Gi}}
    - resources: {limits: {memory: 1G}, requests: {memory: 1Gi}}
    - resources: {requests: {example.com/gpu: 1}}
    - ports: [{containerPort: 0}]
    - ports: [{containerPort: 65536}]
    - ports: [{containerPort: 80, hostPort: 70000}]
    - ports: [{containerPort: 80, protocol: tcp}]
    - ports: [{containerPort: 80, name: "80"}]
    - env: [{name: A, value: a, valueFrom: {fieldRef: {fieldPath: metadata.name}}}]
    - env: [{name: A, valueFrom: {}}]
    - env: [{name: A, valueFrom: {fieldRef: {fieldPath: status.podIp}}}]
    - env: [{name: A, valueFrom: {secretKeyRef: {name: "", key: a}}}]
    - env: [{name: A, valueFrom: {configMapKeyRef: {name: a, key: ""}}}]
    - env: [{name: A=B}]
    - env: [{name: ""}]
    - envFrom: [{prefix: A}]
    - envFrom: [{secretRef: {name: a}, configMapRef: {name: a}}]
    - envFrom: [{secretRef: {}}]
    - livenessProbe: {tcpSocket: {port: 80}, httpGet: {port: 80}}
    - livenessProbe: {periodSeconds: 5}
    - livenessProbe: {tcpSocket: {port: 80}, successThreshold: 2}
    - startupProbe: {tcpSocket: {port: 80}, timeoutSeconds: -1}
    - readinessProbe: {httpGet: {port: "8080"}}
    - readinessProbe: {httpGet: {port: 80, scheme: https}}
    - readinessProbe: {exec: {command: []}}
    - readinessProbe: {grpc: {port: 0}}
    - lifecycle: {preStop: {}}
    - securityContext: {privileged: true, allowPrivilegeEscalation: false}
    - securityContext: {runAsUser: -1}
    - securityContext: {seccompProfile: {type: Localhost}}
    - securityContext: {seccompProfile: {type: runtime/default}}
    - volumeMounts: [{name: data, mountPath: ""}]
    - volumeMounts: [{name: data, mountPath: /a, subPath: /a}]
    - volumeMounts: [{name: data, mountPath: /a, subPath: a/../b}]
    - volumeMounts: [{name: data, mountPath: /a, subPath: a, subPathExpr: b}]
    - volumeMounts: [{name: data, mountPath: /a, mountPropagation: Shared}]
    - env: [{name: A, valueFrom: {resourceFieldRef: {resource: limit.cpu}}}]
    - env: [{name: A, valueFrom: {resourceFieldRef: {resource: limits.example.com/gpu}}}]
    - env: [{name: A, valueFrom: {resourceFieldRef: {resource: ""}}}]
    - env: [{name: A, valueFrom: {resourceFieldRef: {resource: limits.cpu, divisor: 1Mi}}}]
    - env: [{name: A, valueFrom: {resourceFieldRef: {resource: limits.memory, divisor: 1m}}}]
    - env: [{name: A, valueFrom: {resourceFieldRef: {resource: limits.memory, divisor: 2Mi}}}]
    - env: [{name: A, valueFrom: {fieldRef: {fieldPath: ""}}}]
    - env: [{name: A, valueFrom: {fieldRef: {apiVersion: apps/v1, fieldPath: metadata.name}}}]
    - env: [{name: A, valueFrom: {secretKeyRef: {name: a, key: a/b}}}]
    - envFrom: [{secretRef: {name: My_Secret}}]
    - envFrom: [{configMapRef: {name: My_Settings}}]
    - envFrom: [{prefix: A=, configMapRef: {name: a}}]
    - readinessProbe: {httpGet: {port: 80, httpHeaders: [{name: "Host:", value: a}]}}
    - securityContext: {procMount: unmasked}
    - resizePolicy: [{resourceName: cpu, restartPolicy: Never}]
    - securityContext: {procMount: ""}
    - securityContext: {seccompProfile: {type: ""}}
    - volumeMounts: [{name: data, mountPath: /a, mountPropagation: ""}]
    - volumeMounts: [{name: data, mountPath: /a, recursiveReadOnly: ""}]
    - readinessProbe: {httpGet: {port: 80, httpHeaders: [{name: "", value: a}]}}
    - resizePolicy: [{resourceName: cpu, restartPolicy: ""}]
- name: pod
  object: *deployment
  at: [spec, template, spec]
  accepted:
    - {restartPolicy: Always, serviceAccountName: "", priorityClassName: ""}
    - initContainers: [{name: a, image: a, restartPolicy: Always, startupProbe: {grpc: {port: 1}}}]
    - tolerations: [{operator: Exists}, {key: a, effect: NoExecute, tolerationSeconds: 0}]
    - volumes: [{name: a, secret: {secretName: a, defaultMode: 0777}}]
    - {subdomain: a-b, runtimeClassName: a.b, nodeName: a.b}
    - volumes: [{name: a, downwardAPI: {items: [{path: a, fieldRef: {fieldPath: metadata.labels}}]}}]
    - volumes: [{name: a, downwardAPI: {items: [{path: a, resourceFieldRef: {containerName: web, resource: limits.cpu}}]}}]
    - volumes: [{name: a, hostPath: {path: /a..b}}, {name: b, nfs: {server: a, path: /}}]
    - tolerations: [{key: example.com/A_b, value: A_b.c}]
    - securityContext: {supplementalGroups: [0], sysctls: [{name: net.ipv4.conf/eth0.1, value: "1"}]}
    - dnsConfig: {nameservers: [192.0.2.1, "fd00::1"], options: [{name: ndots}]}
    - hostAliases: [{ip: 192.0.2.1, hostnames: [a.example.com]}]
    - affinity: {podAffinity: {requiredDuringSchedulingIgnoredDuringExecution: [{topologyKey: kubernetes.io/hostname}]}}
    - {runtimeClassName: null, schedulerName: "", dnsPolicy: "", imagePullSecrets: [{name: ""}]}
  refused:
    - {containers: []}
    - {restartPolicy: Never}
    - {activeDeadlineSeconds: 5}
    - {dnsPolicy: ClusterOnly}
    - {dnsPolicy: None}
    - {serviceAccountName: My_Account}
    - {hostname: a.b}
    - nodeSelector: {zone: a/b}
    - hostAliases: [{ip: example.com, hostnames: [a]}]
    - {hostNetwork: true, containers: [{name: a, image: a, ports: [{containerPort: 1, hostPort: 2}]}]}
    - initContainers: [{name: a, image: a, readinessProbe: {grpc: {port: 1}}}]
    - securityContext: {fsGroupChangePolicy: Never}
    - volumes: [{name: a, emptyDir: {}, configMap: {name: a}}]
    - volumes: [{name: a, emptyDir: {sizeLimit: 1GB}}]
    - volumes: [{name: a, configMap: {name: a, defaultMode: 644}}]
    - volumes: [{name: a, configMap: {name: a, items: [{key: a, path: /a}]}}]
    - volumes: [{name: a, secret: {}}]
    - volumes: [{name: a, persistentVolumeClaim: {claimName: ""}}]
    - volumes: [{name: a, hostPath: {path: /a, type: Folder}}]
    - volumes: [{name: a, downwardAPI: {items: [{path: a}]}}]
    - volumes: [{name: a, projected: {sources: [{serviceAccountToken: {path: a, expirationSeconds: 60}}]}}]
    - tolerations: [{key: a, operator: Exists, value: b}]
    - tolerations: [{key: a, effect: NoSchedule, tolerationSeconds: 5}]
    - tolerations: [{key: a, effect: Never}]
    - tolerations: [{effect: NoSchedule}]
    - affinity: {nodeAffinity: {requiredDuringSchedulingIgnoredDuringExecution: {nodeSelectorTerms: []}}}
    - affinity: {nodeAffinity: {preferredDuringSchedulingIgnoredDuringExecution: [{weight: 0, preference: {}}]}}
    - affinity: {nodeAffinity: {preferredDuringSchedulingIgnoredDuringExecution: [{weight: 1, preference: {matchExpressions: [{key: a, operator: In}]}}]}}
    - affinity: {podAffinity: {requiredDuringSchedulingIgnoredDuringExecution: [{topologyKey: ""}]}}
    - topologySpreadConstraints: [{maxSkew: 0, topologyKey: a, whenUnsatisfiable: DoNotSchedule}]
    - topologySpreadConstraints: [{maxSkew: 1, topologyKey: a, whenUnsatisfiable: Never}]
    - {subdomain: a.b}
    - {runtimeClassName: gVisor}
    - {nodeName: Node_1}
    - os: {name: Linux}
    - {hostPID: true, shareProcessNamespace: true}
    - volumes: [{name: a, downwardAPI: {items: [{path: a, fieldRef: {fieldPath: status.podIP}}]}}]
    - volumes: [{name: a, downwardAPI: {items: [{path: a, resourceFieldRef: {resource: limits.cpu}}]}}]
    - volumes: [{name: a, downwardAPI: {defaultMode: 644}}]
    - volumes: [{name: a, hostPath: {path: /a/../b}}]
    - volumes: [{name: a, nfs: {server: "", path: /}}]
    - volumes: [{name: a, nfs: {server: a, path: data}}]
    - volumes: [{name: a, csi: {driver: ""}}]
    - volumes: [{name: a, projected: {sources: [{secret: {name: a}, configMap: {name: a}}]}}]
    - volumes: [{name: a, projected: {sources: [{secret: {}}]}}]
    - tolerations: [{key: a=b, operator: Exists}]
    - tolerations: [{key: a, value: "b:NoSchedule"}]
    - securityContext: {supplementalGroups: [-1]}
    - securityContext: {sysctls: [{name: net.core.somaxconn=1, value: "1"}]}
    - dnsConfig: {nameservers: [dns.example.com]}
    - dnsConfig: {options: [{value: "1"}]}
    - hostAliases: [{ip: 192.0.2.1, hostnames: [My_Host]}]
    - affinity: {podAffinity: {requiredDuringSchedulingIgnoredDuringExecution: [{topologyKey: a/b/c}]}}
    - affinity: {podAffinity: {requiredDuringSchedulingIgnoredDuringExecution: [{topologyKey: a, labelSelector: {matchLabels: {a: b c}}}]}}
    - affinity: {nodeAffinity: {preferredDuringSchedulingIgnoredDuringExecution: [{weight: 1, preference: {matchExpressions: [{key: a b, operator: Exists}]}}]}}
    - topologySpreadConstraints: [{maxSkew: 1, topologyKey: a, whenUnsatisfiable: ScheduleAnyway, minDomains: 2}]
    - topologySpreadConstraints: [{maxSkew: 1, topologyKey: a, whenUnsatisfiable: DoNotSchedule, nodeTaintsPolicy: honor}]
    - {runtimeClassName: ""}
    - {preemptionPolicy: ""}
    - os: {name: ""}
    - securityContext: {fsGroupChangePolicy: ""}
    - securityContext: {seLinuxChangePolicy: ""}
    - securityContext: {supplementalGroupsPolicy: ""}
    - securityContext: {sysctls: [{name: "", value: a}]}
    - hostAliases: [{ip: "", hostnames: [a]}]
    - hostAliases: [{ip: 192.0.2.1, hostnames: [""]}]
    - dnsConfig: {nameservers: [""]}
    - volumes: [{name: a, projected: {sources: [{serviceAccountToken: {path: ""}}]}}]
    - volumes: [{name: a, downwardAPI: {items: [{path: "", fieldRef: {fieldPath: metadata.name}}]}}]
    - affinity: {nodeAffinity: {preferredDuringSchedulingIgnoredDuringExecution: [{weight: 1, preference: {matchExpressions: [{key: "", operator: Exists}]}}]}}
    - topologySpreadConstraints: [{maxSkew: 1, topologyKey: a, whenUnsatisfiable: DoNotSchedule, nodeTaintsPolicy: ""}]
    - topologySpreadConstraints: [{maxSkew: 1, topologyKey: a, whenUnsatisfiable: DoNotSchedule, nodeAffinityPolicy: ""}]
- name: deployment
  object: *deployment
  at: [spec]
  accepted:
    - {replicas: 0, strategy: {type: Recreate, rollingUpdate: null}}
    - strategy: {rollingUpdate: {maxUnavailable: 0, maxSurge: 200%}}
    - strategy: {type: ""}
  refused:
    - {replicas: -1}
    - {selector: {}}
    - selector: {matchExpressions: [{key: app, operator: Exists, values: [web]}]}
    - {minReadySeconds: 600}
    - strategy: {type: Recreate, rollingUpdate: {maxSurge: 1}}
    - strategy: {type: Recreate, rollingUpdate: {}}
    - strategy: {type: OnDelete}
    - strategy: {rollingUpdate: {maxUnavailable: 0%, maxSurge: 0}}
    - strategy: {rollingUpdate: {maxUnavailable: "1"}}
    - strategy: {rollingUpdate: {maxUnavailable: 101%}}
    - strategy: {rollingUpdate: {maxSurge: ""}}
- name: statefulset
  object: {<<: *deployment, kind: StatefulSet}
  at: [spec]
  accepted:
    - updateStrategy: {type: OnDelete}
    - {serviceName: db-main}
  refused:
    - {podManagementPolicy: Ordered}
    - updateStrategy: {type: OnDelete, rollingUpdate: {partition: 0}}
    - persistentVolumeClaimRetentionPolicy: {whenDeleted: Keep}
    - volumeClaimTemplates: [{metadata: {name: a}, spec: {accessModes: [ReadWriteOnce], resources: {requests: {storage: 8GB}}}}]
    - {serviceName: db.main}
    - ordinals: {start: -1}
- name: statefulset-name
  object: {<<: *deployment, kind: StatefulSet}
  at: [metadata]
  accepted:
    - {name: 1-db-main}
  refused:
    - {name: db.main}
- name: deployment-name
  object: *deployment
  at: [metadata]
  accepted:
    - {name: db.main}
  refused:
    - {name: db_main}
- name: daemonset
  object: {<<: *deployment, kind: DaemonSet}
  at: [spec]
  accepted:
    - updateStrategy: {rollingUpdate: {maxSurge: 1, maxUnavailable: 0}}
    - updateStrategy: {type: OnDelete, rollingUpdate: {maxSurge: 1}}
  refused:
    - updateStrategy: {type: Recreate}
    - updateStrategy: {rollingUpdate: {maxSurge: 1}}
    - updateStrategy: {rollingUpdate: {maxUnavailable: 0}}
- name: job
  object:
    apiVersion: batch/v1
    kind: Job
    spec: &job
      template: {spec: {restartPolicy: OnFailure, containers: [{name: a, image: a}]}}
  at: [spec]
  accepted:
    - {backoffLimit: 0, activeDeadlineSeconds: 5}
    - {completionMode: Indexed, completions: 2}
  refused:
    - template: *template
    - {backoffLimit: -1}
    - {completionMode: indexed}
    - podFailurePolicy: {rules: []}
    - {completionMode: Indexed, parallelism: 2}
    - {backoffLimitPerIndex: 1}
    - {podReplacementPolicy: Never}
    - {completionMode: ""}
    - {podReplacementPolicy: ""}
    - {managedBy: ""}
- name: cronjob
  object: {apiVersion: batch/v1, kind: CronJob, spec: {schedule: "@daily", jobTemplate: {spec: *job}}}
  at: [spec]
  accepted:
    - {schedule: "*/5 0-23/2 ? JAN,dec mon-FRI"}
    - {schedule: " 5/10  0 1,,2 * 0 "}
    - {schedule: "@every 1h30m"}
    - {timeZone: null, concurrencyPolicy: ""}
  refused:
    - {schedule: ""}
    - {schedule: "0 0 * * * *"}
    - {schedule: "60 * * * *"}
    - {schedule: "0 0 * * 7"}
    - {schedule: "0 5-1 * * *"}
    - {schedule: "*/0 * * * *"}
    - {schedule: "0 0 L * *"}
    - {schedule: "@reboot"}
    - {schedule: "@every 1d"}
    - {schedule: "CRON_TZ=UTC 0 0 * * *"}
    - {concurrencyPolicy: Never}
    - jobTemplate: {spec: {template: *template}}
    - {timeZone: ""}
- name: service
  object: {apiVersion: v1, kind: Service, spec: {ports: [{port: 80}]}}
  at: [spec]
  accepted:
    - {clusterIP: None, ports: null, selector: {a: "", b: A_b.c}}
    - {type: NodePort, ports: [{name: a, port: 1, nodePort: 30919}, {name: b, port: 1, nodePort: 30919, protocol: UDP}]}
    - {type: ExternalName, externalName: example.com., ports: []}
    - {type: LoadBalancer, externalTrafficPolicy: Local, loadBalancerSourceRanges: [" 10.0.0.0/8", "fd00::/8"]}
    - {externalIPs: [192.0.2.1], externalTrafficPolicy: Local}
    - {clusterIP: "", loadBalancerSourceRanges: [], ports: [{port: 80, nodePort: 0, targetPort: 0}]}
    - {type: LoadBalancer, loadBalancerClass: null, loadBalancerIP: "", externalTrafficPolicy: ""}
  refused:
    - {type: Headless}
    - selector: {version: 1.0.0+1}
    - {type: NodePort, ports: [{name: a, port: 1, nodePort: 30918}, {name: b, port: 2, nodePort: 30918}]}
    - {ports: []}
    - ports: [{port: 0}]
    - ports: [{port: 80, targetPort: "8080"}]
    - ports: [{port: 80, targetPort: a-very-long-port-name}]
    - ports: [{port: 80, protocol: HTTP}]
    - ports: [{port: 80, name: Web}]
    - ports: [{port: 80, nodePort: 30080}]
    - {type: NodePort, clusterIP: None}
    - {clusterIP: none}
    - {externalIPs: [example.com]}
    - {externalTrafficPolicy: Local}
    - {sessionAffinity: Cookie}
    - {loadBalancerSourceRanges: [10.0.0.0/8]}
    - {type: NodePort, loadBalancerClass: a}
    - {allocateLoadBalancerNodePorts: false}
    - {type: LoadBalancer, loadBalancerSourceRanges: [10.0.0.1]}
    - {type: ExternalName}
    - {type: ExternalName, externalName: "https://example.com"}
    - {type: ExternalName, externalName: example.com, clusterIP: None}
    - {type: LoadBalancer, loadBalancerClass: ""}
    - {loadBalancerClass: ""}
    - {internalTrafficPolicy: ""}
    - {ipFamilyPolicy: ""}
    - {trafficDistribution: ""}
    - {ipFamilies: [""]}
    - {externalIPs: [""]}
    - {type: LoadBalancer, loadBalancerSourceRanges: [""]}
    - ports: [{port: 80, appProtocol: ""}]
- name: ingress
  object:
    apiVersion: networking.k8s.io/v1
    kind: Ingress
    spec: {defaultBackend: &backend {service: {name: a, port: {number: 80}}}}
  at: [spec]
  accepted:
    - rules: [{host: "*.example.com", http: {paths: [{pathType: ImplementationSpecific, backend: *backend}]}}]
    - rules: [{host: ""}]
    - {ingressClassName: a.b}
    - {ingressClassName: null, tls: [{secretName: ""}]}
  refused:
    - {defaultBackend: null}
    - defaultBackend: {}
    - defaultBackend: {service: {name: a, port: {name: a, number: 80}}}
    - defaultBackend: {service: {name: a, port: {name: "80"}}}
    - defaultBackend: {service: {name: a}}
    - rules: [{host: "example.com:80"}]
    - rules: [{host: "*"}]
    - rules: [{host: 192.0.2.1}]
    - rules: [{http: {paths: []}}]
    - rules: [{http: {paths: [{path: api, pathType: Prefix, backend: *backend}]}}]
    - rules: [{http: {paths: [{pathType: Exact, backend: *backend}]}}]
    - rules: [{http: {paths: [{path: /, pathType: prefix, backend: *backend}]}}]
    - tls: [{hosts: [Example.com]}]
    - {ingressClassName: Nginx}
    - defaultBackend: {service: {name: a.b, port: {number: 80}}}
    - tls: [{secretName: "*.example.com"}]
    - {ingressClassName: ""}
    - tls: [{hosts: [""]}]
    - rules: [{http: {paths: [{path: /, pathType: "", backend: *backend}]}}]
- name: ingress-class
  object: {apiVersion: networking.k8s.io/v1, kind: Ingress, spec: {ingressClassName: a, defaultBackend: *backend}}
  at: [metadata]
  accepted:
    - annotations: {kubernetes.io/ingress.class: a}
  refused:
    - annotations: {kubernetes.io/ingress.class: b}
- name: configmap
  object: {apiVersion: v1, kind: ConfigMap, data: {a: ""}}
  at: []
  accepted:
    - binaryData: {b: ""}
  refused:
    - binaryData: {a: ""}
- name: crd
  object:
    apiVersion: apiextensions.k8s.io/v1
    kind: CustomResourceDefinition
    spec:
      group: example.com
      scope: Cluster
      names: {kind: Gadget, plural: gadgets}
      versions: [{name: v1, served: true, storage: true, schema: {openAPIV3Schema: {type: object}}}]
  at: [metadata]
  accepted:
    - {name: gadgets.example.com}
  refused:
    - {name: gadget.example.com}
- name: networkpolicy
  object: {apiVersion: networking.k8s.io/v1, kind: NetworkPolicy, spec: {podSelector: {}}}
  at: [spec]
  accepted:
    - ingress: [{from: [{podSelector: {}}, {ipBlock: {cidr: "::/0"}}], ports: [{port: 1, endPort: 2}]}]
  refused:
    - {policyTypes: [ingress]}
    - ingress: [{from: [{}]}]
    - ingress: [{from: [{ipBlock: {cidr: 10.0.0.1}}]}]
    - ingress: [{ports: [{port: "80"}]}]
    - ingress: [{ports: [{port: 2, endPort: 1}]}]
    - ingress: [{ports: [{port: ""}]}]
    - ingress: [{ports: [{protocol: ""}]}]
    - podSelector: {matchExpressions: [{key: a, operator: ""}]}
- name: pdb
  object: {apiVersion: policy/v1, kind: PodDisruptionBudget, spec: {}}
  at: [spec]
  accepted:
    - {minAvailable: 100%, maxUnavailable: null}
  refused:
    - {minAvailable: 1, maxUnavailable: 0}
    - {minAvailable: "1"}
    - {maxUnavailable: -1}
    - {minAvailable: ""}
    - {unhealthyPodEvictionPolicy: ""}
- name: hpa
  object:
    apiVersion: autoscaling/v2
    kind: HorizontalPodAutoscaler
    spec: {scaleTargetRef: {apiVersion: apps/v1, kind: Deployment, name: a}, maxReplicas: 2}
  at: [spec]
  accepted:
    - {minReplicas: 2, metrics: [{type: Resource, resource: {name: cpu, target: {type: Utilization, averageUtilization: 200}}}]}
  refused:
    - {minReplicas: 3}
    - {maxReplicas: 0}
    - metrics: [{type: Resource}]
    - metrics: [{type: Resource, resource: {name: cpu, target: {type: Utilization}}}]
    - behavior: {scaleDown: {stabilizationWindowSeconds: 3601}}
    - behavior: {scaleUp: {policies: [{type: Pods, value: 1, periodSeconds: 1801}]}}
    - behavior: {scaleUp: {selectPolicy: ""}}
    - behavior: {scaleUp: {policies: [{type: "", value: 1, periodSeconds: 1}]}}
    - metrics: [{type: ""}]
    - metrics: [{type: Resource, resource: {name: cpu, target: {type: "", averageUtilization: 1}}}]
- name: claim
  object:
    apiVersion: v1
    kind: PersistentVolumeClaim
    spec: {accessModes: [ReadWriteOnce], resources: {requests: {storage: 1Gi}}}
  at: [spec]
  accepted:
    - {storageClassName: "", volumeMode: Block}
    - {storageClassName: a.b}
  refused:
    - {accessModes: []}
    - {accessModes: [RWO]}
    - {resources: {}}
    - resources: {requests: {storage: 0}}
    - {storageClassName: Fast_SSD}
    - {accessModes: [ReadWriteOncePod, ReadWriteOnce]}
    - {volumeMode: ""}
    - {accessModes: [""]}
- name: secret
  object: {apiVersion: v1, kind: Secret}
  at: []
  accepted:
    - {type: kubernetes.io/tls, data: {tls.crt: ""}, stringData: {tls.key: ""}}
    - metadata: {generateName: a-}
  refused:
    - {type: kubernetes.io/tls, data: {tls.crt: ""}}
    - {type: kubernetes.io/dockerconfigjson}
    - metadata: {name: ""}
- name: role
  object: {apiVersion: rbac.authorization.k8s.io/v1, kind: ClusterRole}
  at: []
  accepted:
    - rules: [{apiGroups: [""], resources: [pods], verbs: [get]}, {nonResourceURLs: [/a], verbs: [get]}]
  refused:
    - rules: [{resources: [pods], verbs: [get]}]
    - rules: [{apiGroups: [""], resources: [pods], verbs: []}]
- name: role-name
  object: {apiVersion: rbac.authorization.k8s.io/v1, kind: ClusterRole}
  at: [metadata]
  accepted:
    - {name: "Shop:read_only"}
  refused:
    - {name: shop/reader}
- name: binding
  object:
    apiVersion: rbac.authorization.k8s.io/v1
    kind: ClusterRoleBinding
    roleRef: {apiGroup: rbac.authorization.k8s.io, kind: ClusterRole, name: view}
  at: []
  accepted:
    - subjects: [{kind: ServiceAccount, name: a, namespace: a}]
    - subjects: [{kind: User, name: "A@example.com", apiGroup: rbac.authorization.k8s.io}]
  refused:
    - subjects: [{kind: ServiceAccount, name: a}]
    - roleRef: {apiGroup: rbac.authorization.k8s.io, kind: Role, name: view}
    - subjects: [{kind: ServiceAccount, name: a, namespace: a, apiGroup: rbac.authorization.k8s.io}]
    - subjects: [{kind: ServiceAccount, name: "system:a", namespace: a}]
    - roleRef: {apiGroup: rbac.authorization.k8s.io/v1, kind: ClusterRole, name: view}
    - subjects: [{kind: "", name: a}]
    - roleRef: {kind: "", name: view}
- name: webhook
  object:
    apiVersion: admissionregistration.k8s.io/v1
    kind: MutatingWebhookConfiguration
    webhooks: &webhooks
      - {name: a.example.com, sideEffects: None, admissionReviewVersions: [v1], clientConfig: {service: {name: a, namespace: a}}}
  at: [webhooks, 0]
  accepted:
    - {failurePolicy: null}
  refused:
    - {failurePolicy: ""}
    - {matchPolicy: ""}
    - {reinvocationPolicy: ""}
    - {sideEffects: ""}
    - clientConfig: {service: {name: a, namespace: ""}}
- name: validating-webhook
  object: {apiVersion: admissionregistration.k8s.io/v1, kind: ValidatingWebhookConfiguration, webhooks: *webhooks}
  at: [webhooks, 0]
  accepted:
    - {failurePolicy: Ignore}
  refused:
    - {failurePolicy: ""}
- name: volume
  object:
    apiVersion: v1
    kind: PersistentVolume
    spec: {accessModes: [ReadWriteOnce], capacity: {storage: 1Gi}, csi: {driver: a, volumeHandle: a}}
  at: [spec]
  accepted:
    # The test cluster's admission policy allows only such a local volume.
    - storageClassName: ""
      persistentVolumeReclaimPolicy: ""
      csi: null
      local: {path: /var/lib/volumes/volume-accepted-1}
      nodeAffinity:
        required: {nodeSelectorTerms: [{matchExpressions: [{key: a, operator: Exists}]}]}
  refused:
    - {volumeMode: ""}
    - {volumeAttributesClassName: ""}
- name: storage-class
  object: {apiVersion: storage.k8s.io/v1, kind: StorageClass, provisioner: a}
  at: []
  accepted:
    - {reclaimPolicy: ""}
  refused:
    - {volumeBindingMode: ""}
    - {provisioner: ""}
- name: priority-class
  object: {apiVersion: scheduling.k8s.io/v1, kind: PriorityClass, value: 1}
  at: []
  accepted:
    - {description: ""}
  refused:
    - {preemptionPolicy: ""}
- name: custom-spec
  object: &widget {apiVersion: verdicts.example.com/v1, kind: Widget, spec: {size: 1}}
  at: [spec]
  accepted:
    - {size: 9.0, ratio: 1, code: aB, color: null, closed: null}
    - {port: 80, notes: [null], labels: {a: b, c: null}}
    - {port: http, anything: [{a: 1}], open: {other: {a: 1}}}
    - template: {apiVersion: v1, kind: Pod, metadata: {name: a}, spec: {a: 1}}
    - {users: [{name: a}, {name: b}], source: {url: a}}
  refused:
    - {size: "1"}
    - {size: 1.5}
    - {size: true}
    - {size: 0}
    - {size: 10}
    - {size: null}
    - {width: 1}
    - {color: blue}
    - {ratio: 0}
    - {code: a1}
    - {code: abcde}
    - {port: true}
    - {notes: [a, b, c]}
    - {tags: [null]}
    - {tags: [a, a]}
    - labels: {a: 1}
    - closed: {a: 1}
    - open: {inner: {other: a}}
    - template: {apiVersion: v1}
    - template: {apiVersion: v1, kind: Pod, other: 1}
    - users: [{name: a}, {name: a, admin: true}]
    - source: {}
    - source: {url: a, file: b}
- name: custom
  object: *widget
  at: []
  accepted:
    - status: {}
  refused:
    - {spec: null}
    - {size: 1}
    - {apiVersion: verdicts.example.com/v1alpha1}
    - {apiVersion: verdicts.example.com/v2}
    - metadata: {name: a, label: {a: b}}
