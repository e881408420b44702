// Package host runs a host's failover groups: it carries out the leader's orders, tells
// the leader how the groups are, and stops them when the leader is not heard.
//
// # Until when
//
// A host may run groups during its [placement.Tenure] alone. At its end the groups are stopped
// in order, after 60 % of each group's time by force, and at the end of that time the host is
// reset. The time is that of the host since its start, sleep included.
//
// # When this process dies
//
// What it has started goes on. A journal in [Options] Dir says what that is, and a process that
// is started anew takes it up. Beside this process stands another one, the guard, as long as
// groups run: when the tenure ends and nobody stops the groups, it does, with the same code.
package host
