// Package clustercmd has the commands that show and operate the cluster: status, switch, drill, maintenance and diag.
package clustercmd
