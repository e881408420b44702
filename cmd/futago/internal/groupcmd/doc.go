// Package groupcmd has the commands for failover groups, fencing, the load balancer and guest probes.
package groupcmd
