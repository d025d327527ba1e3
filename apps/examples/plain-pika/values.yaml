users:
  app: # a RabbitMQ user, with a generated password
    permissions:
      /: {configure: .*, write: .*, read: .*}
workerDefaults:
  framework: none # Run each image's own program, and give it MQ_URL and MQ_QUEUE.
  user: app
  resources:
    requests: {memory: 128Mi}
    limits: {memory: 512Mi} # Kubernetes kills a program that uses more. The default is 256Mi.
producer:
  # For an image in a registry, write its full name as the repository, and leave out pullPolicy.
  image: {repository: my-producer, tag: "1", pullPolicy: Never}
  queue: hello
consumer:
  image: {repository: my-consumer, tag: "1", pullPolicy: Never}
  queues: [hello] # The chart creates this queue, and hello.dead for its dead letters.
  replicas: 3
