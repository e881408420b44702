// Package futago has the types that all of Futago shares. Futago is an appliance for monitoring, alerting, jobs,
// trap collection and failover groups, which runs on two managers that replicate their state through a Raft log.
//
// The package defines events and traps, nodes and scopes, agents and runs, job units and sessions, triggers and
// calendars, failover groups, users, the cluster's status and settings, facts and coded errors. It validates
// them, does no I/O and imports only the standard library, so every other package can depend on it.
//
// docs/development/architecture.md shows where each feature is implemented. Package client calls a manager's REST API.
package futago
