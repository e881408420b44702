// Package lifecycle decides the life of runs: one command on one node each, ordered under a
// name that is used once.
//
//	ordered ──> granted ──> ended, refused, indeterminate    the agent's result
//	   ├──────────────────> expired                          its time ran out
//	   ├──────────────────> stopped                          before the start
//	   └──────────────────> refused                          the agent's result
//
// A run is granted to one request at the most, and to none after it expired, was stopped
// or ended. Each step may be repeated without harm. Time is that of the log's entries.
//
// # Within apply
//
// The state machine makes one [Pool] for each entry that it applies (director in
// raftfsm/machine). Whatever else orders runs there, such as jobs, uses the same one: it
// calls [Pool.Order] and [Pool.Stop], and hears of each end by Pool.Ended, with the run's
// result and output, and its session and job in Batch.Order. Ended may order and stop
// further runs. All of that takes effect with the entry, or not at all. Clocks and random
// numbers are out of reach there, so names of batches are made of what is unique already,
// such as the numbers of a session, a job and a try: 4711~backup~2.
//
// # Agents
//
// An agent gets its orders by [futago.Run.Topic] with each poll until it has acted on
// them. The API that serves agents finds them by package internal/run/server/agents.
package lifecycle
