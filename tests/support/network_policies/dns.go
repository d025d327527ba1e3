package main

import (
	v1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/client-go/tools/cache"
)

// namesPod presents the DNS server as a pod in kube-system, where policies expect it.
//
// The server really runs as a process on a node, where no policy's selector could match it.
func namesPod(address string) *v1.Pod {
	return &v1.Pod{
		ObjectMeta: metav1.ObjectMeta{
			Namespace: metav1.NamespaceSystem,
			Name:      "coredns",
			Labels:    map[string]string{"k8s-app": "kube-dns"},
		},
		Status: v1.PodStatus{
			Phase:  v1.PodRunning,
			PodIP:  address,
			PodIPs: []v1.PodIP{{IP: address}},
		},
	}
}

// withNames adds the DNS server to a pod informer.
type withNames struct {
	cache.SharedIndexInformer
	names *v1.Pod
}

// GetIndexer returns the index used to look up policy peers.
func (w withNames) GetIndexer() cache.Indexer {
	return index{w.SharedIndexInformer.GetIndexer(), w.names}
}

type index struct {
	cache.Indexer
	names *v1.Pod
}

// Index includes the DNS server in lookups of its namespace.
func (i index) Index(name string, of any) ([]any, error) {
	found, err := i.Indexer.Index(name, of)
	if err != nil || name != cache.NamespaceIndex {
		return found, err
	}
	if asked, ok := of.(metav1.Object); ok && asked.GetNamespace() == i.names.Namespace {
		found = append(found, i.names)
	}
	return found, nil
}
