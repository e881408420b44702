// Package failover measures how long a fault keeps clients from their service,
// round by round, and looks for what must never be: two hosts with the floating
// address, a lost trap. It does the same to keepalived, for comparison. An
// ordinary test run does each fault once; make bench-failover does it often and
// writes the tables of build/bench/report.md.
package failover
