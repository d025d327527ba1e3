// Command network-policies enforces NetworkPolicies on a node, with kube-router's controller.
package main

import (
	"context"
	"errors"
	"fmt"
	"os"
	"sync"
	"time"

	"github.com/cloudnativelabs/kube-router/v2/pkg/controllers/netpol"
	"github.com/cloudnativelabs/kube-router/v2/pkg/healthcheck"
	"github.com/cloudnativelabs/kube-router/v2/pkg/options"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/util/wait"
	"k8s.io/client-go/informers"
	"k8s.io/client-go/kubernetes"
	"k8s.io/client-go/tools/cache"
	"k8s.io/client-go/tools/clientcmd"
)

func main() {
	if len(os.Args) != 5 {
		fmt.Fprintln(os.Stderr, "usage: network-policies KUBECONFIG NODE SERVICES DNS")
		os.Exit(2)
	}
	if err := run(context.Background(), os.Args[1], os.Args[2], os.Args[3], os.Args[4]); err != nil {
		fmt.Fprintln(os.Stderr, err)
		os.Exit(1)
	}
}

// run keeps the firewall rules in sync with the cluster's policies until the context ends.
//
// `node` is this node's name, `services` the Service CIDR, and `names` the DNS server's address.
// It needs iptables and ipset.
func run(ctx context.Context, kubeconfig, node, services, names string) error {
	config, err := clientcmd.BuildConfigFromFlags("", kubeconfig)
	if err != nil {
		return err
	}
	client, err := kubernetes.NewForConfig(config)
	if err != nil {
		return err
	}
	if err := await(ctx, client, node); err != nil {
		return err
	}
	// Without this, the controller tries the machine's hostname before HostnameOverride.
	if err := os.Setenv("NODE_NAME", node); err != nil {
		return err
	}
	chosen := options.NewKubeRouterConfig()
	chosen.HostnameOverride, chosen.ClusterIPCIDRs, chosen.EnableIPv4 = node, []string{services}, true
	tables, sets, err := netpol.NewIPTablesHandlers(chosen)
	if err != nil {
		return err
	}
	factory := informers.NewSharedInformerFactory(client, 0)
	pods := factory.Core().V1().Pods().Informer()
	namespaces := factory.Core().V1().Namespaces().Informer()
	policies := factory.Networking().V1().NetworkPolicies().Informer()
	controller, err := netpol.NewNetworkPolicyController(
		client, chosen, withNames{pods, namesPod(names)}, policies, namespaces, &sync.Mutex{}, tables, sets)
	if err != nil {
		return err
	}
	if err := errors.Join(
		follow(pods, podWatcher{policies.GetStore(), namespaces.GetStore(), controller.RequestFullSync}),
		follow(namespaces, controller.NamespaceEventHandler),
		follow(policies, controller.NetworkPolicyEventHandler),
	); err != nil {
		return err
	}
	factory.Start(ctx.Done())
	factory.WaitForCacheSync(ctx.Done())
	var running sync.WaitGroup
	running.Add(1)
	controller.Run(unheard(ctx), ctx.Done(), &running)
	running.Wait()
	return nil
}

// await returns when the kubelet has registered the node.
func await(ctx context.Context, client kubernetes.Interface, node string) error {
	return wait.PollUntilContextCancel(ctx, 200*time.Millisecond, true, func(ctx context.Context) (bool, error) {
		_, err := client.CoreV1().Nodes().Get(ctx, node, metav1.GetOptions{})
		return err == nil, nil
	})
}

func follow(informer cache.SharedIndexInformer, handler cache.ResourceEventHandler) error {
	_, err := informer.AddEventHandler(handler)
	return err
}

// unheard discards the controller's heartbeats, which would otherwise block it.
func unheard(ctx context.Context) chan<- *healthcheck.ControllerHeartbeat {
	beats := make(chan *healthcheck.ControllerHeartbeat)
	go func() {
		for {
			select {
			case <-beats:
			case <-ctx.Done():
				return
			}
		}
	}()
	return beats
}
