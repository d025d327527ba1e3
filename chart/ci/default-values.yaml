# The defaults, with generated passwords pinned.
broker:
  auth:
    password: admin-password
    workerPassword: worker-password
    erlangCookie: erlang-cookie
