// Package lbtest tests and measures the load balancer in a virtual machine with Debian's
// kernel: two managers as directors, two real servers with agents, and ipvsadm as the witness.
package lbtest
