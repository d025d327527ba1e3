package main

import (
	"fmt"

	v1 "k8s.io/api/core/v1"
	networking "k8s.io/api/networking/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/labels"
	"k8s.io/client-go/tools/cache"
)

// podWatcher asks for new firewall rules when a pod changes in a way that a policy can see.
//
// kube-router's own handler does so whenever any pod changes its phase. Each node then rewrites all
// of its rules, which took an eighth of the cluster's CPU time.
type podWatcher struct {
	policies, namespaces cache.Store
	sync                 func()
}

func (w podWatcher) OnAdd(pod any, _ bool) {
	w.OnUpdate(&v1.Pod{}, pod)
}

func (w podWatcher) OnUpdate(before, after any) {
	pod := after.(*v1.Pod)
	if identity(before.(*v1.Pod)) != identity(pod) && w.hasPolicyAbout(pod.Namespace) {
		w.sync()
	}
}

func (w podWatcher) OnDelete(deleted any) {
	pod, isKnown := deleted.(*v1.Pod)
	if !isKnown || identity(pod) != "" && w.hasPolicyAbout(pod.Namespace) {
		w.sync()
	}
}

// identity returns a pod's IPs and labels, or "" if the pod has no IP or has finished.
func identity(pod *v1.Pod) string {
	status := pod.Status
	if status.PodIP == "" || status.Phase == v1.PodSucceeded || status.Phase == v1.PodFailed {
		return ""
	}
	return fmt.Sprint(status.PodIPs, pod.Labels)
}

// hasPolicyAbout reports whether a namespace contains a policy, or is a peer in any policy.
func (w podWatcher) hasPolicyAbout(name string) bool {
	namespace, isKnown, _ := w.namespaces.GetByKey(name)
	if !isKnown {
		return true
	}
	for _, each := range w.policies.List() {
		policy := each.(*networking.NetworkPolicy)
		if policy.Namespace == name || selects(policy, namespace.(*v1.Namespace)) {
			return true
		}
	}
	return false
}

func selects(policy *networking.NetworkPolicy, namespace *v1.Namespace) bool {
	var peers []networking.NetworkPolicyPeer
	for _, rule := range policy.Spec.Ingress {
		peers = append(peers, rule.From...)
	}
	for _, rule := range policy.Spec.Egress {
		peers = append(peers, rule.To...)
	}
	for _, peer := range peers {
		// A missing selector matches nothing, and the API server refuses an invalid one.
		selector, err := metav1.LabelSelectorAsSelector(peer.NamespaceSelector)
		if err == nil && selector.Matches(labels.Set(namespace.Labels)) {
			return true
		}
	}
	return false
}
