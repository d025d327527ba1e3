// Runs kubectl from its library module.
//
// The official command is in the Kubernetes module, a large download that `go install` rejects.
package main

import (
	"k8s.io/kubectl/pkg/cmd"
	"k8s.io/kubectl/pkg/cmd/util"
)

func main() {
	util.CheckErr(cmd.NewDefaultKubectlCommand().Execute())
}
