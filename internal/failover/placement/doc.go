// Package placement decides where failover groups run: what the leader makes of the hosts'
// reports and of people's words, and until when a host may run what it was told to. It is
// pure: it asks nobody, and is told the time.
package placement
