// Package engine runs sessions of [futago.JobUnit]s: it decides what starts when, where, and
// what follows from how it ended. DESIGN.md has the states and the reasons.
//
// An [Engine] is a state machine for the log. It reads no clock, draws no random number and
// does no I/O; time and ids come with its inputs, and all else from a [World]. Members that give
// it the same inputs get the same effects.
//
// # How the log uses it
//
// Entries are applied like this, within the transaction of the entry:
//
//	start a session    Engine.Start     with what the leader's Prepare has made
//	a run has ended    Engine.Ended     from the pool of runs, in whatever way it ended
//	a person's verb    Engine.Operate   after Engine.Load, if the session has ended before
//	time has passed    Engine.Advance   proposed by the leader at Engine.Next, and after a change of nodes or queues
//
// A new session is stored as it was given to Start; the parts in [Effects] replace those
// that are stored. They must be visible to the World before the next input. Then the actions are
// carried out in order. An [Order] of a run is a batch for the pool of runs, under its
// name; the run on a node is called NAME:NODE. A [Stop] goes to the pool, too, and a
// [Report] becomes an event. An end that comes of an action is the next input.
//
// An order to start a session is for the leader, which finds all that are open by
// [Engine.Starts]. It proposes a session that has the order's name as its trigger's run, or, if
// that cannot be prepared, the end of that run as not started. Only the first such session is taken.
//
// That an agent was allowed to start a run changes nothing here. A run that was refused,
// stopped before its start, not asked for in time or not taken by the pool has ended as
// [futago.RunNotStarted].
//
// After a restart, and after a transaction that was not committed, a new engine loads the
// parts of all open sessions.
package engine
