mode: cluster
